// Reads from the descriptor of a TCP connection. gRPC reads that way, and database drivers test idle connections.

package net

import (
	"errors"
	"io"
	"runtime"
	"sync"
	"syscall"
)

// troupeRawReaders has the connections that are within RawConn.Read, by their descriptors.
var troupeRawReaders sync.Map

func init() { syscall.TroupeRead = troupeReadNow }

func (fd *netFD) troupeRawRead(read func(uintptr) bool) error {
	s, isStream := fd.troupe.(troupeStream)
	if !isStream {
		return fd.pfd.RawRead(read)
	}
	err := s.AwaitRead(func() bool { return true })
	for err == nil && !troupeWithDescriptor(s, read) {
		err = s.AwaitRead(s.IsReadable)
	}
	return err
}

func troupeWithDescriptor(s troupeStream, read func(uintptr) bool) bool {
	for fd := uintptr(syscall.TroupeSocket + 1); ; fd++ {
		if _, isTaken := troupeRawReaders.LoadOrStore(fd, s); !isTaken {
			defer troupeRawReaders.Delete(fd)
			return read(fd)
		}
	}
}

// troupeRefuseRead answers a read outside of RawConn.Read.
func troupeRefuseRead() (int, syscall.Errno) {
	runtime.TroupeOmit("using the descriptor of a socket")
	return -1, syscall.EAGAIN
}

// troupeReadNow is read(2) on a socket that does not block.
func troupeReadNow(fd uintptr, into []byte) (int, syscall.Errno) {
	found, _ := troupeRawReaders.Load(fd)
	s, isOpen := found.(troupeStream)
	if !isOpen {
		return troupeRefuseRead()
	} else if len(into) == 0 {
		return 0, 0
	} else if !s.IsReadable() {
		return -1, syscall.EAGAIN
	}
	n, err := s.Read(into)
	if err == nil || err == io.EOF {
		return n, 0
	}
	errno := syscall.ECONNRESET
	errors.As(err, &errno)
	return -1, errno
}
