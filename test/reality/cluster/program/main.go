// The one program of the real cluster: its pause container, a task, a web server, and a client that measures until its
// input ends.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strconv"
	"strings"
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
	case "task":
		select {
		case <-time.After(duration("DURATION")):
		case <-terminated.Done():
			os.Exit(143)
		}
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

// serve listens on PORT after STARTUP. It answers after LATENCY on average, and after a call to NEXT_URL if there is one.
// ON_SIGTERM is finish, exit or ignore. Its log is the time of its start, which the API has only in whole seconds.
// Finishing takes SHUTDOWN, if that is set. With a DURATION, it exits by itself with EXIT_CODE.
func serve(terminated context.Context) {
	fmt.Println(time.Now().UnixMilli())
	if os.Getenv("DURATION") != "" {
		code, err := strconv.Atoi(os.Getenv("EXIT_CODE"))
		must(err)
		time.AfterFunc(duration("DURATION"), func() { os.Exit(code) })
	}
	latency := float64(duration("LATENCY"))
	next := resolve(os.Getenv("NEXT_URL"))
	client := newClient(os.Getenv("CLIENT") == "go", time.Second, "")
	port := os.Getenv("PORT")
	if port == "" {
		port = "8080"
	}
	server := &http.Server{Addr: ":" + port, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.UserAgent(), "kube-probe") {
			return
		}
		time.Sleep(time.Duration(rand.ExpFloat64() * latency))
		if next != "" && !succeeds(client, next) {
			w.WriteHeader(http.StatusBadGateway)
		}
	})}
	time.AfterFunc(duration("STARTUP"), func() { server.ListenAndServe() })
	<-terminated.Done()
	switch os.Getenv("ON_SIGTERM") {
	case "exit":
		os.Exit(143)
	case "ignore":
		time.Sleep(time.Hour)
	}
	must(server.Shutdown(context.Background()))
	if os.Getenv("SHUTDOWN") != "" {
		time.Sleep(duration("SHUTDOWN"))
	}
}

// resolve finds the Service of http://NAME/ in the kubelet's variables, since the cluster has no DNS.
func resolve(url string) string {
	if url == "" {
		return ""
	}
	name := strings.Trim(strings.TrimPrefix(url, "http:"), "/")
	return "http://" + os.Getenv(strings.ToUpper(name)+"_SERVICE_HOST") + "/"
}

func newClient(keepsConnections bool, timeout time.Duration, source string) *http.Client {
	dialer := &net.Dialer{Timeout: 30 * time.Second, LocalAddr: &net.TCPAddr{IP: net.ParseIP(source)}}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	if !keepsConnections {
		dialer.Timeout = timeout
		transport.DisableKeepAlives = true
	}
	transport.DialContext = dialer.DialContext
	return &http.Client{Transport: transport, Timeout: timeout}
}

type flow struct {
	URL, Source              string
	RatePerSecond, TimeoutMs float64
	KeepsConnections         bool
}

// send makes requests at equal intervals, whatever becomes of earlier ones, and returns how many failed.
func (f flow) send(running context.Context) int64 {
	client := newClient(f.KeepsConnections, time.Duration(f.TimeoutMs*float64(time.Millisecond)), f.Source)
	interval := time.Duration(float64(time.Second) / f.RatePerSecond)
	var failed atomic.Int64
	var requests sync.WaitGroup
	for next := time.Now(); running.Err() == nil; next = next.Add(interval) {
		time.Sleep(time.Until(next))
		requests.Go(func() {
			if !succeeds(client, f.URL) {
				failed.Add(1)
			}
		})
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
