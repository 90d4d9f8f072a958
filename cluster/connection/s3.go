package connection

import (
	"cmp"
	"errors"
	"regexp"
	"strings"

	s3v1 "github.com/armature-go/armature/api/s3/v1alpha1"
)

var regionPattern = regexp.MustCompile(`^[-\w]*$`)

// S3 is an object store.
type S3 struct {
	Material

	Endpoint             string // a URL
	Region               string
	PathStyle            bool // also for an IP address, which has no subdomains
	AccessKey, SecretKey Credential
}

// Bucket is a bucket of an object store.
type Bucket struct {
	S3

	Name string
}

// S3 resolves a connection to an object store.
func (r Resolver) S3(use Use, from s3v1.Connection) (S3, error) {
	return r.resolveS3(use, r.Owner.GetNamespace(), from)
}

// Bucket resolves a bucket, and its connection in the bucket's namespace.
func (r Resolver) Bucket(use Use, from s3v1.Bucket) (Bucket, error) {
	c, err := follow(r, choice[s3v1.S3BucketSpec]{use, "S3Bucket", r.Owner.GetNamespace(), from.Reference, from.Inline},
		func(b *s3v1.S3Bucket) *s3v1.S3BucketSpec { return &b.Spec })
	if err != nil {
		return Bucket{}, err
	}
	store, err := r.resolveS3(c.use, c.namespace, c.spec.Connection)
	return Bucket{store, c.spec.BucketName}, err
}

func (r Resolver) resolveS3(use Use, namespace string, from s3v1.Connection) (S3, error) {
	c, err := follow(r, choice[s3v1.S3ConnectionSpec]{use, "S3Connection", namespace, from.Reference, from.Inline},
		func(c *s3v1.S3Connection) *s3v1.S3ConnectionSpec { return &c.Spec })
	if err != nil {
		return S3{}, err
	}
	if !regionPattern.MatchString(c.spec.Region) { // products expand variables in their files
		return S3{}, c.use.newInvalidError("the region is no name", "use letters, digits, - and _")
	}
	s := S3{Region: cmp.Or(c.spec.Region, "us-east-1"), PathStyle: c.spec.PathStyle || isIP(c.spec.Host)}
	s.AccessKey, s.SecretKey = s.addCredentials(c.use, c.spec.Credentials, "ACCESS_KEY", "SECRET_KEY")
	err = errors.Join(validateEndpoint(c.use, c.spec.Host, c.spec.Port), s.setTLS(c.use, c.spec.TLS), s.validateVolumes())
	s.Endpoint = s.TLS.newURL("http", c.spec.Host, c.spec.Port).String()
	return s, err
}

// S3AProperties returns the settings of Hadoop's file system, which takes credentials from [S3.AWSFileEnv].
func (s S3) S3AProperties() map[string]any {
	return map[string]any{
		"fs.s3a.endpoint": s.Endpoint, "fs.s3a.endpoint.region": s.Region, "fs.s3a.path.style.access": s.PathStyle, "fs.s3a.connection.ssl.enabled": s.TLS.Mode != NoTLS,
	}
}

// AWSFileEnv is FileEnv with the variables that AWS SDKs read, for pods with one object store.
func (s S3) AWSFileEnv() map[string]string {
	return map[string]string{"AWS_ACCESS_KEY_ID": s.AccessKey.File, "AWS_SECRET_ACCESS_KEY": s.SecretKey.File}
}

// S3AURI returns Hadoop's name for a prefix in the bucket.
func (b Bucket) S3AURI(prefix string) string {
	return "s3a://" + b.Name + "/" + strings.TrimPrefix(prefix, "/")
}
