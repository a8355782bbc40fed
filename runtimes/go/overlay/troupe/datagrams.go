// UDP. The host keeps a socket for each peer of a port: see process/datagrams.ts.

package troupe

import (
	"net"
	"net/netip"
	"os"
	"runtime"
	"syscall"
)

const (
	datagramBytesMax = 65507
	// unreadMax stands for the receive buffer. Further datagrams are dropped.
	unreadMax = 4096
)

var udpPorts = map[int]*udpPort{}

type datagram struct {
	from netip.AddrPort
	body []byte
}

// A udpPort is a socket that has dialed a peer, or that listens.
type udpPort struct {
	local  *net.UDPAddr
	remote net.Addr
	unread []datagram
	// isRefused says that the peer's port was closed. Only the next call fails with that.
	isRefused bool
	waits
}

func openUDP(network string, local *net.UDPAddr, remote net.Addr) (net.TroupeSocket, error) {
	if local == nil {
		local = &net.UDPAddr{}
	}
	at, err := bind(network, local.IP, local.Port, func(port int) bool { return udpPorts[port] != nil })
	if err != nil {
		return nil, err
	}
	p := &udpPort{local: &net.UDPAddr{IP: at.ip, Port: at.port}, remote: remote}
	if remote != nil {
		if p.local.IP = podIP(); p.peer().Addr().IsLoopback() {
			p.local.IP = loopback
		}
	} else if at.hostIP == "" {
		return p, nil
	} else {
		send(frameBind, uint32(at.port), at.hostIP, nil)
	}
	udpPorts[at.port] = p
	return p, nil
}

// receiveDatagram takes a frame whose head is the sender. Without a body, that has refused a datagram.
func receiveDatagram(port int, head string, body []byte) {
	from, _ := netip.ParseAddrPort(head)
	p := udpPorts[port]
	if p == nil || (p.remote != nil && from != p.peer()) {
		return
	}
	if len(body) == 0 {
		p.isRefused = p.remote != nil
	} else if len(p.unread) < unreadMax {
		p.unread = append(p.unread, datagram{from, body})
	}
	p.wake()
}

func (p *udpPort) peer() netip.AddrPort { return unmapped(p.remote.(*net.UDPAddr).AddrPort()) }

func unmapped(address netip.AddrPort) netip.AddrPort {
	return netip.AddrPortFrom(address.Addr().Unmap(), address.Port())
}

func (p *udpPort) takeRefusal(call string) error {
	if !p.isRefused {
		return nil
	}
	p.isRefused = false
	return os.NewSyscallError(call, syscall.ECONNREFUSED)
}

func (p *udpPort) receive(call string, into []byte) (int, netip.AddrPort, error) {
	err := p.await(func() bool { return len(p.unread) > 0 || p.isRefused })
	if err == nil {
		err = p.takeRefusal(call)
	}
	if err != nil {
		return 0, netip.AddrPort{}, err
	}
	first := p.unread[0]
	p.unread[0], p.unread = datagram{}, p.unread[1:]
	copy(into, first.body)
	return len(first.body), first.from, nil
}

func (p *udpPort) send(call string, body []byte, to netip.AddrPort) (int, error) {
	if err := p.check(p.writeDeadline); err != nil {
		return 0, err
	} else if err := p.takeRefusal(call); err != nil {
		return 0, err
	}
	if to.Addr().IsUnspecified() {
		to = netip.AddrPortFrom(netip.AddrFrom4([4]byte(loopback)), to.Port())
	}
	switch ip := to.Addr(); {
	case len(body) > datagramBytesMax:
		return 0, os.NewSyscallError(call, syscall.EMSGSIZE)
	case !ip.Is4() || udpPorts[p.local.Port] != p:
		return 0, os.NewSyscallError(call, syscall.ENETUNREACH)
	case len(body) == 0:
		runtime.TroupeOmit("an empty datagram")
	case ip.IsMulticast() || ip.As4()[0] == 255:
		runtime.TroupeOmit("multicast or broadcast")
	case to.Port() == 53:
		runtime.TroupeOmit("a DNS query for anything but addresses")
		receiveDatagram(p.local.Port, to.String(), nil)
	default:
		send(frameDatagram, uint32(p.local.Port), to.String(), body)
	}
	return len(body), nil
}

func (p *udpPort) Receive(into []byte) (int, netip.AddrPort, error) {
	return p.receive("recvfrom", into)
}

func (p *udpPort) Send(body []byte, to netip.AddrPort) (int, error) {
	return p.send("sendto", body, unmapped(to))
}

func (p *udpPort) Read(into []byte) (int, error) {
	size, _, err := p.receive("read", into)
	return min(size, len(into)), err
}

func (p *udpPort) Write(body []byte) (int, error) {
	if p.remote == nil {
		return 0, os.NewSyscallError("write", syscall.EDESTADDRREQ)
	}
	return p.send("write", body, p.peer())
}

func (p *udpPort) Close() error {
	p.close()
	if udpPorts[p.local.Port] == p {
		delete(udpPorts, p.local.Port)
		send(frameUnbind, uint32(p.local.Port), "", nil)
	}
	return nil
}

func (p *udpPort) LocalAddr() net.Addr  { return p.local }
func (p *udpPort) RemoteAddr() net.Addr { return p.remote }
