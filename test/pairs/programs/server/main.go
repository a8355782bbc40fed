// A web server on a port that its pod does not declare.
package main

import "net/http"

func main() {
	http.ListenAndServe(":7000", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
}
