package main

import (
	"context"
	"net"
	"os"
	"runtime"
	"sync"
	"time"
)

// gap prints how many additions are lost when each lets go of its lock halfway. They begin in different steps.
func gap(args []string) {
	var mutex sync.RWMutex
	var all sync.WaitGroup
	count := 0
	reads := map[string]func() int{
		"Unlock":  func() int { mutex.Lock(); defer mutex.Unlock(); return count },
		"RUnlock": func() int { mutex.RLock(); defer mutex.RUnlock(); return count },
		"call":    func() int { defer os.Getpid(); return count },
		"none":    func() int { return count },
	}
	for range 1000 {
		all.Go(func() { count = reads[args[0]]() + 1 })
		time.Sleep(time.Millisecond)
	}
	all.Wait()
	say(1000 - count)
}

// stall prints the longest unlock of each 5 s, in ms.
func stall([]string) {
	var mutex sync.Mutex
	for range 3 {
		longest := time.Duration(0)
		for start := time.Now(); time.Since(start) < 5*time.Second; time.Sleep(time.Millisecond) {
			mutex.Lock()
			before := time.Now()
			mutex.Unlock()
			longest = max(longest, time.Since(before))
		}
		say(longest.Milliseconds())
	}
}

// dial unlocks within Troupe's network, and in a Pool, where it is pinned. It prints how many dials have timed out.
func dial(args []string) {
	failed := 0
	for range 300 {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		if conn, err := new(net.Dialer).DialContext(lockedContext{ctx, new(sync.Mutex)}, "tcp", args[0]); err == nil {
			conn.Close()
		}
		if ctx.Err() != nil {
			failed++
		}
		cancel()
		new(sync.Pool).Put(runtime.GOOS)
	}
	say(failed)
}

type lockedContext struct {
	context.Context
	mutex *sync.Mutex
}

func (c lockedContext) Err() error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.Context.Err()
}
