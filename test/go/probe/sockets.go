package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"regexp"
	"strings"
	"syscall"
	"time"
)

var clientPort = regexp.MustCompile(`:[3-6]\d{4}\b`)

// tell prints a line without the ports that the kernel picks.
func tell(all ...any) {
	say(clientPort.ReplaceAllString(strings.TrimSpace(fmt.Sprintln(all...)), ":PORT"))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func second[T any](_ T, err error) error { return err }

func soon() time.Time { return time.Now().Add(50 * time.Millisecond) }

// sockets prints the same on Linux. It uses loopback only.
func sockets([]string) {
	tcpSockets()
	udpSockets()
	rawReads()
	copiedSockets()
	localChannels()
}

// copiedSockets uses sockets through their descriptors.
func copiedSockets() {
	first := must(net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	listener := must(net.FileListener(must(first.File())))
	first.Close()
	client := must(net.Dial("tcp", listener.Addr().String())).(*net.TCPConn)
	must(client.SyscallConn()).Write(func(fd uintptr) bool {
		tell(syscall.Write(int(fd), []byte("raw ")))
		tell(syscall.GetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE))
		return true
	})
	tell((&net.Buffers{[]byte("and "), []byte("gathered")}).WriteTo(client))
	client.Close()
	tell(string(must(io.ReadAll(must(listener.Accept())))))
}

// localChannels sends more than their buffers hold through a pipe and a Unix socket.
func localChannels() {
	pass := func(from io.Reader, to io.WriteCloser) {
		go func() {
			to.Write(make([]byte, 1<<20))
			to.Close()
		}()
		tell(io.Copy(io.Discard, struct{ io.Reader }{from}))
	}
	reader, writer, _ := os.Pipe()
	reader.SetReadDeadline(soon())
	tell(second(reader.Read(make([]byte, 1))), reader.SetReadDeadline(time.Time{}))
	pass(reader, writer)

	folder := must(os.MkdirTemp("", ""))
	defer os.RemoveAll(folder)
	listener := must(net.Listen("unix", folder+"/socket"))
	client := must(net.Dial("unix", folder+"/socket"))
	pass(must(listener.Accept()), client)
	tell(must(os.Stat(folder+"/socket")).Mode().Type(), listener.Close(), len(must(os.ReadDir(folder))))
}

// rawReads reads from the descriptor of a connection, as gRPC does.
func rawReads() {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	client := must(net.Dial("tcp", listener.Addr().String())).(*net.TCPConn)
	server := must(listener.Accept())
	raw := must(client.SyscallConn())
	read := func(waits bool) {
		buffer := make([]byte, 3)
		tell(raw.Read(func(fd uintptr) bool {
			n, err := syscall.Read(int(fd), buffer)
			if waits && err == syscall.EAGAIN {
				return false
			}
			tell("raw", n, string(buffer[:max(n, 0)]), err)
			return true
		}))
	}
	read(false)
	client.SetReadDeadline(soon())
	read(true)
	client.SetReadDeadline(time.Time{})
	time.AfterFunc(10*time.Millisecond, func() {
		server.Write([]byte("hello"))
		server.Close()
	})
	for range 3 {
		read(true)
	}
	client.Close()
	read(true)
}

func tcpSockets() {
	config := net.ListenConfig{Control: func(network, address string, raw syscall.RawConn) error {
		return raw.Control(func(fd uintptr) {
			tell(network, address, syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1))
		})
	}}
	listener := must(config.Listen(context.Background(), "tcp", "127.0.0.1:0")).(*net.TCPListener)
	address := listener.Addr().(*net.TCPAddr)
	tell(second(net.ListenTCP("tcp", address)), second(net.Listen("tcp", "192.0.2.1:80")))
	listener.SetDeadline(soon())
	_, err := listener.AcceptTCP()
	tell(err, err.(*net.OpError).Timeout(), listener.SetDeadline(time.Time{}))

	client := must(net.DialTCP("tcp4", nil, address))
	server := must(listener.Accept()).(*net.TCPConn)
	tell(server.RemoteAddr().(*net.TCPAddr).Port == client.LocalAddr().(*net.TCPAddr).Port, server.LocalAddr())
	tell(client.SetKeepAlive(true), client.SetKeepAlivePeriod(time.Minute), client.SetNoDelay(false), client.SetLinger(5),
		client.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Count: 3}), client.SetReadBuffer(1<<16), client.SetWriteBuffer(1<<16))
	tell(client.Read(nil))
	tell(client.ReadFrom(strings.NewReader("hello")))
	tell(client.CloseWrite(), second(client.Write([]byte("more"))))
	tell(string(must(io.ReadAll(server))))
	client.SetReadDeadline(soon())
	tell(client.Read(make([]byte, 1)))
	client.SetReadDeadline(time.Time{})
	tell(client.CloseRead(), second(client.Read(make([]byte, 1))))
	tell(client.Close(), client.Close(), client.SetNoDelay(true), client.SetDeadline(soon()), client.CloseWrite())

	guard := net.Dialer{Control: func(network, _ string, _ syscall.RawConn) error { return errors.New("no " + network) }}
	tell(second(guard.Dial("tcp", address.String())))
	closed := make(chan error)
	time.AfterFunc(10*time.Millisecond, func() { closed <- listener.Close() })
	_, err = listener.Accept()
	<-closed
	tell(err, errors.Is(err, net.ErrClosed))
	_, err = net.Dial("tcp", address.String())
	tell(err, errors.Is(err, syscall.ECONNREFUSED))
}

