package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"
)

// serve counts requests on port 80, and with a certificate in /tls on 443. After SIGTERM it finishes those that are open.
func serve([]string) {
	count := 0
	http.HandleFunc("/count", func(w http.ResponseWriter, r *http.Request) {
		count++
		fmt.Fprint(w, count, " ", r.Proto, " ", r.TLS != nil)
	})
	http.HandleFunc("/healthz", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("/slow", func(w http.ResponseWriter, _ *http.Request) {
		time.Sleep(8 * time.Second)
		fmt.Fprint(w, "late")
	})
	http.HandleFunc("/validate", func(w http.ResponseWriter, r *http.Request) {
		var review struct{ Request struct{ UID string } }
		json.NewDecoder(r.Body).Decode(&review)
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","response":{"uid":%q,"status":{"message":"no"}}}`, review.Request.UID)
	})
	server := &http.Server{Addr: ":80"}
	go server.ListenAndServe()
	go http.ListenAndServeTLS(":443", "/tls/tls.crt", "/tls/tls.key", nil)
	stopped, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	<-stopped.Done()
	say("stopped", server.Shutdown(context.Background()))
}

// get fetches URLs, and trusts the authority in $AUTHORITY.
func get(urls []string) {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(os.Getenv("AUTHORITY")))
	http.DefaultTransport.(*http.Transport).TLSClientConfig = &tls.Config{RootCAs: roots}
	for _, url := range urls {
		if response, err := (&http.Client{Timeout: 20 * time.Second}).Get(url); err != nil {
			say(err)
		} else {
			text, _ := io.ReadAll(response.Body)
			say(response.StatusCode, string(text))
		}
	}
}

func mirror([]string) {
	listener, _ := net.Listen("tcp", ":80")
	_, err := net.Listen("tcp", ":80")
	say(err)
	for {
		conn, _ := listener.Accept()
		go func() {
			io.Copy(conn, conn)
			conn.Close()
		}()
	}
}

func talk(args []string) {
	conn, err := net.Dial("tcp", args[0])
	if err != nil {
		panic(err)
	}
	conn.SetReadDeadline(time.Now().Add(time.Second))
	_, err = conn.Read(make([]byte, 1))
	conn.SetReadDeadline(time.Time{})
	conn.Write([]byte{0, 0xff, 0xc3})
	conn.Write([]byte{0xa9})
	conn.(interface{ CloseWrite() error }).CloseWrite()
	bytes, _ := io.ReadAll(conn)
	say(os.IsTimeout(err), bytes)
}

// notify writes to a connection each second, and never reads.
func notify(args []string) {
	conn, err := net.Dial("tcp", args[0])
	for ; err == nil; time.Sleep(time.Second) {
		_, err = conn.Write([]byte{1})
	}
	say(errors.Is(err, syscall.EPIPE))
}
