// A service hands out rising IDs. The bug: it takes them from the wall clock alone.
package main

import (
	"log"
	"time"
)

func init() {
	programs["clock-ids/ids"] = func() {
		last := 0
		load("last", &last)
		serve(map[string]handler{"post": func(int) (int, bool) {
			now := int(time.Now().UnixMilli())
			if hasBug {
				return now, true
			}
			last = max(last+1, now)
			save("last", last)
			return last, true
		}})
	}
	programs["clock-ids/client"] = func() {
		last := 0
		count("ids", func(_, id int) {
			if id <= last {
				log.Fatalf("got the ID %d after %d", id, last)
			}
			last = id
		})
	}
}
