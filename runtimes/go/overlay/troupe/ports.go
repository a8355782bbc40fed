// The pod's addresses, and the TCP ports that a program opens at them.

package troupe

import (
	"encoding/binary"
	"math/rand/v2"
	"net"
	"os"
	"runtime"
	"strings"
	"syscall"
)

var (
	loopback  = net.IP{127, 0, 0, 1}
	listeners = map[int]*listener{}
)

//go:wasmimport troupe address
func hostAddress() uint32

func podIP() net.IP { return binary.BigEndian.AppendUint32(nil, hostAddress()) }

func init() {
	const up = net.FlagUp | net.FlagRunning
	net.TroupeInterfaces = []net.Interface{
		{Index: 1, MTU: 65536, Name: "lo", Flags: up | net.FlagLoopback},
		{Index: 2, MTU: 1500, Name: "eth0", Flags: up | net.FlagBroadcast | net.FlagMulticast},
	}
	net.TroupeAddresses = func() []net.Addr {
		return []net.Addr{
			&net.IPNet{IP: loopback.To16(), Mask: net.CIDRMask(8, 32)},
			&net.IPNet{IP: podIP().To16(), Mask: net.CIDRMask(24, 32)},
		}
	}
}

// A binding is the local address of a socket.
type binding struct {
	ip   net.IP
	port int
	// hostIP is the address for the host. It is empty for IPv6 alone, at which nothing arrives.
	hostIP string
}

// bind checks an address as Linux does, and picks a port if it has none.
func bind(network string, ip net.IP, port int, isTaken func(port int) bool) (binding, error) {
	at := binding{ip: ip.To4(), port: port, hostIP: ip.String()}
	switch isAny := len(ip) == 0 || ip.IsUnspecified(); {
	case isAny && strings.HasSuffix(network, "4"):
		at.ip, at.hostIP = net.IPv4zero.To4(), "0.0.0.0"
	case isAny && !strings.HasSuffix(network, "6"):
		at.ip, at.hostIP = net.IPv6unspecified, "0.0.0.0"
	case isAny:
		at.ip, at.hostIP = net.IPv6unspecified, ""
	case ip.Equal(net.IPv6loopback):
		at.ip, at.hostIP = ip, ""
	case ip.IsMulticast():
		runtime.TroupeOmit("multicast or broadcast")
		fallthrough
	case !ip.IsLoopback() && !ip.Equal(podIP()):
		return at, os.NewSyscallError("bind", syscall.EADDRNOTAVAIL)
	}
	if at.hostIP == "" {
		runtime.TroupeOmit("a port for IPv6")
	} else if isTaken(port) {
		return at, os.NewSyscallError("bind", syscall.EADDRINUSE)
	}
	for at.port == 0 || (port == 0 && isTaken(at.port)) {
		at.port = 32768 + rand.IntN(28000)
	}
	return at, nil
}

// A listener is an open port.
type listener struct {
	address *net.TCPAddr
	waiting []*stream
	waits
}

func listen(network string, address *net.TCPAddr) (net.TroupeSocket, error) {
	at, err := bind(network, address.IP, address.Port, func(port int) bool {
		if l := listeners[port]; l != nil && isOneAddress(l.address.IP) && isOneAddress(address.IP) && !l.address.IP.Equal(address.IP) {
			runtime.TroupeOmit("one port at two addresses")
		}
		return listeners[port] != nil
	})
	if err != nil {
		return nil, err
	}
	l := &listener{address: &net.TCPAddr{IP: at.ip, Port: at.port}}
	if at.hostIP != "" {
		listeners[at.port] = l
		send(frameServe, uint32(at.port), at.hostIP, nil)
	}
	return l, nil
}

func isOneAddress(ip net.IP) bool { return len(ip) > 0 && !ip.IsUnspecified() }

// accept takes a connection from the host, whose head has its local address and that of its client.
func accept(id uint32, head string) {
	local, remote, _ := strings.Cut(head, " ")
	s := &stream{id: id, local: tcpAddr(local), remote: tcpAddr(remote)}
	streams[id] = s
	if !enqueue(s) {
		s.Close()
	}
}

// enqueue hands a connection to the listener of its local port, if there is one.
func enqueue(s *stream) bool {
	l := listeners[s.local.(*net.TCPAddr).Port]
	if l != nil {
		l.waiting = append(l.waiting, s)
		l.wake()
	}
	return l != nil
}

func (l *listener) Accept() (net.TroupeSocket, error) {
	if err := l.await(func() bool { return len(l.waiting) > 0 }); err != nil {
		return nil, err
	}
	s := l.waiting[0]
	l.waiting = l.waiting[1:]
	return accepted(s), nil
}

func (l *listener) Close() error {
	for _, s := range l.waiting {
		if s.peer == nil {
			(&connection{s}).SetOption("linger", 0)
		}
		s.Close()
	}
	l.waiting = nil
	l.close()
	if listeners[l.address.Port] == l {
		delete(listeners, l.address.Port)
		send(frameUnlisten, uint32(l.address.Port), "", nil)
	}
	return nil
}

func (l *listener) LocalAddr() net.Addr  { return l.address }
func (l *listener) RemoteAddr() net.Addr { return nil }
