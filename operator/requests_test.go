package operator

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

func TestRequestsAreReadOffTheirPaths(t *testing.T) {
	tests := []struct{ method, url, want string }{
		{"GET", "/api/v1/namespaces/a/configmaps/x", "get  configmaps"},
		{"GET", "/api/v1/namespaces/a/configmaps?limit=500", "list  configmaps"},
		{"GET", "/api/v1/configmaps?allowWatchBookmarks=true&watch=true", "watch  configmaps"},
		{"GET", "/apis/apps/v1/deployments?watch=1", "watch apps deployments"},
		{"PATCH", "/apis/apps/v1/namespaces/a/deployments/x", "patch apps deployments"},
		{"PATCH", "/apis/test.armature.dev/v1/namespaces/a/things/x/status", "patch test.armature.dev things/status"},
		{"POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", "create authorization.k8s.io selfsubjectaccessreviews"},
		{"PUT", "/apis/coordination.k8s.io/v1/namespaces/a/leases/x", "update coordination.k8s.io leases"},
		{"DELETE", "/api/v1/namespaces/a/configmaps/x", "delete  configmaps"},
		{"DELETE", "/api/v1/namespaces/a/configmaps", "deletecollection  configmaps"},
		{"GET", "/api/v1/namespaces/a", "get  namespaces"},
		{"GET", "/api/v1/namespaces", "list  namespaces"},
		{"GET", "/k8s/clusters/c-1/api/v1/nodes/x", "get  nodes"},
		{"GET", "/api/v1", "get  "},
		{"GET", "/apis/apps/v1", "get  "},
		{"GET", "/openapi/v3", "get  "},
		{"GET", "/", "get  "},
		{"GET", "", "get  "},
	}
	for _, tt := range tests {
		t.Run(tt.method+" "+tt.url, func(t *testing.T) {
			req, err := http.NewRequestWithContext(t.Context(), tt.method, "https://127.0.0.1"+tt.url, http.NoBody)
			if err != nil {
				t.Fatal(err)
			}
			r := parseRequest(req)
			if got := r.verb + " " + r.group + " " + r.resource; got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestOnlySomeRefusalsLackAPermission(t *testing.T) {
	for body, want := range map[string]bool{
		`secrets is forbidden: User "op" cannot list resource "secrets"`:                    true,
		`{"message":"secrets is forbidden: User \"op\" cannot list resource \"secrets\""}`:  true,
		`user "op" is attempting to grant RBAC permissions not currently held`:              true,
		`configmaps "a" is forbidden: cannot set blockOwnerDeletion if an ownerReference`:   true,
		`configmaps "a" is forbidden: exceeded quota: none`:                                 false,
		`configmaps "a" is forbidden: unable to create new content in namespace b`:          false,
		`admission webhook "policy" denied the request: ` + strings.Repeat("long ", 10_000): false,
	} {
		res := &http.Response{StatusCode: http.StatusForbidden, Body: io.NopCloser(strings.NewReader(body))}
		got := isPermissionMissing(res)
		if read, err := io.ReadAll(res.Body); got != want || string(read) != body || err != nil {
			t.Errorf("%.80s: got %t, and read %d of %d bytes: %v", body, got, len(read), len(body), err)
		}
	}
}
