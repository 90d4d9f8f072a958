package kubelet

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
)

// startPlane returns a client of a plane that ends with the test.
func startPlane(t *testing.T) kubernetes.Interface {
	t.Helper()
	program, err := exec.LookPath(cmp.Or(os.Getenv("ARMATURE_PLANE"), "../../bin/plane"))
	if err != nil {
		t.Skipf("no plane (%v); build it with make plane", err)
	}
	plane := exec.Command(program, "run", "--", "sh", "-c", `echo "$KUBECONFIG"; exec cat`)
	in, inErr := plane.StdinPipe()
	out, outErr := plane.StdoutPipe()
	if err := errors.Join(inErr, outErr, plane.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = in.Close(), plane.Wait() })
	var kubeconfig string
	if _, err := fmt.Fscanln(out, &kubeconfig); err != nil {
		t.Fatalf("starting a plane: %v", err)
	}
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	client := kubernetes.NewForConfigOrDie(config)
	version, err := client.ServerVersion()
	if err != nil {
		t.Fatal(err)
	}
	t.Attr("apiserver", version.GitVersion)
	return client
}

// The API server issues no token for less than ten minutes, so the worker's clock runs ahead.
func TestATokenIsRenewedBeforeItExpires(t *testing.T) {
	t.Parallel()
	client, dir := startPlane(t), t.TempDir()
	source := corev1.VolumeProjection{ServiceAccountToken: &corev1.ServiceAccountTokenProjection{Path: "token", Audience: "test", ExpirationSeconds: new(int64(600))}}
	pod, err := client.CoreV1().Pods("default").Create(t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "a"}, Spec: corev1.PodSpec{
		AutomountServiceAccountToken: new(false),
		Containers:                   []corev1.Container{{Name: "c", Image: "app"}},
		Volumes:                      []corev1.Volume{{Name: "v", VolumeSource: corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{Sources: []corev1.VolumeProjection{source}}}}},
	}}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	w := newWorker(&Kubelet{cluster: Cluster{Client: client, Now: func() time.Time { return now }}}, pod)
	w.volumes = volumes{byName: map[string]volume{"v": {dir: dir}}, tokens: map[string]token{}}
	readAfter := func(d time.Duration) string {
		now = now.Add(d)
		projectErr := w.projectVolumes(t.Context())
		text, readErr := os.ReadFile(filepath.Join(dir, "token"))
		review := &authenticationv1.TokenReview{Spec: authenticationv1.TokenReviewSpec{Token: string(text), Audiences: []string{"test"}}}
		review, err := client.AuthenticationV1().TokenReviews().Create(t.Context(), review, metav1.CreateOptions{})
		if err := errors.Join(projectErr, readErr, err); err != nil || len(review.Status.User.Extra["authentication.kubernetes.io/pod-name"]) == 0 {
			t.Fatalf("the server does not take the token for a pod's: %v, %v", err, review)
		}
		return string(text)
	}
	first := readAfter(0)
	if readAfter(7*time.Minute) != first {
		t.Error("the token is renewed after seven of its ten minutes")
	}
	if readAfter(2*time.Minute) == first {
		t.Error("the token is not renewed after nine of its ten minutes")
	}
}
