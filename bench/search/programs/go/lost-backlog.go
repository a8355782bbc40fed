// A primary sends each record to its backup, and later those that failed. The bug: that backlog is only in memory.
package main

import (
	"log"
	"time"
)

func init() {
	programs["lost-backlog/primary"] = func() {
		var backlog []int
		load("backlog", &backlog)
		serve(map[string]handler{"post": func(number int) (int, bool) {
			backlog = append(backlog, number)
			for len(backlog) > 0 {
				if _, ok := call("backup", "add", backlog[0], 300*time.Millisecond); !ok {
					break
				}
				backlog = backlog[1:]
			}
			if !hasBug {
				save("backlog", backlog)
			}
			return len(backlog), true
		}})
	}
	programs["lost-backlog/backup"] = func() {
		// The records up to this number are complete.
		complete := 0
		load("complete", &complete)
		serve(map[string]handler{
			"get": func(int) (int, bool) { return complete, true },
			"add": func(number int) (int, bool) {
				if number == complete+1 {
					complete++
				}
				save("complete", complete)
				return 0, true
			},
		})
	}
	programs["lost-backlog/client"] = func() {
		count("primary", func(number, backlog int) {
			if backlog > 0 || number%3 != 0 {
				return
			}
			if complete, ok := call("backup", "get", 0, time.Second); ok && complete < number {
				log.Fatalf("the backup lacks record %d, and the primary has no backlog", complete+1)
			}
		})
	}
}
