// The pod's network: names, connections and ports.

package troupe

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	mathrand "math/rand/v2"
	"net"
	"net/netip"
	"os"
	"runtime"
	"strings"
	"syscall"
	"time"
)

var (
	listeners = map[int]*listener{}
	// plainPeers has the addresses of the open connections to simulated servers, which speak no TLS.
	plainPeers = map[net.Addr]bool{}
)

func init() {
	net.TroupeLookup, net.TroupeDial, net.TroupeListen, tls.TroupeClient = lookup, dial, listen, endTLS
}

func lookup(ctx context.Context, host string) (found []net.IPAddr, _ error) {
	s := open(frameLookup, host, nil)
	defer s.Close()
	answer, err := s.answer(ctx)
	if err != nil {
		if err == failures["unknown-name"] {
			return nil, &net.DNSError{Err: err.Error(), Name: host, IsNotFound: true}
		}
		return nil, &net.DNSError{Err: "i/o timeout", Name: host, IsTimeout: true, IsTemporary: true}
	}
	for _, ip := range strings.Fields(answer) {
		found = append(found, net.IPAddr{IP: net.ParseIP(ip)})
	}
	return found, nil
}

func tcpAddr(text string) *net.TCPAddr {
	address, _ := netip.ParseAddrPort(text)
	return net.TCPAddrFromAddrPort(address)
}

// dialError returns the error of a connection that could not be opened.
func dialError(peer net.Addr, err error) error {
	if errno, ok := err.(syscall.Errno); ok {
		err = os.NewSyscallError("connect", errno)
	} else if err == context.DeadlineExceeded {
		err = os.ErrDeadlineExceeded
	}
	return &net.OpError{Op: "dial", Net: peer.Network(), Addr: peer, Err: err}
}

func dial(ctx context.Context, peer net.Addr) (net.Conn, error) {
	host, port, _ := net.SplitHostPort(peer.String())
	switch ip := net.ParseIP(host); {
	case host == "" || ip.IsUnspecified():
		host = "127.0.0.1"
	case ip.To4() == nil:
		return nil, dialError(peer, syscall.ENETUNREACH)
	}
	if peer.Network() == "udp" && port == "53" {
		runtime.TroupeOmit("a DNS query for anything but addresses")
		return nil, dialError(peer, syscall.ECONNREFUSED)
	}
	if peer.Network() == "tcp" && isAPI(host, port) {
		return dialAPI(tcpAddr(host + ":" + port)), nil
	}
	s := open(frameDial, peer.Network()+" "+host+" "+port, nil)
	answer, err := s.answer(ctx)
	if err != nil {
		return nil, dialError(peer, err)
	}
	local, kind, _ := strings.Cut(answer, " ")
	if peer.Network() == "udp" {
		s.local, s.remote = net.UDPAddrFromAddrPort(tcpAddr(local).AddrPort()), peer
		return s, nil
	}
	s.local, s.remote = tcpAddr(local), tcpAddr(host+":"+port)
	if kind == "http" {
		plainPeers[s.remote] = true
	}
	return s, nil
}

var standIns = map[string]*tls.Config{}

// standIn returns one configuration for both ends. Its certificate is for the name, since some clients check that again.
func standIn(name string) *tls.Config {
	if standIns[name] == nil {
		template := &x509.Certificate{NotAfter: time.Unix(1<<36, 0), DNSNames: []string{name}}
		if ip := net.ParseIP(name); ip != nil {
			template.DNSNames, template.IPAddresses = nil, []net.IP{ip}
		}
		public, key, _ := ed25519.GenerateKey(nil)
		encoded, _ := x509.CreateCertificate(rand.Reader, template, template, public, key)
		certificate, _ := x509.ParseCertificate(encoded)
		roots := x509.NewCertPool()
		roots.AddCert(certificate)
		standIns[name] = &tls.Config{
			Certificates: []tls.Certificate{{Certificate: [][]byte{encoded}, PrivateKey: key}},
			ServerName:   name, RootCAs: roots, CurvePreferences: []tls.CurveID{tls.X25519},
		}
	}
	return standIns[name]
}

// endTLS puts a TLS server between a client and a simulated server. Other Go programs get the client's own bytes.
func endTLS(conn net.Conn, config *tls.Config) (net.Conn, *tls.Config) {
	if conn == nil {
		return conn, config
	}
	peer, ok := conn.RemoteAddr().(*net.TCPAddr)
	if !ok || !plainPeers[peer] {
		return conn, config
	}
	if host, port, _ := net.SplitHostPort(peer.String()); !isAPI(host, port) {
		runtime.TroupeOmit("the check of the certificate of a simulated server")
	}
	client, server := pipe(conn.LocalAddr(), peer)
	name := peer.IP.String()
	if config != nil && config.ServerName != "" {
		name = config.ServerName
	}
	go splice(tls.Server(server, standIn(name)), conn)
	return client, standIn(name)
}

// A listener is an open port.
type listener struct {
	address  *net.TCPAddr
	waiting  []net.Conn
	isClosed bool
	notifier
}

func listen(ctx context.Context, network, text string) (net.Listener, error) {
	address, err := net.ResolveTCPAddr(network, text)
	if err != nil {
		return nil, &net.OpError{Op: "listen", Net: network, Err: err}
	}
	if listeners[address.Port] != nil {
		return nil, &net.OpError{Op: "listen", Net: network, Addr: address, Err: os.NewSyscallError("bind", syscall.EADDRINUSE)}
	}
	for address.Port == 0 || listeners[address.Port] != nil {
		address.Port = 32768 + mathrand.IntN(28000)
	}
	ip := "0.0.0.0"
	if address.IP.IsLoopback() && address.IP.To4() == nil {
		ip = "127.0.0.1"
	} else if address.IP == nil || address.IP.IsUnspecified() {
		address.IP = net.IPv6unspecified
	} else {
		ip = address.IP.String()
	}
	l := &listener{address: address}
	listeners[address.Port] = l
	send(frameListen, uint32(address.Port), ip, nil)
	return l, nil
}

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

func (l *listener) Accept() (net.Conn, error) {
	for len(l.waiting) == 0 {
		if l.isClosed {
			return nil, &net.OpError{Op: "accept", Net: "tcp", Addr: l.address, Err: net.ErrClosed}
		}
		<-l.changes()
	}
	conn := l.waiting[0]
	l.waiting = l.waiting[1:]
	return conn, nil
}

func (l *listener) Close() error {
	if l.isClosed {
		return &net.OpError{Op: "close", Net: "tcp", Addr: l.address, Err: net.ErrClosed}
	}
	for _, conn := range l.waiting {
		conn.Close()
	}
	l.waiting, l.isClosed = nil, true
	l.wake()
	delete(listeners, l.address.Port)
	send(frameUnlisten, uint32(l.address.Port), "", nil)
	return nil
}

func (l *listener) Addr() net.Addr { return l.address }
