// A server adds one to each number that it gets over TCP. The bug: it takes each read for a whole line.
package main

import (
	"bufio"
	"fmt"
	"log"
	"net"
	"strconv"
	"strings"
	"time"
)

func init() {
	programs["read-as-message/adder"] = func() {
		acceptAll(":8080", func(conn net.Conn) {
			reader, buffer := bufio.NewReader(conn), make([]byte, 100)
			readLine := func() (string, error) {
				if !hasBug {
					return reader.ReadString('\n')
				}
				count, err := conn.Read(buffer)
				return string(buffer[:count]), err
			}
			for line, err := readLine(); err == nil; line, err = readLine() {
				number, _ := strconv.Atoi(strings.TrimSpace(line))
				fmt.Fprintln(conn, number+1)
			}
		})
	}
	programs["read-as-message/client"] = func() {
		for number := 1000; ; time.Sleep(time.Second) {
			conn, err := net.DialTimeout("tcp", "adder-0.adder:8080", time.Second)
			if err != nil {
				continue
			}
			for reader := bufio.NewReader(conn); ; time.Sleep(time.Second) {
				number++
				conn.SetDeadline(time.Now().Add(3 * time.Second))
				fmt.Fprintln(conn, number)
				answer, err := reader.ReadString('\n')
				if err != nil {
					break
				} else if answer != fmt.Sprintln(number+1) {
					log.Fatalf("%d + 1 is not %s", number, answer)
				}
			}
			conn.Close()
		}
	}
}

// acceptAll handles each connection of a port in a goroutine, and then closes it.
func acceptAll(address string, handle func(net.Conn)) {
	listener, err := net.Listen("tcp", address)
	must(err)
	for {
		conn, err := listener.Accept()
		must(err)
		go func() {
			defer conn.Close()
			handle(conn)
		}()
	}
}
