// A stream is one end of a connection, of a request to the API, or of a look-up. Writes never block.

package troupe

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"time"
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
	isClosed, hasEnded          bool
	readDeadline, writeDeadline time.Time
	notifier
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

// A notifier wakes all who wait for a change.
type notifier struct{ changed chan struct{} }

func (s *notifier) wake() {
	if s.changed != nil {
		close(s.changed)
		s.changed = nil
	}
}

func (s *notifier) changes() <-chan struct{} {
	if s.changed == nil {
		s.changed = make(chan struct{})
	}
	return s.changed
}

// answer waits for the host's answer to the first frame. Without one it closes the stream.
func (s *stream) answer(ctx context.Context) (string, error) {
	for s.head == nil && s.err == nil && ctx.Err() == nil {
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

// failure returns an error in the words of a real socket.
func (s *stream) failure(op string, err error) error {
	if err == io.EOF || s.remote == nil {
		return err
	}
	if errno, ok := err.(syscall.Errno); ok {
		err = os.NewSyscallError(op, errno)
	}
	return &net.OpError{Op: op, Net: s.remote.Network(), Source: s.local, Addr: s.remote, Err: err}
}

func isPast(deadline time.Time) bool { return !deadline.IsZero() && time.Until(deadline) <= 0 }

func (s *stream) Read(into []byte) (int, error) {
	for {
		switch {
		case s.isClosed:
			return 0, s.failure("read", net.ErrClosed)
		case isPast(s.readDeadline):
			return 0, s.failure("read", os.ErrDeadlineExceeded)
		case len(s.chunks) > 0:
			count := copy(into, s.chunks[0])
			if s.chunks[0] = s.chunks[0][count:]; len(s.chunks[0]) == 0 {
				s.chunks[0], s.chunks = nil, s.chunks[1:]
			}
			return count, nil
		case s.err != nil:
			return 0, s.failure("read", s.err)
		case s.readDeadline.IsZero():
			<-s.changes()
		default:
			timer := time.NewTimer(time.Until(s.readDeadline))
			select {
			case <-s.changes():
			case <-timer.C:
			}
			timer.Stop()
		}
	}
}

func (s *stream) Write(bytes []byte) (int, error) {
	switch {
	case s.isClosed:
		return 0, s.failure("write", net.ErrClosed)
	case isPast(s.writeDeadline):
		return 0, s.failure("write", os.ErrDeadlineExceeded)
	case s.hasEnded || (s.err != nil && s.err != io.EOF) || (s.peer != nil && s.peer.isClosed):
		return 0, s.failure("write", syscall.EPIPE)
	case len(bytes) > 0:
		s.send(frameData, bytes)
	}
	return len(bytes), nil
}

func (s *stream) CloseWrite() error {
	if !s.hasEnded && !s.isClosed {
		s.hasEnded = true
		s.send(frameEnd, nil)
	}
	return nil
}

func (s *stream) Close() error {
	if s.isClosed {
		return s.failure("close", net.ErrClosed)
	}
	s.isClosed = true
	delete(streams, s.id)
	delete(plainPeers, s.remote)
	s.send(frameClose, nil)
	s.wake()
	return nil
}

func (s *stream) LocalAddr() net.Addr  { return s.local }
func (s *stream) RemoteAddr() net.Addr { return s.remote }

func (s *stream) SetDeadline(t time.Time) error {
	s.writeDeadline = t
	return s.SetReadDeadline(t)
}

func (s *stream) SetReadDeadline(t time.Time) error {
	s.readDeadline = t
	s.wake()
	return nil
}

func (s *stream) SetWriteDeadline(t time.Time) error {
	s.writeDeadline = t
	return nil
}

// splice copies bytes both ways until one side ends.
func splice(a, b io.ReadWriteCloser) {
	go func() {
		io.Copy(a, b)
		a.Close()
	}()
	io.Copy(b, a)
	b.Close()
}
