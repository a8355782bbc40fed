// The calls on a descriptor. TCPConn, TCPListener and UDPConn above them are Go's own, and so are their errors.

package net

import (
	"net/netip"
	"os"
	"runtime"
	"syscall"
	"time"
)

// A TroupeSocket is a socket of the pod. It also has the methods of one of the interfaces below.
type TroupeSocket interface {
	Close() error
	LocalAddr() Addr
	RemoteAddr() Addr
	SetReadDeadline(time.Time) error
	SetWriteDeadline(time.Time) error
}

type troupeListener interface{ Accept() (TroupeSocket, error) }

type troupeStream interface {
	Conn
	CloseRead() error
	CloseWrite() error
	IsReadable() bool
	// AwaitRead waits until isDone, unless the socket is closed or its deadline passes.
	AwaitRead(isDone func() bool) error
}

type troupeDatagrams interface {
	// Receive returns the size of the whole datagram, which may be more than it has copied.
	Receive(into []byte) (int, netip.AddrPort, error)
	Send(datagram []byte, to netip.AddrPort) (int, error)
}

// troupeCheck returns the error of a socket that is closed.
func (fd *netFD) troupeCheck() error {
	if fd.troupeIsClosed {
		return ErrClosed
	}
	return nil
}

func (fd *netFD) accept() (*netFD, error) {
	if fd.troupe == nil {
		return fd.goAccept()
	}
	s, err := fd.troupe.(troupeListener).Accept()
	if err != nil {
		return nil, err
	}
	return troupeFD(fd.net, fd.family, s).troupeInherit(fd), nil
}

func (fd *netFD) Close() error {
	if fd.troupe == nil {
		return fd.goClose()
	} else if fd.troupeIsClosed {
		return ErrClosed
	}
	fd.troupeIsClosed = true
	return fd.troupe.Close()
}

func (fd *netFD) Read(into []byte) (int, error) {
	if fd.troupe == nil {
		return fd.goRead(into)
	} else if len(into) == 0 {
		return 0, fd.troupeCheck()
	}
	return fd.troupe.(Conn).Read(into)
}

func (fd *netFD) Write(bytes []byte) (int, error) {
	if fd.troupe == nil {
		return fd.goWrite(bytes)
	}
	return fd.troupe.(Conn).Write(bytes)
}

func (fd *netFD) closeRead() error {
	if fd.troupe == nil {
		return fd.goCloseRead()
	}
	return fd.troupe.(troupeStream).CloseRead()
}

func (fd *netFD) closeWrite() error {
	if fd.troupe == nil {
		return fd.goCloseWrite()
	}
	return fd.troupe.(troupeStream).CloseWrite()
}

func (fd *netFD) SetDeadline(t time.Time) error {
	fd.SetWriteDeadline(t)
	return fd.SetReadDeadline(t)
}

func (fd *netFD) SetReadDeadline(t time.Time) error {
	if fd.troupe == nil {
		return fd.goSetReadDeadline(t)
	}
	fd.troupe.SetReadDeadline(t)
	return fd.troupeCheck()
}

func (fd *netFD) SetWriteDeadline(t time.Time) error {
	if fd.troupe == nil {
		return fd.goSetWriteDeadline(t)
	}
	fd.troupe.SetWriteDeadline(t)
	return fd.troupeCheck()
}

func (fd *netFD) dup() (*os.File, error) {
	runtime.TroupeOmit("the file of a socket")
	return nil, os.NewSyscallError("dup", syscall.ENOSYS)
}

func (fd *netFD) readFromInet4(into []byte, from *syscall.SockaddrInet4) (int, error) {
	n, _, _, err := fd.readMsgInet4(into, nil, 0, from)
	return n, err
}

func (fd *netFD) readFromInet6(into []byte, from *syscall.SockaddrInet6) (int, error) {
	n, _, _, err := fd.readMsgInet6(into, nil, 0, from)
	return n, err
}

func (fd *netFD) readMsgInet4(into, oob []byte, flags int, from *syscall.SockaddrInet4) (n, oobn, retflags int, err error) {
	var mapped syscall.SockaddrInet6
	n, oobn, retflags, err = fd.readMsgInet6(into, oob, flags, &mapped)
	from.Addr, from.Port = [4]byte(mapped.Addr[12:]), mapped.Port
	return
}

func (fd *netFD) readMsgInet6(into, _ []byte, _ int, from *syscall.SockaddrInet6) (n, oobn, retflags int, err error) {
	if fd.troupe == nil {
		return 0, 0, 0, os.NewSyscallError("recvfrom", syscall.ENOSYS)
	}
	size, sender, err := fd.troupe.(troupeDatagrams).Receive(into)
	from.Addr, from.Port = sender.Addr().As16(), int(sender.Port())
	if size > len(into) {
		retflags = syscall.MSG_TRUNC
	}
	return min(size, len(into)), 0, retflags, err
}

func (fd *netFD) writeToInet4(datagram []byte, to *syscall.SockaddrInet4) (int, error) {
	n, _, err := fd.writeMsgInet4(datagram, nil, to)
	return n, err
}

func (fd *netFD) writeToInet6(datagram []byte, to *syscall.SockaddrInet6) (int, error) {
	n, _, err := fd.writeMsgInet6(datagram, nil, to)
	return n, err
}

func (fd *netFD) writeMsgInet4(datagram, oob []byte, to *syscall.SockaddrInet4) (int, int, error) {
	return fd.writeMsg(datagram, oob, to)
}

func (fd *netFD) writeMsgInet6(datagram, oob []byte, to *syscall.SockaddrInet6) (int, int, error) {
	return fd.writeMsg(datagram, oob, to)
}

func (fd *netFD) writeMsg(datagram, oob []byte, to syscall.Sockaddr) (int, int, error) {
	if fd.troupe == nil {
		return fd.fakeNetFD.writeMsg(datagram, oob, to)
	}
	var n int
	var err error
	if fd.isConnected {
		n, err = fd.Write(datagram)
	} else {
		n, err = fd.troupe.(troupeDatagrams).Send(datagram, sockaddrToUDP(to).(*UDPAddr).AddrPort())
	}
	if len(oob) > 0 {
		runtime.TroupeOmit("the control message of a datagram")
	}
	return n, len(oob), err
}
