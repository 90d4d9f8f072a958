package kubelet

import (
	"cmp"
	"errors"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	securejoin "github.com/cyphar/filepath-securejoin"
	specs "github.com/opencontainers/runtime-spec/specs-go"
	"golang.org/x/sys/unix"
	corev1 "k8s.io/api/core/v1"
	kubecontainer "k8s.io/kubernetes/pkg/kubelet/container"

	"github.com/armature-go/armature/plane/image"
	"github.com/armature-go/armature/plane/oci"
)

// instance is one run of a container, from its creation on.
type instance struct {
	*oci.Container

	config    *specs.Spec
	image     image.Image
	imageName string
}

// create makes everything that the OCI runtime needs to start the container.
func (c *container) create(spec *corev1.Container, img image.Image) (*instance, error) {
	env, err := c.environment(spec)
	if err != nil {
		return nil, err
	}
	hostname, sandbox := kernelHostname(c.pod()), c.sandbox.Load()
	config := &specs.Spec{Hostname: hostname, Root: &specs.Root{}, Linux: &specs.Linux{
		Resources: resourcesOf(spec.Resources),
		Namespaces: []specs.LinuxNamespace{
			{Type: specs.PIDNamespace},
			{Type: specs.MountNamespace},
			{Type: specs.UTSNamespace},
			{Type: specs.CgroupNamespace},
			{Type: specs.NetworkNamespace, Path: oci.FilePath(sandbox.File)},
			{Type: specs.IPCNamespace, Path: oci.FilePath(sandbox.IPC)},
		},
	}}
	if config.Process, err = newProcessSpec(spec, img, env, hostname); err != nil {
		return nil, err
	}
	if config.Mounts, err = c.mounts(spec, env); err != nil {
		return nil, err
	}
	mountPoints := []string{config.Process.Cwd}
	for _, m := range config.Mounts {
		mountPoints = append(mountPoints, m.Destination)
	}
	created, err := c.runtime.Create(img.Rootfs, mountPoints)
	if err != nil {
		return nil, err
	}
	if err := c.secure(config, created.Root, img.Config.User); err != nil {
		return nil, errors.Join(err, created.Remove())
	}
	return &instance{Container: created, config: config, image: img, imageName: spec.Image}, nil
}

func newProcessSpec(spec *corev1.Container, img image.Image, env []kubecontainer.EnvVar, hostname string) (*specs.Process, error) {
	command, args := kubecontainer.ExpandContainerCommandAndArgs(spec, env)
	if len(command) == 0 {
		if command = img.Config.Entrypoint; len(args) == 0 {
			args = img.Config.Cmd
		}
	}
	p := &specs.Process{Args: slices.Concat(command, args), Cwd: path.Join("/", cmp.Or(spec.WorkingDir, img.Config.WorkingDir))}
	if len(p.Args) == 0 {
		return nil, errors.New("no command specified; give the container one, or the image an entrypoint")
	}
	for _, v := range env {
		p.Env = append(p.Env, v.Name+"="+v.Value)
	}
	for _, v := range slices.Concat(img.Config.Env, []string{"HOSTNAME=" + hostname, "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}) {
		if name, _, _ := strings.Cut(v, "="); !slices.ContainsFunc(p.Env, func(set string) bool { return strings.HasPrefix(set, name+"=") }) {
			p.Env = append(p.Env, v)
		}
	}
	var openFiles unix.Rlimit
	err := unix.Getrlimit(unix.RLIMIT_NOFILE, &openFiles)
	limit := min(openFiles.Max, 1<<20)
	p.Rlimits = []specs.POSIXRlimit{{Type: "RLIMIT_NOFILE", Soft: limit, Hard: limit}}
	return p, err
}

func resourcesOf(r corev1.ResourceRequirements) *specs.LinuxResources {
	const period = 100_000 // microseconds
	out := &specs.LinuxResources{
		Devices: []specs.LinuxDeviceCgroup{{Allow: false, Access: "rwm"}}, // the runtime adds the harmless ones
		CPU:     &specs.LinuxCPU{Shares: new(uint64(max(2, r.Requests.Cpu().MilliValue()*1024/1000)))},
	}
	if milli := r.Limits.Cpu().MilliValue(); milli > 0 {
		out.CPU.Period, out.CPU.Quota = new(uint64(period)), new(max(1000, milli*period/1000))
	}
	if !oci.HasController("cpu") {
		out.CPU = nil
	}
	if bytes := r.Limits.Memory().Value(); bytes > 0 && oci.HasController("memory") {
		out.Memory = &specs.LinuxMemory{Limit: &bytes, Swap: &bytes}
	}
	return out
}

// mounts returns the mounts of the container, parents first.
func (c *container) mounts(spec *corev1.Container, env []kubecontainer.EnvVar) ([]specs.Mount, error) {
	system := func(fileSystem, at, options string) specs.Mount {
		return specs.Mount{Destination: at, Type: fileSystem, Source: fileSystem, Options: strings.Fields("nosuid " + options)}
	}
	all := []specs.Mount{
		system("proc", "/proc", "noexec nodev"), system("sysfs", "/sys", "noexec nodev ro"), system("cgroup", "/sys/fs/cgroup", "noexec nodev ro"),
		system("tmpfs", "/dev", "mode=755 size=65536k"), system("devpts", "/dev/pts", "noexec newinstance ptmxmode=0666 mode=0620"),
		bindMount(c.messageFile(), spec.TerminationMessagePath),
	}
	for _, at := range []string{"/dev/shm", "/etc/hosts", "/etc/hostname", "/etc/resolv.conf"} {
		all = append(all, bindMount(filepath.Join(c.podDir, path.Base(at)), at))
	}
	for _, m := range spec.VolumeMounts {
		v := c.volumes.byName[m.Name]
		expanded, err := kubecontainer.ExpandContainerVolumeMounts(m, env)
		if err != nil {
			return nil, err
		}
		source, err := securejoin.SecureJoin(v.dir, cmp.Or(expanded, m.SubPath))
		if err = cmp.Or(err, makeSharedDir(source)); err != nil {
			return nil, err
		}
		mount := bindMount(source, m.MountPath)
		if m.ReadOnly || v.readOnly {
			mount.Options = append(mount.Options, "ro")
		}
		all = append(all, mount)
	}
	slices.SortStableFunc(all, func(a, b specs.Mount) int {
		return strings.Count(a.Destination, "/") - strings.Count(b.Destination, "/")
	})
	return all, errors.Join(os.WriteFile(c.messageFile(), nil, 0o666), os.Chmod(c.messageFile(), 0o666))
}

func bindMount(source, at string) specs.Mount {
	return specs.Mount{Destination: path.Join("/", at), Type: "bind", Source: source, Options: []string{"rbind", "rprivate"}}
}
