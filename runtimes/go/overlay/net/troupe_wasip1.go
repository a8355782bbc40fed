// Sockets, names and interfaces go to the package troupe. Unix sockets stay within the process.

package net

import (
	"context"
	"internal/poll"
	"runtime"
	"syscall"
)

var (
	// TroupeOpen connects a socket, or opens a port if remote is nil.
	TroupeOpen   func(ctx context.Context, network string, local, remote Addr) (TroupeSocket, error)
	TroupeLookup func(ctx context.Context, host string) ([]IPAddr, error)
	// TroupeInterfaces has the interfaces of the pod, and TroupeAddresses returns the address of each.
	TroupeInterfaces []Interface
	TroupeAddresses  = func() []Addr { return nil }
)

// TroupeConn returns the connection that a program sees of a socket.
func TroupeConn(s TroupeSocket) *TCPConn { return &TCPConn{conn{troupeFD("tcp", syscall.AF_INET, s)}} }

func troupeFD(network string, family int, s TroupeSocket) *netFD {
	fd := &netFD{pfd: poll.FD{Sysfd: syscall.TroupeSocket}, family: family, net: network, troupe: s}
	if s != nil {
		fd.laddr, fd.raddr, fd.isConnected = s.LocalAddr(), s.RemoteAddr(), s.RemoteAddr() != nil
	}
	return fd
}

// socket is behind every way to dial and to listen.
func socket(ctx context.Context, network string, family, sotype, proto int, ipv6only bool, laddr, raddr sockaddr, control func(context.Context, string, string, syscall.RawConn) error) (*netFD, error) {
	switch {
	case family == syscall.AF_UNIX && sotype == syscall.SOCK_DGRAM:
		runtime.TroupeOmit("a Unix datagram socket between processes")
	case family == syscall.AF_UNIX:
		runtime.TroupeOmit("a Unix socket between processes")
	case sotype == syscall.SOCK_RAW:
		runtime.TroupeOmit("a raw IP socket")
	case TroupeOpen == nil:
		runtime.TroupeOmit("a socket that a dependency opens in its init")
	default:
		unconnected := troupeFD(network, family, nil)
		if control != nil {
			address, version := raddr, "4"
			if raddr == nil {
				address = laddr
			}
			if family == syscall.AF_INET6 {
				version = "6"
			}
			if err := control(ctx, network[:3]+version, address.String(), newRawConn(unconnected)); err != nil {
				return nil, err
			}
		}
		s, err := TroupeOpen(ctx, network, laddr, raddr)
		if err != nil {
			return nil, mapErr(err)
		}
		return troupeFD(network, family, s).troupeInherit(unconnected), nil
	}
	return goSocket(ctx, network, family, sotype, proto, ipv6only, laddr, raddr, control)
}

func (r *Resolver) lookupIP(ctx context.Context, network, host string) ([]IPAddr, error) {
	if TroupeLookup == nil {
		return r.goOwnLookupIP(ctx, network, host)
	}
	return TroupeLookup(ctx, host)
}

func (r *Resolver) lookupHost(ctx context.Context, host string) (addrs []string, err error) {
	found, err := r.lookupIP(ctx, "ip", host)
	for _, one := range found {
		addrs = append(addrs, one.String())
	}
	return addrs, err
}

func interfaceTable(index int) (found []Interface, _ error) {
	for _, one := range TroupeInterfaces {
		if index == 0 || index == one.Index {
			found = append(found, one)
		}
	}
	return found, nil
}

func interfaceAddrTable(of *Interface) (found []Addr, _ error) {
	for i, one := range TroupeAddresses() {
		if of == nil || of.Index == TroupeInterfaces[i].Index {
			found = append(found, one)
		}
	}
	return found, nil
}
