// Simulated servers speak no TLS, so the package troupe ends it for them.

package tls

import "net"

// TroupeClient returns the connection and the configuration that a client really uses.
var TroupeClient = func(conn net.Conn, config *Config) (net.Conn, *Config) { return conn, config }

// Client returns the client's side of a TLS connection.
func Client(conn net.Conn, config *Config) *Conn { return goClient(TroupeClient(conn, config)) }
