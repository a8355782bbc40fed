// Ways to panic after a server or the disk has failed.
package main

import (
	"fmt"
	"net"
	"os"
	"time"
)

func init() {
	commands["giveUp"] = func(args []string) {
		time.Sleep(3 * time.Second)
		connection, refusal := net.Dial("tcp", "127.0.0.1:5432")
		failure := os.WriteFile("log", []byte("entry"), 0o600)
		switch args[0] {
		case "server":
			panic(fmt.Errorf("cannot start: %w", refusal))
		case "nil":
			fmt.Println(refusal, failure)
			connection.Close()
		case "disk":
			panic(failure)
		}
		panic("charged twice")
	}
}
