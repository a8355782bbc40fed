package main

import (
	"fmt"
	"os/exec"
	"time"
)

var kept [][]byte

func spin([]string) {
	for i := 1; i != 0; i += 2 {
	}
}

func churn([]string) {
	for i := 0; ; i++ {
		kept = [][]byte{[]byte(fmt.Sprint(i))}
	}
}

func poll([]string) {
	for start := time.Now(); time.Since(start) < time.Hour; {
	}
}

func recurse([]string) { say(ping(0)) }

//go:noinline
func ping(depth int) int { return pong(depth+1) + 1 }

//go:noinline
func pong(depth int) int { return ping(depth+1) + 1 }

func leak([]string) {
	for {
		kept = append(kept, make([]byte, 1<<20))
	}
}

func crash(args []string) { say(args[7]) }

func run([]string) { say(exec.Command("git", "pull").Run()) }
