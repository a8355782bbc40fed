// A database invalidates a cache after each write. The bug: it confirms the write even if that fails.
package main

import (
	"log"
	"time"
)

func init() {
	programs["stale-cache/database"] = func() {
		value := 0
		load("value", &value)
		serve(map[string]handler{
			"get": func(int) (int, bool) { return value, true },
			"post": func(number int) (int, bool) {
				value = max(value, number)
				save("value", value)
				_, ok := call("cache", "invalidate", 0, time.Second)
				return 0, ok || hasBug
			},
		})
	}
	programs["stale-cache/cache"] = func() {
		value, isValid := 0, false
		serve(map[string]handler{
			"get": func(int) (int, bool) {
				if !isValid {
					value, isValid = call("database", "get", 0, 500*time.Millisecond)
				}
				return value, isValid
			},
			"invalidate": func(int) (int, bool) {
				isValid = false
				return 0, true
			},
		})
	}
	programs["stale-cache/client"] = func() {
		count("database", func(number, _ int) {
			if value, ok := call("cache", "get", 0, time.Second); ok && value < number {
				log.Fatalf("read %d after writing %d", value, number)
			}
		})
	}
}
