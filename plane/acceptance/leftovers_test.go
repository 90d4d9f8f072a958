package acceptance

import (
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/armature-go/armature/plane/oci"
)

var killSeed = flag.Uint64("kill-seed", 1, "seed of the moments at which TestContainersLeaveNothing kills a plane")

func noneOf(found []string, err error) error {
	if len(found) > 0 {
		return fmt.Errorf("left are %q", found)
	}
	return err
}

// footprint counts what the containers of a plane use. Children, mounts and namespaces are those of the process.
type footprint struct{ processes, children, cgroups, mounts, namespaces, files int }

func footprintOf(dir string, pid int) (f footprint) {
	dir = filepath.Join(dir, "containers")
	count := func(pattern string, read func(string) ([]byte, error), text string) (n int) {
		files, _ := filepath.Glob(pattern)
		for _, file := range files {
			content, _ := read(file)
			n += strings.Count(string(content), text)
		}
		return n
	}
	link := func(file string) ([]byte, error) {
		target, err := os.Readlink(file)
		return []byte(target), err
	}
	f.processes = count("/proc/[0-9]*/cgroup", os.ReadFile, oci.CgroupName(dir))
	f.children = count("/proc/[0-9]*/status", os.ReadFile, fmt.Sprint("PPid:\t", pid, "\n"))
	f.mounts = count(fmt.Sprint("/proc/", pid, "/mounts"), os.ReadFile, " "+dir)
	f.namespaces = count(fmt.Sprint("/proc/", pid, "/fd/*"), link, "net:[") + count(fmt.Sprint("/proc/", pid, "/fd/*"), link, "ipc:[")
	filepath.WalkDir("/sys/fs/cgroup", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && strings.Contains(path, oci.CgroupName(dir)+"/") {
			f.cgroups++
		}
		return nil
	})
	for _, name := range []string{"layers", "pods"} {
		entries, _ := os.ReadDir(filepath.Join(dir, name))
		f.files += len(entries)
	}
	return f
}

// A plane is killed at ten moments while containers start and end. Nothing is left after a kill but
// cgroups and files, and nothing at all after the pods.
func TestContainersLeaveNothing(t *testing.T) {
	flags, app := containerFlags(t)
	t.Parallel()
	p := own(t, flags...)
	agent := func() footprint { return footprintOf(p.dir, readState(t, p.dir).agent()) }
	devices := func() int { return strings.Count(must(t, "enter", "--dir", p.dir, "--", "cat", "/proc/net/dev"), "\n") }
	u, idle, idleDevices := p.user(t, app), agent(), devices()
	u.pod("server", "containers: [{name: c, image: app, args: ['sleep 600 & exec app serve'], readinessProbe: {exec: {command: ['true']}, periodSeconds: 1}}]")
	u.pod("crash", "containers: [{name: c, image: app, args: ['false']}]")
	u.pod("typo", "containers: [{name: c, image: app, command: [no-such-program]}]")
	u.status("server", readyCondition)
	if f := agent(); f.processes == 0 || f.cgroups == 0 || f.files == 0 || f.mounts <= idle.mounts || f.namespaces <= idle.namespaces || devices() <= idleDevices {
		t.Fatalf("the test does not see what pods use: %+v, and %+v without them", f, idle)
	}
	moments := rand.New(rand.NewPCG(*killSeed, 0))
	kills := 10
	if testing.Short() {
		kills = 3
	}
	for range kills {
		time.Sleep(time.Duration(moments.Int64N(int64(time.Second))))
		p.cmd.Process.Kill()
		<-p.done
		eventually(t, "the end of the containers", func() error {
			if f := footprintOf(p.dir, os.Getpid()); f.processes+f.mounts > 0 {
				return fmt.Errorf("left is %+v", f)
			}
			return nil
		})
		var err error
		if p, err = launch(binary(t), p.dir, flags...); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(p.stop)
	}
	u.shell("server", "app get http://localhost:8080", "server\n")
	u.kubectl("delete", "pods", "--all")
	eventually(t, "the removal of the pods", func() error {
		if f, n := agent(), devices(); f != idle || n != idleDevices {
			return fmt.Errorf("left is %+v with %d devices, want %+v with %d", f, n, idle, idleDevices)
		}
		return nil
	})
	u.pod("last", "containers: [{name: c, image: app, command: [app, serve]}]")
	u.status("last", readyCondition)
	p.stop()
	if f := footprintOf(p.dir, os.Getpid()); f.processes+f.cgroups+f.mounts > 0 {
		t.Errorf("after the plane, left is %+v", f)
	}
}

func TestContainerFlagsSayWhatIsWrong(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]string{
		"--containers":                          "install the package crun",
		"--image=app=/":                         "add --containers",
		"--containers --image=app":              "write REPOSITORY=PATH",
		"--containers --image=app:1=/":          "without a tag",
		"--containers --image=app=/no/such/dir": "no such file or directory; name a directory",
		"--containers --image=app=/,usr=1":      `"usr=1" is no option`,
	} {
		code, _, stderr := planeEnv(t, []string{"PATH="}, append([]string{"up", "--foreground", "--dir", tempDir(t)}, strings.Fields(flags)...)...)
		if code == 0 || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit code %d, %s", flags, code, stderr)
		}
	}
}
