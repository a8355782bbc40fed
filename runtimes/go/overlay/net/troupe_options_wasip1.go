// The options of TCP sockets, from the methods of TCPConn and from setsockopt(2) within RawConn.Control.

package net

import (
	"sync"
	"syscall"
	"time"
)

// A troupeOption has one of the names in sockets/stream-state.ts.
type troupeOption struct {
	name  string
	value int
}

type troupeConfigurable interface{ SetOption(name string, value int) }

const troupeUserTimeout = 18

// troupeOptionNames has the options whose value is one number, by their level and number.
var troupeOptionNames = map[[2]uintptr]string{
	{syscall.SOL_SOCKET, syscall.SO_KEEPALIVE}:   "keepAlive",
	{syscall.SOL_SOCKET, syscall.SO_SNDBUF}:      "sendBuffer",
	{syscall.SOL_SOCKET, syscall.SO_RCVBUF}:      "receiveBuffer",
	{syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE}:  "keepIdle",
	{syscall.IPPROTO_TCP, syscall.TCP_KEEPINTVL}: "keepInterval",
	{syscall.IPPROTO_TCP, syscall.TCP_KEEPCNT}:   "keepCount",
	{syscall.IPPROTO_TCP, troupeUserTimeout}:     "userTimeout",
}

// troupeControlled has the sockets that are within RawConn.Control, by their descriptors.
var troupeControlled sync.Map

func init() { syscall.TroupeSetOption = troupeSetSockopt }

func (fd *netFD) troupeRawControl(control func(uintptr)) error {
	if fd.pfd.Sysfd != syscall.TroupeSocket {
		return fd.pfd.RawControl(control)
	} else if fd.troupeIsClosed {
		return ErrClosed
	}
	// These descriptors are above those of RawConn.Read.
	for number := uintptr(syscall.TroupeSocket + 1<<20); ; number++ {
		if _, isTaken := troupeControlled.LoadOrStore(number, fd); !isTaken {
			defer troupeControlled.Delete(number)
			control(number)
			return nil
		}
	}
}

// troupeSetSockopt returns false for an option that is not simulated.
func troupeSetSockopt(number, level, option uintptr, value int) bool {
	found, isOpen := troupeControlled.Load(number)
	name, isKnown := troupeOptionNames[[2]uintptr{level, option}]
	if !isOpen || !isKnown || found.(*netFD).net[:3] != "tcp" {
		return false
	}
	found.(*netFD).troupeSet(name, value)
	return true
}

// troupeSet sets an option. A socket that is not connected yet keeps it for later, and a listener for its connections.
func (fd *netFD) troupeSet(name string, value int) error {
	if fd.troupeIsClosed {
		return ErrClosed
	} else if s, isConnection := fd.troupe.(troupeConfigurable); isConnection {
		s.SetOption(name, value)
	} else {
		fd.troupeOptions = append(fd.troupeOptions, troupeOption{name, value})
	}
	return nil
}

// troupeInherit gives a socket the options that another has kept.
func (fd *netFD) troupeInherit(from *netFD) *netFD {
	for _, option := range from.troupeOptions {
		fd.troupeSet(option.name, option.value)
	}
	return fd
}

// troupeSetOrDefault follows Go: 0 stands for its default, and a negative value leaves the option as it is.
func (fd *netFD) troupeSetOrDefault(name string, value, usual int) error {
	if value < 0 {
		return nil
	} else if value == 0 {
		value = usual
	}
	return fd.troupeSet(name, value)
}

func troupeSeconds(d time.Duration) int {
	if d < 0 {
		return -1
	}
	return int((d + time.Second - 1) / time.Second)
}

func setKeepAlive(fd *netFD, isOn bool) error {
	if isOn {
		return fd.troupeSet("keepAlive", 1)
	}
	return fd.troupeSet("keepAlive", 0)
}

func setKeepAliveIdle(fd *netFD, d time.Duration) error {
	return fd.troupeSetOrDefault("keepIdle", troupeSeconds(d), troupeSeconds(defaultTCPKeepAliveIdle))
}

func setKeepAliveInterval(fd *netFD, d time.Duration) error {
	return fd.troupeSetOrDefault("keepInterval", troupeSeconds(d), troupeSeconds(defaultTCPKeepAliveInterval))
}

func setKeepAliveCount(fd *netFD, count int) error {
	return fd.troupeSetOrDefault("keepCount", count, defaultTCPKeepAliveCount)
}

func setReadBuffer(fd *netFD, bytes int) error  { return fd.troupeSet("receiveBuffer", bytes) }
func setWriteBuffer(fd *netFD, bytes int) error { return fd.troupeSet("sendBuffer", bytes) }
func setLinger(fd *netFD, seconds int) error    { return fd.troupeSet("linger", seconds) }

// Small writes never wait for each other, as with Go's default.
func setNoDelay(fd *netFD, _ bool) error { return fd.troupeCheck() }
