package main

import (
	"fmt"
	"os"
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

// poll waits without blocking: for the clock, with a file, or for a timer.
func poll(args []string) {
	start, wait := time.Now(), must(time.ParseDuration(args[1]))
	for timer := time.After(wait); args[0] == "timer"; {
		select {
		case <-timer:
			args[0] = ""
		default:
		}
	}
	for time.Since(start) < wait {
		if args[0] == "file" {
			os.Stat("/ready")
		}
	}
	say(fmt.Sprint(time.Since(start).Round(100*time.Millisecond).Seconds(), "s"))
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
