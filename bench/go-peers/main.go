// Three replicas that send each other small binary messages all the time, as the members of a Raft group do.
package main

import (
	"fmt"
	"log"
	"math/rand"
	"net"
	"net/rpc"
	"os"
	"time"
)

type Heartbeat struct {
	From  string
	Index uint64
	Sent  time.Time
}

type Peer struct{}

func (Peer) Append(heartbeat Heartbeat, next *uint64) error {
	*next = heartbeat.Index + 1
	return nil
}

func follow(name, address string) {
	for ; ; time.Sleep(time.Second) {
		client, err := rpc.Dial("tcp", address)
		for index := uint64(0); err == nil; time.Sleep(time.Duration(50+rand.Intn(50)) * time.Millisecond) {
			err = client.Call("Peer.Append", Heartbeat{name, index, time.Now()}, &index)
		}
	}
}

func main() {
	name, _ := os.Hostname()
	for i := range 3 {
		if other := fmt.Sprint("peer-", i); other != name {
			go follow(name, other+".peer:7000")
		}
	}
	listener, err := net.Listen("tcp", ":7000")
	if err != nil {
		log.Fatal(err)
	}
	rpc.Register(Peer{})
	rpc.Accept(listener)
}