func udpSockets() {
	server := must(net.ListenPacket("udp", "127.0.0.1:0")).(*net.UDPConn)
	address, buffer := server.LocalAddr().(*net.UDPAddr), make([]byte, 4)
	tell(second(net.ListenUDP("udp", address)), server.RemoteAddr() == nil, second(server.Write(buffer)))
	client := must(net.Dial("udp", address.String())).(*net.UDPConn)
	client.Write([]byte("too long"))
	client.WriteMsgUDP([]byte("second"), nil, nil)
	n, from, err := server.ReadFromUDP(buffer)
	tell(string(buffer[:n]), from.String() == client.LocalAddr().String(), err)
	n, _, flags, _, err := server.ReadMsgUDP(buffer, nil)
	tell(string(buffer[:n]), flags == syscall.MSG_TRUNC, err)
	tell(server.WriteToUDP([]byte{0xff, 0}, from))
	tell(buffer[:must(client.Read(buffer))])
	tell(second(client.WriteTo(buffer, address)), second(client.Write(make([]byte, 70_000))))
	server.SetDeadline(soon())
	tell(server.ReadFromUDPAddrPort(buffer))

	server.Close()
	client.Write(buffer)
	tell(client.Read(buffer))
	server = must(net.ListenUDP("udp4", address))
	tell(client.Write([]byte("back")))
	n, sender, err := server.ReadFrom(buffer)
	tell(string(buffer[:n]), sender.(*net.UDPAddr), err)
}

// descriptors tries what is not simulated.
func descriptors([]string) {
	tell(second(net.Listen("tcp6", ":81")), second(net.Dial("unix", "/none.sock")) != nil, second(net.ListenIP("ip4:1", nil)) != nil)
	tell(second(net.ListenMulticastUDP("udp4", nil, &net.UDPAddr{IP: net.IPv4(224, 0, 0, 251), Port: 5353})) != nil)
	own := must(must(net.InterfaceByName("eth0")).Addrs())[0].(*net.IPNet).IP.String()
	tell(own == os.Getenv("IP"), must(net.Dial("udp", "10.96.0.10:53")).LocalAddr().(*net.UDPAddr).IP.String() == own)
}

// gossip answers "ping" on UDP port 7946, and sends one every five seconds to each of its arguments.
func gossip(peers []string) {
	conn := must(net.ListenUDP("udp", &net.UDPAddr{Port: 7946}))
	go func() {
		for range time.Tick(5 * time.Second) {
			for _, peer := range peers {
				conn.WriteToUDPAddrPort([]byte("ping"), netip.MustParseAddrPort(peer+":7946"))
			}
		}
	}()
	for buffer := make([]byte, 4); ; {
		_, from, _ := conn.ReadFromUDP(buffer)
		say(string(buffer), from)
		if string(buffer) == "ping" {
			conn.WriteToUDP([]byte("pong"), from)
		}
	}
}
