// A TCP connection through the pod's network. The container is its kernel: it has the send buffer, and counts what is unread.

package troupe

import (
	"io"
	"net"
	"strconv"
	"syscall"
)

// hostReserve takes room in the send buffer for the next data frame. If it returns 0, a frame says when there is some.
//
//go:wasmimport troupe reserve
func hostReserve(id, bytes uint32) uint32

// hostConsume says that the program has taken bytes out of the receive buffer. With 0 it has accepted the connection.
//
//go:wasmimport troupe consume
func hostConsume(id, bytes uint32)

type connection struct{ *stream }

// takeError returns why the connection has ended. Linux reports an error to one call, and the others get `later`.
func (c *connection) takeError(call string, later error) error {
	err := c.err
	if c.err = io.EOF; err == nil || err == io.EOF {
		err = later
	}
	return c.failure(call, err)
}

// Read returns all that has arrived, however it was written.
func (c *connection) Read(into []byte) (int, error) {
	if err := c.await(c.IsReadable); err != nil {
		return 0, err
	}
	count := 0
	for count < len(into) && len(c.chunks) > 0 {
		count += c.takeChunk(into[count:])
	}
	if count > 0 {
		hostConsume(c.id, uint32(count))
		return count, nil
	} else if c.err == nil {
		return 0, io.EOF
	}
	return 0, c.takeError("read", io.EOF)
}

// Write blocks while the send buffer is full.
func (c *connection) Write(bytes []byte) (count int, err error) {
	if err := c.awaitUntil(&c.writeDeadline, func() bool { return !c.isWriting }); err != nil {
		return 0, err
	}
	c.isWriting = true
	hasWaited := false
	for err == nil {
		if c.isBroken {
			err = c.takeError("write", syscall.EPIPE)
		} else if c.hasEnded {
			err = c.failure("write", syscall.EPIPE)
		} else if count == len(bytes) {
			break
		} else if room := int(hostReserve(c.id, uint32(len(bytes)-count))); room > 0 {
			send(frameData, c.id, "", bytes[count:count+room])
			if count += room; count == len(bytes) {
				break
			}
		} else {
			c.isWritable, hasWaited = false, true
			err = c.awaitUntil(&c.writeDeadline, func() bool { return c.isWritable || c.isBroken || c.hasEnded })
		}
	}
	if c.isWriting = false; hasWaited {
		c.wake()
	}
	return count, err
}

func (c *connection) SetOption(name string, value int) {
	send(frameOption, c.id, name+" "+strconv.Itoa(value), nil)
}

// accepted returns the connection for a stream that waits at a listener. That of a simulated client is within the process.
func accepted(s *stream) net.TroupeSocket {
	if s.peer != nil {
		return s
	}
	hostConsume(s.id, 0)
	return &connection{s}
}
