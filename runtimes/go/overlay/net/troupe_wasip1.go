// Sockets are those of Linux. Names, interfaces and connections to the API server go to the package troupe.

package net

import (
	"context"
	"os"
	"syscall"
)

var (
	// TroupeDial returns a connection that takes the place of a socket, or nil.
	TroupeDial   = func(remote *TCPAddr) (*TCPConn, error) { return nil, nil }
	TroupeLookup func(ctx context.Context, host string) ([]IPAddr, error)
	// TroupeInterfaces has the interfaces of the pod, and TroupeAddresses returns the address of each.
	TroupeInterfaces []Interface
	TroupeAddresses  = func() []Addr { return nil }
)

// TroupePipe returns the two ends of a connection within the process, which look like those of TCP.
func TroupePipe(client, server Addr) (near, far *TCPConn, _ error) {
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, nil, os.NewSyscallError("socketpair", err)
	}
	end := func(descriptor int, local, remote Addr) *TCPConn {
		fd := newFD(descriptor, syscall.AF_INET, syscall.SOCK_STREAM, "tcp")
		fd.init()
		fd.isConnected = true
		fd.setAddr(local, remote)
		return &TCPConn{conn{fd}}
	}
	return end(pair[0], client, server), end(pair[1], server, client), nil
}

// socket is behind every way to dial and to listen.
func socket(ctx context.Context, network string, family, sotype, proto int, ipv6only bool, laddr, raddr sockaddr, control func(context.Context, string, string, syscall.RawConn) error) (*netFD, error) {
	if remote, isTCP := raddr.(*TCPAddr); isTCP && remote != nil {
		if conn, err := TroupeDial(remote); err != nil {
			return nil, err
		} else if conn != nil {
			return conn.fd, nil
		}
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
