// Package network connects the pods of a plane, and serves their Services and names.
//
// All of it is in network namespaces that only this process holds: one with a bridge and the
// addresses of nodes and Services, and one for each pod. The machine's own network is not changed,
// and planes do not meet although they use the same addresses.
package network

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"runtime"
	"sync"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// Gateway is the address of the bridge, and of the name server.
var Gateway = netip.MustParseAddr("10.245.0.1")

var (
	podRange     = netip.PrefixFrom(Gateway, 16)
	serviceRange = netip.MustParsePrefix("10.0.0.0/16")
	nodeRange    = netip.MustParsePrefix("10.100.0.0/15")
)

// Namespace is a network namespace, which lives while the file is open.
type Namespace struct{ *os.File }

// onNewThread calls f on a thread that ends afterwards, so that f may change its namespaces.
func onNewThread(f func() error) error {
	result := make(chan error)
	go func() {
		runtime.LockOSThread()
		if unix.Gettid() == os.Getpid() { // the main thread never ends; occupy it, and take another
			defer runtime.UnlockOSThread()
			result <- onNewThread(f)
			return
		}
		result <- f()
	}()
	return <-result
}

// unshare returns a new namespace of the kind that has this flag, and this name in /proc.
func unshare(flag int, name string) (file *os.File, err error) {
	err = onNewThread(func() (err error) {
		if err = unix.Unshare(flag); err == nil {
			file, err = os.Open("/proc/thread-self/ns/" + name)
		}
		return err
	})
	return file, err
}

// do calls f in the namespace. Sockets that it opens stay there.
func (ns Namespace) do(f func() error) error {
	return onNewThread(func() error {
		raw, err := ns.SyscallConn()
		if err != nil {
			return err
		}
		if closed := raw.Control(func(fd uintptr) { err = unix.Setns(int(fd), unix.CLONE_NEWNET) }); closed != nil || err != nil {
			return errors.Join(closed, err)
		}
		return f()
	})
}

// Dial connects from inside the namespace. The address has to be numeric: Go would look up and dial
// a name on other threads, which are in the machine's network.
func (ns Namespace) Dial(ctx context.Context, protocol, address string) (conn net.Conn, err error) {
	if _, err := netip.ParseAddrPort(address); err != nil {
		return nil, fmt.Errorf("dialing %s: plane takes only IP addresses here", address)
	}
	err = ns.do(func() (err error) {
		conn, err = new(net.Dialer).DialContext(ctx, protocol, address)
		return err
	})
	return conn, err
}

// Network is the network of one plane. Its namespace is that of the nodes.
type Network struct {
	Namespace

	bridge *netlink.Bridge

	mu   sync.Mutex
	last netip.Addr
	used map[netip.Addr]bool
}

// New makes a network.
func New() (*Network, error) {
	file, err := unshare(unix.CLONE_NEWNET, "net")
	if err != nil {
		return nil, fmt.Errorf("making a network namespace: %w", err)
	}
	n := &Network{Namespace: Namespace{file}, last: Gateway, used: map[netip.Addr]bool{Gateway: true}}
	n.bridge = &netlink.Bridge{LinkAttrs: netlink.LinkAttrs{Name: "pods", TxQLen: -1, HardwareAddr: hardwareAddress(Gateway)}}
	return n, n.do(func() error {
		// A loopback device answers for the whole range of each of its addresses.
		return errors.Join(netlink.LinkAdd(n.bridge), setUp("pods", podRange), setUp("lo", serviceRange, nodeRange))
	})
}

// hardwareAddress derives a MAC from an address, so that ARP caches never go stale.
func hardwareAddress(ip netip.Addr) net.HardwareAddr { return append([]byte{2, 0}, ip.AsSlice()...) }

// setUp gives a device its addresses and brings it up.
func setUp(device string, addresses ...netip.Prefix) error {
	link, err := netlink.LinkByName(device)
	if err != nil {
		return fmt.Errorf("setting up %s: %w", device, err)
	}
	for _, a := range addresses {
		err = errors.Join(err, netlink.AddrAdd(link, &netlink.Addr{IPNet: &net.IPNet{IP: a.Addr().AsSlice(), Mask: net.CIDRMask(a.Bits(), 32)}}))
	}
	return errors.Join(err, netlink.LinkSetUp(link))
}

// Sandbox has the namespaces that the containers of a pod share.
type Sandbox struct {
	Namespace

	IPC *os.File
	IP  netip.Addr
}

// AddSandbox makes the namespaces of a pod and connects them.
func (n *Network) AddSandbox() (*Sandbox, error) {
	netFile, netErr := unshare(unix.CLONE_NEWNET, "net")
	ipcFile, ipcErr := unshare(unix.CLONE_NEWIPC, "ipc")
	s := &Sandbox{Namespace: Namespace{netFile}, IPC: ipcFile, IP: n.allocate()}
	err := errors.Join(netErr, ipcErr)
	if err == nil {
		err = n.connect(s)
	}
	if err != nil {
		n.RemoveSandbox(s)
		return nil, err
	}
	return s, nil
}

func (n *Network) connect(s *Sandbox) error {
	veth := netlink.NewVeth(netlink.LinkAttrs{Name: fmt.Sprintf("pod%x", s.IP.As4()), TxQLen: -1, MasterIndex: n.bridge.Index, Flags: net.FlagUp})
	veth.PeerName, veth.PeerHardwareAddr, veth.PeerNamespace = "eth0", hardwareAddress(s.IP), netlink.NsFd(s.Fd())
	if err := n.do(func() error { return netlink.LinkAdd(veth) }); err != nil {
		return fmt.Errorf("adding a veth device: %w", err)
	}
	return s.do(func() error {
		return errors.Join(setUp("lo"), setUp("eth0", netip.PrefixFrom(s.IP, podRange.Bits())), netlink.RouteAdd(&netlink.Route{Gw: Gateway.AsSlice()}),
			os.WriteFile("/proc/sys/net/ipv4/ip_unprivileged_port_start", []byte("0"), 0o644)) // in this namespace only, as containerd has it
	})
}

// RemoveSandbox gives up the namespaces of a pod. The kernel removes its devices with them.
func (n *Network) RemoveSandbox(s *Sandbox) {
	_, _ = s.Close(), s.IPC.Close() // either may be nil
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.used, s.IP)
}

// allocate returns the next free address. A bridge has 1,023 ports, so there always is one.
func (n *Network) allocate() netip.Addr {
	n.mu.Lock()
	defer n.mu.Unlock()
	for {
		if n.last = n.last.Next(); !podRange.Contains(n.last.Next()) {
			n.last = Gateway
		}
		if !n.used[n.last] {
			n.used[n.last] = true
			return n.last
		}
	}
}
