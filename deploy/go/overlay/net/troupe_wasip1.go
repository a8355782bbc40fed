// Connections, ports and names go to the package troupe. Unix sockets stay within the process.

package net

import (
	"context"
	"runtime"
	"syscall"
)

var (
	TroupeDial   func(ctx context.Context, peer Addr) (Conn, error)
	TroupeListen func(ctx context.Context, network, address string) (Listener, error)
	TroupeLookup func(ctx context.Context, host string) ([]IPAddr, error)
)

func troupeIsIP(network string) bool {
	return len(network) >= 3 && (network[:3] == "tcp" || network[:3] == "udp")
}

func (sd *sysDialer) dialSingle(ctx context.Context, peer Addr) (Conn, error) {
	if TroupeDial == nil || !troupeIsIP(sd.network) {
		return sd.goDialSingle(ctx, peer)
	}
	return TroupeDial(ctx, peer)
}

// Listen opens a port of the pod.
func (lc *ListenConfig) Listen(ctx context.Context, network, address string) (Listener, error) {
	if TroupeListen == nil || !troupeIsIP(network) {
		return lc.goListen(ctx, network, address)
	}
	return TroupeListen(ctx, network, address)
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

// socket is what is left: Go's own network within the process.
func socket(ctx context.Context, network string, family, sotype, proto int, ipv6only bool, laddr, raddr sockaddr, control func(context.Context, string, string, syscall.RawConn) error) (*netFD, error) {
	if family != syscall.AF_UNIX {
		runtime.TroupeOmit("a " + network + " socket that is opened with neither net.Dial nor net.Listen")
	} else {
		runtime.TroupeOmit("a Unix socket between processes")
	}
	return goSocket(ctx, network, family, sotype, proto, ipv6only, laddr, raddr, control)
}
