// A leader sends its entries to one follower after the other. The bug: a write has no deadline, so one follower can stop all.
package main

import (
	"fmt"
	"io"
	"log"
	"net"
	"sync/atomic"
	"time"
)

const tick = 100 * time.Millisecond

func init() {
	programs["blocked-leader/leader"] = func() {
		// It counts ticks and not time, so that a pause of the leader itself does not count.
		var ticksSinceRound atomic.Int64
		go func() {
			for ; ; time.Sleep(tick) {
				ticksSinceRound.Add(1)
			}
		}()
		go func() {
			for followers := make([]net.Conn, 2); ; time.Sleep(tick) {
				for i := range followers {
					followers[i] = replicate(followers[i], fmt.Sprintf("follower-%d.follower:8080", i))
				}
				ticksSinceRound.Store(0)
			}
		}()
		serve(map[string]handler{"post": func(int) (int, bool) { return int(ticksSinceRound.Load()), true }})
	}
	programs["blocked-leader/follower"] = func() {
		acceptAll(":8080", func(conn net.Conn) { io.Copy(io.Discard, conn) })
	}
	programs["blocked-leader/client"] = func() {
		count("leader", func(_, ticks int) {
			if ticks > 50 {
				log.Fatalf("the leader has sent nothing for %v", time.Duration(ticks)*tick)
			}
		})
	}
}

// replicate sends an entry, and returns the connection for the next one.
func replicate(conn net.Conn, address string) net.Conn {
	var err error
	if conn == nil {
		if conn, err = net.DialTimeout("tcp", address, 3*tick); err != nil {
			return nil
		}
	}
	if !hasBug {
		conn.SetWriteDeadline(time.Now().Add(3 * tick))
	}
	if _, err = conn.Write(make([]byte, 200)); err != nil {
		conn.Close()
		return nil
	}
	return conn
}
