// The pod's network: names and connections.

package troupe

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/netip"
	"os"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// plainPeers has the addresses of the open connections to simulated servers, which speak no TLS.
var plainPeers = map[net.Addr]bool{}

func init() {
	net.TroupeLookup, net.TroupeOpen, tls.TroupeClient = lookup, openSocket, endTLS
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

// connectError returns an error of the network in the words of the system call.
func connectError(err error) error {
	if errno, ok := err.(syscall.Errno); ok {
		return os.NewSyscallError("connect", errno)
	}
	return err
}

// dialError returns the error of a connection that could not be opened.
func dialError(peer net.Addr, err error) error {
	if err == context.DeadlineExceeded {
		err = os.ErrDeadlineExceeded
	}
	return &net.OpError{Op: "dial", Net: peer.Network(), Addr: peer, Err: connectError(err)}
}

func openSocket(ctx context.Context, network string, local, remote net.Addr) (net.TroupeSocket, error) {
	if peer, ok := remote.(interface{ AddrPort() netip.AddrPort }); ok && !peer.AddrPort().Addr().Unmap().Is4() {
		return nil, connectError(syscall.ENETUNREACH)
	}
	if strings.HasPrefix(network, "udp") {
		return openUDP(network, local.(*net.UDPAddr), remote)
	} else if remote == nil {
		return listen(network, local.(*net.TCPAddr))
	}
	return dial(ctx, local.(*net.TCPAddr), remote.(*net.TCPAddr))
}

func dial(ctx context.Context, from, peer *net.TCPAddr) (net.TroupeSocket, error) {
	host, port := peer.IP.String(), strconv.Itoa(peer.Port)
	if isAPI(host, port) {
		return dialAPI(tcpAddr(host + ":" + port)), nil
	}
	head := host + " " + port
	if from != nil && from.Port != 0 {
		head += " " + strconv.Itoa(from.Port)
	}
	s := open(frameConnect, head, nil)
	answer, err := s.answer(ctx)
	if err != nil {
		return nil, connectError(err)
	}
	local, kind, _ := strings.Cut(answer, " ")
	s.local, s.remote = tcpAddr(local), tcpAddr(host+":"+port)
	if kind == "http" {
		plainPeers[s.remote] = true
	}
	return &connection{s}, nil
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
	config = standIn(name)
	go splice(tls.Server(server, config), conn)
	return net.TroupeConn(client), config
}
