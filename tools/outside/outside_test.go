// Package outside uses Armature as somebody does who has no checkout: by go get and go install.
package outside

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"
)

const (
	armature = "github.com/armature-go/armature"
	root     = "../.."
	guide    = "first-operator.md"
)

// A git repository in a directory stands in for the public one. The test stops once the new operator
// is built: the steps after that fetch nothing.
func TestGuideWithGit(t *testing.T) {
	repo := filepath.Join(t.TempDir(), "armature.git")
	git(t, "init", "--quiet", "--bare", "--initial-branch=main", repo)
	git(t, "-C", repo, "config", "receive.shallowUpdate", "true") // CI may have a shallow clone
	git(t, "-C", root, "push", "--quiet", "file://"+repo, commit(t, root)+":refs/heads/main")
	steps := readSteps(t, guide)
	created := slices.IndexFunc(steps, func(s step) bool { return strings.HasPrefix(s.command, "cd ") })
	newPlace(t, "GOPRIVATE="+armature, "GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url.file://"+repo+".insteadOf", "GIT_CONFIG_VALUE_0=https://"+armature).follow(t, "", steps[:created+1], requiresInstalledVersion)
}

// Archives of the modules in a directory stand in for those of a module proxy. Their version is
// the one that Go gives to the commit, so that it finds compiled what the test above has compiled.
func TestGuideWithArchives(t *testing.T) {
	proxy, revision := t.TempDir(), commit(t, root)
	seconds, err := strconv.ParseInt(git(t, "-C", root, "show", "--no-patch", "--format=%ct", revision), 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	version := module.PseudoVersion("", "", time.Unix(seconds, 0).UTC(), revision[:12])
	for _, dir := range []string{"", "plane"} {
		publish(t, proxy, revision, module.Version{Path: strings.TrimSuffix(armature+"/"+dir, "/"), Version: version}, dir)
	}
	newPlace(t, "GOPROXY=file://"+proxy+","+goEnv(t, "GOPROXY"), "GONOSUMDB="+armature).follow(t, "", readSteps(t, guide), requiresInstalledVersion+programs)
}

// publish puts a module into a directory that is laid out as module proxies are.
func publish(t *testing.T, proxy, revision string, m module.Version, dir string) {
	t.Helper()
	versions := filepath.Join(proxy, m.Path, "@v")
	if err := os.MkdirAll(versions, 0o755); err != nil {
		t.Fatal(err)
	}
	file, err := os.Create(filepath.Join(versions, m.Version+".zip"))
	if err != nil {
		t.Fatal(err)
	}
	if err := zip.CreateFromVCS(file, m, root, revision, dir); err != nil {
		t.Fatal(err)
	}
	if err := file.Close(); err != nil {
		t.Fatal(err)
	}
	mod, err := os.ReadFile(filepath.Join(root, dir, "go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"list": m.Version + "\n", m.Version + ".info": `{"Version":"` + m.Version + `"}`, m.Version + ".mod": string(mod)} {
		if err := os.WriteFile(filepath.Join(versions, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// place is a directory outside of the repository, in which commands find programs and data of
// their own, and the caches of Go, as compiling Kubernetes takes ten minutes.
type place struct {
	dir string
	env []string
}

func newPlace(t *testing.T, env ...string) place {
	t.Helper()
	p := place{dir: t.TempDir()}
	p.env = append(os.Environ(),
		"GOBIN="+p.dir+"/bin", "PATH="+p.dir+"/bin:"+os.Getenv("PATH"), "XDG_DATA_HOME="+p.dir+"/data", "XDG_CACHE_HOME="+p.dir+"/cache",
		"GOCACHE="+goEnv(t, "GOCACHE"), "GOMODCACHE="+goEnv(t, "GOMODCACHE"), "GOWORK=off", "KUBECONFIG=", "GOFLAGS=-modcacherw -ldflags=-s", "CGO_ENABLED=", "VETTED=./...")
	if testing.Short() { // a reader's flags compile Kubernetes' libraries once more, and go vet analyzes them all
		p.env = append(p.env, "GOFLAGS=-modcacherw -ldflags=-s -vet=off -trimpath -gcflags=all=-dwarf=false", "CGO_ENABLED=0", "VETTED=errors")
	}
	p.env = append(p.env, env...)
	t.Cleanup(func() { forget(t, goEnv(t, "GOMODCACHE")) })
	return p
}

// forget removes our modules from the module cache: nobody else has these versions.
func forget(t *testing.T, cache string) {
	t.Helper()
	versions, err := filepath.Glob(filepath.Join(cache, filepath.Dir(armature), "armature*"))
	if err != nil {
		t.Fatal(err)
	}
	for _, dir := range append(versions, filepath.Join(cache, "cache", "download", filepath.FromSlash(armature))) {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	}
}

// follow takes the steps of a guide between two scripts.
func (p place) follow(t *testing.T, before string, steps []step, after string) {
	t.Helper()
	var script strings.Builder
	script.WriteString(planeFlags + editFunction + "shopt -s expand_aliases\n" + before)
	for _, s := range steps {
		s.write(&script)
	}
	script.WriteString("echo '$ '\n" + after)
	file := filepath.Join(p.dir, "guide.sh")
	if err := os.WriteFile(file, []byte(script.String()), 0o644); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("bash", file)
	cmd.Dir, cmd.Env, cmd.SysProcAttr = p.dir, p.env, &syscall.SysProcAttr{Setpgid: true}
	log, err := os.Create(filepath.Join(p.dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stdout, cmd.Stderr = log, log
	err = cmd.Run()
	if err := log.Close(); err != nil {
		t.Error(err)
	}
	said, readErr := os.ReadFile(log.Name())
	if readErr != nil {
		t.Fatal(readErr)
	}
	if err != nil {
		p.stop(t, cmd.Process.Pid)
		t.Fatalf("following the guide: %v\n%s", err, said)
	}
	t.Logf("%s", said)
	compare(t, steps, string(said))
}

// stop ends what a script has started that did not come to its end.
func (p place) stop(t *testing.T, group int) {
	t.Helper()
	if err := syscall.Kill(-group, syscall.SIGTERM); err != nil {
		t.Logf("the script left nothing running: %v", err)
	}
	down := exec.Command(filepath.Join(p.dir, "bin", "plane"), "down")
	down.Env = p.env
	if out, err := down.CombinedOutput(); err != nil {
		t.Logf("plane down: %v: %s", err, out)
	}
}

// planeFlags has the plane built with the flags of plane/build, so that Go finds it compiled.
const planeFlags = `
go() {
	case "$*" in
	*/plane@*) CGO_ENABLED=0 GOFLAGS="$GOFLAGS -trimpath -gcflags=all=-dwarf=false" command go "$@" ;;
	*) command go "$@" ;;
	esac
}
`

const requiresInstalledVersion = `
[ "$(go list -m ` + armature + `)" = "github.com/armature-go/$(armature version | head -n 1)" ] || { cat go.mod; exit 1; }
`

// programs uses what go install makes.
const programs = `
go install ` + armature + `/cmd/armature/kubectl-armature@latest ` + armature + `/cmd/armature/armature-vet@latest || exit
kubectl-armature version || exit
go vet -vettool=$(which armature-vet) "$VETTED" || exit
cat >cluster.yaml <<'END'
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: {name: db}
spec: {instances: three, storage: {size: 1Gi}}
END
armature validate cluster.yaml 2>&1 | grep 'armature download-crds' || exit
armature download-crds || exit
armature validate cluster.yaml 2>&1 | grep 'spec.instances' || exit
`

// commit returns a commit with the tracked files of a checkout as they are, committed or not.
func commit(t *testing.T, checkout string) string {
	t.Helper()
	if git(t, "-C", checkout, "status", "--porcelain", "--untracked-files=no") == "" {
		return git(t, "-C", checkout, "rev-parse", "HEAD")
	}
	return git(t, "-C", checkout, "stash", "create")
}

// Generators write files again without changing them, and git stash create fails on that.
func TestCommitOfRewrittenFiles(t *testing.T) {
	dir := t.TempDir()
	write := func(text string, year int) {
		file, at := filepath.Join(dir, "file"), time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC)
		if err := errors.Join(os.WriteFile(file, []byte(text), 0o644), os.Chtimes(file, at, at)); err != nil {
			t.Fatal(err)
		}
	}
	git(t, "init", "--quiet", dir)
	write("same", 2001)
	git(t, "-C", dir, "add", "file")
	git(t, "-C", dir, "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--quiet", "--no-gpg-sign", "--message=first")
	for _, want := range []string{"same", "changed"} {
		write(want, 2002)
		if got := git(t, "-C", dir, "show", commit(t, dir)+":file"); got != want {
			t.Errorf("the commit has %q, want %q", got, want)
		}
	}
}

func git(t *testing.T, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.Command("git", args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("git %s: %v\n%s", strings.Join(args, " "), err, &stderr)
	}
	return strings.TrimSpace(string(out))
}

func goEnv(t *testing.T, name string) string {
	t.Helper()
	out, err := exec.Command("go", "env", name).Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(out))
}
