// Package early makes a request before main starts, as operators do to find out what their cluster has.
package early

import (
	"net/http"
	"os"
)

var Answer = get()

func get() string {
	// Other commands configure the default transport, which must not have been used by then.
	response, err := (&http.Client{Transport: &http.Transport{}}).Get(os.Getenv("EARLY_URL"))
	if err != nil {
		return err.Error()
	}
	return response.Status
}
