// Counts its starts in a file, and asserts wrongly that there is only one.
package main

import (
	"log"
	"net/http"
	"os"

	sdk "github.com/antithesishq/antithesis-sdk-go/assert"
)

const hasStarted = "it has started"

func main() {
	marks, _ := os.ReadFile("/data/starts")
	marks = append(marks, '.')
	os.WriteFile("/data/starts", marks, 0o644)
	starts := len(marks)

	sdk.Reachable(
		hasStarted,
		nil,
	)
	sdk.Sometimes(starts > 1, "it restarts", nil)
	sdk.SometimesGreaterThan(starts, 1000, "it restarts all the time", nil)
	sdk.AlwaysLessThan(starts, 2, "it starts once", map[string]any{"file": "/data/starts"})
	if starts == 0 {
		sdk.Reachable("it has never started", nil)
		sdk.Unreachable("the count is wrong", nil)
	}
	log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})))
}
