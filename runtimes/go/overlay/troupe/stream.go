// A stream is one end of a connection, of a request to the API, or of a look-up. `connection.go` adds the buffers of TCP.

package troupe

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
)

var (
	// streams has those whose other end is the host. The program numbers its own with odd numbers.
	streams = map[uint32]*stream{}
	nextID  = uint32(1)
)

// failures has the errors that end a stream, by the host's names for them.
var failures = map[string]error{
	"":             io.EOF,
	"refused":      syscall.ECONNREFUSED,
	"unreachable":  syscall.EHOSTUNREACH,
	"timeout":      syscall.ETIMEDOUT,
	"reset":        syscall.ECONNRESET,
	"no-port":      syscall.EADDRNOTAVAIL,
	"unknown-name": errors.New("no such host"),
	"lost":         errors.New("http2: client connection lost"),
}

type stream struct {
	id uint32
	// peer is the other end if that is within the process.
	peer          *stream
	local, remote net.Addr
	// head is what the host has answered, if it has.
	head                        *string
	chunks                      [][]byte
	err                         error
	hasEnded, hasStoppedReading bool
	// isBroken says that an error has ended it. That may follow an orderly end, which is all that a read reports.
	isBroken bool
	// isWritable says that the send buffer has room again.
	isWritable bool
	waits
}

// open sends the first frame of a new stream.
func open(kind uint32, head string, body []byte) *stream {
	s := &stream{id: nextID}
	nextID += 2
	streams[s.id] = s
	send(kind, s.id, head, body)
	return s
}

// pipe returns the two ends of a connection within the process.
func pipe(client, server net.Addr) (*stream, *stream) {
	a := &stream{local: client, remote: server}
	a.peer = &stream{local: server, remote: client, peer: a}
	return a, a.peer
}

func (s *stream) receive(kind uint32, head string, body []byte) {
	switch kind {
	case frameData:
		s.chunks = append(s.chunks, body)
	case frameEnd:
		if s.err == nil {
			s.err = failures[head]
		}
		s.isBroken = s.isBroken || head != ""
	case frameWritable:
		s.isWritable = true
	case frameClose:
		s.receive(frameEnd, "", nil)
	default:
		s.head = &head
	}
	s.wake()
}

func (s *stream) send(kind uint32, body []byte) {
	if s.peer != nil {
		s.peer.receive(kind, "", append([]byte(nil), body...))
	} else {
		send(kind, s.id, "", body)
	}
}

// answer waits for the host's answer to the first frame. Without one it closes the stream.
func (s *stream) answer(ctx context.Context) (string, error) {
	for ctx.Err() == nil && s.head == nil && s.err == nil {
		select {
		case <-s.changes():
		case <-ctx.Done():
		}
	}
	if s.head != nil {
		return *s.head, nil
	}
	s.Close()
	if s.err != nil {
		return "", s.err
	}
	return "", ctx.Err()
}

// failure returns an error in the words of a system call, unless the stream is a request to the API.
func (s *stream) failure(call string, err error) error {
	if errno, ok := err.(syscall.Errno); ok && s.remote != nil {
		return os.NewSyscallError(call, errno)
	}
	return err
}

func (s *stream) IsReadable() bool { return len(s.chunks) > 0 || s.err != nil || s.hasStoppedReading }

func (s *stream) AwaitRead(isDone func() bool) error { return s.await(isDone) }

// takeChunk copies from the first chunk, and returns how many bytes.
func (s *stream) takeChunk(into []byte) int {
	count := copy(into, s.chunks[0])
	if s.chunks[0] = s.chunks[0][count:]; len(s.chunks[0]) == 0 {
		s.chunks[0], s.chunks = nil, s.chunks[1:]
	}
	return count
}

func (s *stream) Read(into []byte) (int, error) {
	switch err := s.await(s.IsReadable); {
	case err != nil:
		return 0, err
	case len(s.chunks) > 0:
		return s.takeChunk(into), nil
	case s.err != nil:
		return 0, s.failure("read", s.err)
	}
	return 0, io.EOF
}

func (s *stream) Write(bytes []byte) (int, error) {
	switch err := s.check(s.writeDeadline); {
	case err != nil:
		return 0, err
	case s.hasEnded || s.isBroken || (s.peer != nil && s.peer.isClosed):
		return 0, s.failure("write", syscall.EPIPE)
	case len(bytes) > 0:
		s.send(frameData, bytes)
	}
	return len(bytes), nil
}

// CloseRead keeps reads from waiting. As on Linux, data still arrives.
func (s *stream) CloseRead() error {
	if s.isClosed {
		return net.ErrClosed
	}
	s.hasStoppedReading = true
	s.wake()
	return nil
}

func (s *stream) CloseWrite() error {
	if s.isClosed {
		return net.ErrClosed
	}
	if !s.hasEnded {
		s.hasEnded = true
		s.send(frameEnd, nil)
		s.wake()
	}
	return nil
}

func (s *stream) Close() error {
	if s.isClosed {
		return net.ErrClosed
	}
	delete(streams, s.id)
	delete(plainPeers, s.remote)
	s.send(frameClose, nil)
	s.close()
	return nil
}

func (s *stream) LocalAddr() net.Addr  { return s.local }
func (s *stream) RemoteAddr() net.Addr { return s.remote }

// splice copies bytes both ways until one side ends.
func splice(a, b io.ReadWriteCloser) {
	go func() {
		io.Copy(a, b)
		a.Close()
	}()
	io.Copy(b, a)
	b.Close()
}
