// The programs in Go, in one binary. The argument chooses one, and BUG=yes gives it its bug.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"sync"
	"time"
)

var hasBug = os.Getenv("BUG") == "yes"

// The programs by `BUG/WORKLOAD`.
var programs = map[string]func(){}

func main() { programs[os.Args[1]]() }

// A handler gets the number in the path, and returns one. It fails with false.
type handler func(number int) (int, bool)

// lock is held by each handler.
var lock sync.Mutex

func serve(handlers map[string]handler) {
	log.Fatal(http.ListenAndServe(":8080", func() http.Handler {
		mux := http.NewServeMux()
		for verb, handle := range handlers {
			mux.HandleFunc("/"+verb+"/{number}", func(w http.ResponseWriter, r *http.Request) {
				lock.Lock()
				defer lock.Unlock()
				number, _ := strconv.Atoi(r.PathValue("number"))
				answer, ok := handle(number)
				if !ok {
					w.WriteHeader(http.StatusServiceUnavailable)
				}
				fmt.Fprint(w, answer)
			})
		}
		return mux
	}()))
}

func call(server, verb string, number int, timeout time.Duration) (int, bool) {
	client := http.Client{Timeout: timeout}
	response, err := client.Post(fmt.Sprintf("http://%s-0.%[1]s:8080/%s/%d", server, verb, number), "", nil)
	if err != nil {
		return 0, false
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	answer, err := strconv.Atoi(string(body))
	return answer, err == nil && response.StatusCode == http.StatusOK
}

// count posts 1, 2, 3 and so on, each until it succeeds, and checks each answer.
func count(server string, check func(number, answer int)) {
	for number := 1; ; time.Sleep(time.Second) {
		if answer, ok := call(server, "post", number, 3*time.Second); ok {
			check(number, answer)
			number++
		}
	}
}

func load(name string, value any) {
	if text, err := os.ReadFile("/data/" + name); err == nil {
		must(json.Unmarshal(text, value))
	}
}

// save replaces a file atomically and durably.
func save(name string, value any) {
	file, err := os.Create("/data/new")
	must(err)
	must(json.NewEncoder(file).Encode(value))
	must(file.Sync())
	must(file.Close())
	must(os.Rename("/data/new", "/data/"+name))
	folder, err := os.Open("/data")
	must(err)
	must(folder.Sync())
	must(folder.Close())
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
