// A stream is a request to the API, or a look-up of a name. Its other end is the host.

package troupe

import (
	"context"
	"errors"
	"io"
	"net"
	"syscall"
)

var (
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
	// head is what the host has answered, if it has.
	head     *string
	chunks   [][]byte
	err      error
	isClosed bool
	changed  chan struct{}
}

// open sends the first frame of a new stream.
func open(kind uint32, head string, body []byte) *stream {
	s := &stream{id: nextID}
	nextID += 2
	streams[s.id] = s
	send(kind, s.id, head, body)
	return s
}

func (s *stream) receive(kind uint32, head string, body []byte) {
	switch kind {
	case frameData:
		s.chunks = append(s.chunks, body)
	case frameEnd:
		if s.err == nil {
			s.err = failures[head]
		}
	default:
		s.head = &head
	}
	s.wake()
}

// changes returns a channel that is closed when the stream changes.
func (s *stream) changes() <-chan struct{} {
	if s.changed == nil {
		s.changed = make(chan struct{})
	}
	return s.changed
}

func (s *stream) wake() {
	if s.changed != nil {
		close(s.changed)
		s.changed = nil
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

func (s *stream) Read(into []byte) (int, error) {
	for !s.isClosed && len(s.chunks) == 0 && s.err == nil {
		<-s.changes()
	}
	if s.isClosed {
		return 0, net.ErrClosed
	} else if len(s.chunks) == 0 {
		return 0, s.err
	}
	count := copy(into, s.chunks[0])
	if s.chunks[0] = s.chunks[0][count:]; len(s.chunks[0]) == 0 {
		s.chunks[0], s.chunks = nil, s.chunks[1:]
	}
	return count, nil
}

func (s *stream) Write(bytes []byte) (int, error) {
	switch {
	case s.isClosed:
		return 0, net.ErrClosed
	case s.err != nil && s.err != io.EOF:
		return 0, syscall.EPIPE
	case len(bytes) > 0:
		send(frameData, s.id, "", bytes)
	}
	return len(bytes), nil
}

func (s *stream) Close() error {
	if s.isClosed {
		return net.ErrClosed
	}
	delete(streams, s.id)
	send(frameClose, s.id, "", nil)
	s.isClosed = true
	s.wake()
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
