// A program that tries what a process can do. Its first argument says what.
package main

import (
	"fmt"
	"os"
	"strings"
	"time"

	"example.com/probe/early"
)

var commands = map[string]func(args []string){
	"files": files, "watch-file": watchFile, "clock": clock, "order": order,
	"shuffle": shuffle, "tree": tree, "save": save, "overtake": overtake, "lock": lock,
	"relock": relock, "almost-save": almostSave, "replace": replace, "pace": pace, "cram": cram,
	"sparse": sparse, "bus": bus, "notify": notify, "gap": gap, "stall": stall, "dial": dial, "outgrow": outgrow,
	"settings": settings, "litter": litter, "sockets": sockets, "descriptors": descriptors, "gossip": gossip,
	"serve": serve, "get": get, "mirror": mirror, "talk": talk,
	"spin": spin, "churn": churn, "poll": poll, "recurse": recurse, "leak": leak, "panic": crash, "run": run,
	"early": func([]string) { say(early.Answer) },
	"idle":  func([]string) { time.Sleep(1000 * time.Hour) },
}

func main() { commands[os.Args[1]](os.Args[2:]) }

// say prints a line, with "ok" in place of a nil error.
func say(all ...any) { fmt.Print(strings.ReplaceAll(fmt.Sprintln(all...), "<nil>", "ok")) }

func clock([]string) {
	start := time.Now()
	time.Sleep(15 * time.Minute)
	zone, err := time.LoadLocation("Asia/Kolkata")
	say(time.Since(start).Round(time.Second), start.In(zone).Format("MST"), err)
}

func order([]string) {
	keys, goroutines, done := "", "", make(chan bool)
	for key := range map[string]bool{"a": true, "b": true, "c": true, "d": true, "e": true} {
		keys += key
	}
	for _, name := range "abcdef" {
		go func() {
			goroutines += string(name)
			done <- true
		}()
	}
	for range 6 {
		<-done
	}
	say(keys, goroutines)
}
