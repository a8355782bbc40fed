// Plays one end of a script of socket calls, and prints the result of each: socket-script SIDE HOST START STEP...
//
// START is in ms since the epoch, and a step is MS:SIDE:CALL. With the side "linux", it plays the whole script: see linux.go.
package main

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// patience is how long a call may block.
const patience = 120 * time.Millisecond

const tcpUserTimeout = 18

func main() {
	side, address := os.Args[1], os.Args[2]+":7000"
	if side == "linux" {
		conduct(os.Args[2:])
		return
	}
	e := &end{address: address, conn: connect(side, address)}
	// Go's own keep-alives count from the connection's start, which is not the same in both worlds.
	e.conn.SetKeepAlive(false)
	play(os.Args[3], os.Args[4:], func(at, who, call string) {
		if who == side {
			fmt.Printf("%s:%s:%s %s\n", at, who, call, e.call(call))
		}
	})
	time.Sleep(time.Hour)
}

// play hands over each step when its time has come.
func play(start string, steps []string, do func(at, who, call string)) {
	startMs, _ := strconv.Atoi(start)
	for _, step := range steps {
		parts := strings.Split(step, ":")
		ms, _ := strconv.Atoi(parts[0])
		time.Sleep(time.Until(time.UnixMilli(int64(startMs + ms))))
		do(parts[0], parts[1], parts[2])
	}
}

var listener net.Listener

func connect(side, address string) *net.TCPConn {
	if side == "server" {
		listener, _ = net.Listen("tcp4", ":7000")
		conn, _ := listener.Accept()
		return conn.(*net.TCPConn)
	}
	for ; ; time.Sleep(50 * time.Millisecond) {
		if conn, err := net.Dial("tcp", address); err == nil {
			return conn.(*net.TCPConn)
		}
	}
}

// An end writes bytes that count up, and checks those that it reads.
type end struct {
	address       string
	conn          *net.TCPConn
	written, read int
}

func (e *end) call(name string) string {
	switch name {
	case "write":
		return describe(e.write(100))
	case "flood":
		for e.written < 64<<20 {
			if err := e.write(1 << 15); err != nil {
				return describe(err)
			}
		}
		return "never blocks"
	case "read":
		return e.readOnce(250)
	case "drain":
		for {
			if result := e.readOnce(1 << 16); !strings.HasSuffix(result, "bytes") {
				return result
			}
		}
	case "closeWrite":
		e.conn.CloseWrite()
	case "noLinger":
		return describe(e.conn.SetLinger(0))
	case "abort":
		e.conn.SetLinger(0)
		return describe(e.conn.Close())
	case "close":
		return describe(e.conn.Close())
	case "keepAlive":
		return describe(e.conn.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Idle: time.Second, Interval: time.Second, Count: 1}))
	case "usualKeepAlive":
		return describe(e.conn.SetKeepAlive(true))
	case "userTimeout":
		raw, _ := e.conn.SyscallConn()
		return describe(raw.Control(func(fd uintptr) { syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpUserTimeout, 1500) }))
	case "dial":
		conn, err := net.DialTimeout("tcp", e.address, patience)
		if err == nil {
			conn.Close()
		}
		return describe(err)
	}
	return "ok"
}

func (e *end) write(size int) error {
	bytes := make([]byte, size)
	for i := range bytes {
		bytes[i] = byte((e.written + i) % 251)
	}
	e.conn.SetWriteDeadline(time.Now().Add(patience))
	count, err := e.conn.Write(bytes)
	e.written += count
	return err
}

func (e *end) readOnce(size int) string {
	bytes := make([]byte, size)
	e.conn.SetReadDeadline(time.Now().Add(patience))
	count, err := e.conn.Read(bytes)
	if err != nil {
		return describe(err)
	}
	for _, one := range bytes[:count] {
		if one != byte(e.read%251) {
			return "wrong data"
		}
		e.read++
	}
	return fmt.Sprint(count, " bytes")
}

func describe(err error) string {
	var errno syscall.Errno
	switch {
	case err == nil:
		return "ok"
	case err == io.EOF:
		return "EOF"
	case errors.As(err, &errno):
		return errno.Error()
	case os.IsTimeout(err):
		return "blocks"
	case errors.Is(err, net.ErrClosed):
		return "closed"
	}
	return err.Error()
}
