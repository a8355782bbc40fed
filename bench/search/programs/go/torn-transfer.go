// A bank moves money between two accounts. The bug: each account has a file of its own.
package main

import (
	"log"
	"time"
)

func init() {
	programs["torn-transfer/bank"] = func() {
		var accounts [2]int
		load("accounts", &accounts)
		load("from", &accounts[0])
		load("to", &accounts[1])
		serve(map[string]handler{"post": func(int) (int, bool) {
			accounts[0]--
			if hasBug {
				save("from", accounts[0])
			}
			time.Sleep(2 * time.Millisecond)
			accounts[1]++
			if hasBug {
				save("to", accounts[1])
			} else {
				save("accounts", accounts)
			}
			return accounts[0] + accounts[1], true
		}})
	}
	programs["torn-transfer/client"] = func() {
		count("bank", func(_, sum int) {
			if sum != 0 {
				log.Fatalf("the accounts add up to %d", sum)
			}
		})
	}
}
