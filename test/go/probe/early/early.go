// Package early makes a request before main starts, as operators do to find out what their cluster has.
package early

import (
	"net/http"
	"os"
)

var Answer = get()

func get() string {
	response, err := http.Get(os.Getenv("EARLY_URL"))
	if err != nil {
		return err.Error()
	}
	return response.Status
}
