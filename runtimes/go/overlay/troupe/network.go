// What the pod's network has besides sockets: names, interfaces, and the TLS that simulated servers lack.

package troupe

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"net"
	"strings"
	"time"
)

// hostAddress returns the address of the pod.
//
//go:wasmimport troupe address
func hostAddress() uint32

// hostIsPlain returns whether the connection between two ports is to a simulated server.
//
//go:wasmimport troupe isPlain
func hostIsPlain(localPort, peerPort uint32) bool

func init() {
	net.TroupeLookup, tls.TroupeClient = lookup, endTLS
	const up = net.FlagUp | net.FlagRunning
	net.TroupeInterfaces = []net.Interface{
		{Index: 1, MTU: 65536, Name: "lo", Flags: up | net.FlagLoopback},
		{Index: 2, MTU: 1500, Name: "eth0", Flags: up | net.FlagBroadcast | net.FlagMulticast},
	}
	net.TroupeAddresses = func() []net.Addr {
		podIP := net.IP(binary.BigEndian.AppendUint32(nil, hostAddress()))
		return []net.Addr{
			&net.IPNet{IP: net.IPv4(127, 0, 0, 1), Mask: net.CIDRMask(8, 32)},
			&net.IPNet{IP: podIP.To16(), Mask: net.CIDRMask(24, 32)},
		}
	}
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
	local, hasLocal := conn.LocalAddr().(*net.TCPAddr)
	peer, hasPeer := conn.RemoteAddr().(*net.TCPAddr)
	if !hasLocal || !hasPeer || local == nil || peer == nil {
		return conn, config
	}
	if !isAPIAddress(peer) && !hostIsPlain(uint32(local.Port), uint32(peer.Port)) {
		return conn, config
	}
	client, server, err := net.TroupePipe(local, peer)
	if err != nil {
		return conn, config
	}
	name := peer.IP.String()
	if config != nil && config.ServerName != "" {
		name = config.ServerName
	}
	config = standIn(name)
	go splice(tls.Server(server, config), conn)
	return client, config
}
