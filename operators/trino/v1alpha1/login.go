package v1alpha1

import authv1 "github.com/armature-go/armature/api/authentication/v1alpha1"

// Login names an OpenID Connect issuer, and those of its users who may pass.
//
// +kubebuilder:validation:XValidation:rule="(has(self.emailDomains) && size(self.emailDomains) > 0) != (has(self.allowAllEmails) && self.allowAllEmails)",message="say who may log in: set either emailDomains or allowAllEmails"
type Login struct {
	authv1.Authentication `json:",inline"`

	// Domains of the users' email addresses. A leading dot stands for all subdomains.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	EmailDomains []string `json:"emailDomains,omitempty"`

	// Admits every user of the issuer.
	AllowAllEmails bool `json:"allowAllEmails,omitempty"`

	// An ingress ends TLS in front of the proxy, so its cookies are marked as secure.
	BehindTLS bool `json:"behindTLS,omitempty"`
}
