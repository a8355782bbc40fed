// The one program of the real cluster: its pause container, a web server, and a client that measures until its input ends.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

func main() {
	terminated, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	switch os.Args[1] {
	case "pause":
		<-terminated.Done()
	case "web":
		serve(terminated)
	case "client":
		var f flow
		must(json.Unmarshal([]byte(os.Args[2]), &f))
		running, stop := context.WithCancel(terminated)
		go func() {
			io.Copy(io.Discard, os.Stdin)
			stop()
		}()
		fmt.Println(f.send(running))
	}
}

// serve listens after STARTUP, answers after LATENCY, and finishes its requests when it is terminated.
// Its log is the time of its start, which the API has only in whole seconds.
func serve(terminated context.Context) {
	fmt.Println(time.Now().UnixMilli())
	latency := duration("LATENCY")
	server := &http.Server{Addr: ":8080", Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		time.Sleep(latency)
	})}
	time.AfterFunc(duration("STARTUP"), func() { server.ListenAndServe() })
	<-terminated.Done()
	must(server.Shutdown(context.Background()))
}

type flow struct {
	URL                      string
	RatePerSecond, TimeoutMs float64
	KeepsConnections         bool
}

// send makes requests at equal intervals, whatever becomes of earlier ones, and returns how many failed.
func (f flow) send(running context.Context) int64 {
	timeout := time.Duration(f.TimeoutMs * float64(time.Millisecond))
	transport := http.DefaultTransport.(*http.Transport).Clone()
	if !f.KeepsConnections {
		transport = &http.Transport{DisableKeepAlives: true, DialContext: (&net.Dialer{Timeout: timeout}).DialContext}
	}
	client := &http.Client{Transport: transport, Timeout: timeout}
	interval := time.Duration(float64(time.Second) / f.RatePerSecond)
	var failed atomic.Int64
	var requests sync.WaitGroup
	for next := time.Now(); running.Err() == nil; next = next.Add(interval) {
		time.Sleep(time.Until(next))
		requests.Add(1)
		go func() {
			defer requests.Done()
			if !succeeds(client, f.URL) {
				failed.Add(1)
			}
		}()
	}
	requests.Wait()
	return failed.Load()
}

func succeeds(client *http.Client, url string) bool {
	response, err := client.Get(url)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	_, err = io.Copy(io.Discard, response.Body)
	return err == nil && response.StatusCode == http.StatusOK
}

func duration(variable string) time.Duration {
	value, err := time.ParseDuration(os.Getenv(variable))
	must(err)
	return value
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
