// Package adapter makes a program of a user's package with a function Open. It serves the calls of the simulated
// clients: see protocol/client-history.ts.
package adapter

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"os/signal"
	"reflect"
	"strings"
	"sync"
	"syscall"
	"time"
)

type call struct {
	Client, TimeoutMs       int
	Server, Key, Value, Old string
}

// A method makes one kind of call on a connection, and returns its values.
type method func(ctx context.Context, connection any, c call) ([]string, error)

var methods = map[string]method{}

// Main serves the calls. Each client opens its own connection to its server. With an argument, such as a folder, the
// store is in this process: it is opened once, and all clients share it.
func Main[Connection any](open func(context.Context, string) (Connection, error)) {
	log.SetFlags(0)
	findMethods(reflect.TypeFor[Connection]())
	pool := &connections{idle: map[int]connection{}}
	pool.open = func(ctx context.Context, server string) (any, error) { return open(ctx, server) }
	use := pool.use
	if len(os.Args) > 1 {
		store, err := open(context.Background(), os.Args[1])
		if err != nil {
			log.Fatalf("cannot open %s: %v", os.Args[1], err)
		}
		var inUse sync.RWMutex
		go closeAtSignal(store, &inUse)
		use = func(ctx context.Context, do method, c call) ([]string, error) {
			inUse.RLock()
			defer inUse.RUnlock()
			return do(ctx, store, c)
		}
	}
	// The patterns have no methods: in a module for Go 1.21 or earlier, such a pattern matches nothing.
	mux := http.NewServeMux()
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		for name := range methods {
			fmt.Fprintln(w, name)
		}
	})
	for name, do := range methods {
		mux.HandleFunc("/"+name, func(w http.ResponseWriter, r *http.Request) {
			var c call
			json.NewDecoder(r.Body).Decode(&c)
			ctx, cancel := context.WithTimeout(context.Background(), time.Duration(c.TimeoutMs)*time.Millisecond)
			defer cancel()
			var values []string
			// net/http would recover from a panic in its own goroutine, with the store's locks held.
			failure := make(chan error)
			go func() {
				var err error
				values, err = use(ctx, do, c)
				failure <- err
			}()
			if err := <-failure; err != nil {
				http.Error(w, err.Error(), http.StatusBadGateway)
			} else if len(values) > 0 {
				io.WriteString(w, strings.Join(values, "\n")+"\n")
			}
		})
	}
	log.Fatal(http.ListenAndServe(":7070", mux))
}

type connection struct {
	server string
	value  any
}

type connections struct {
	open func(context.Context, string) (any, error)
	sync.Mutex
	// idle has the connection of each client whose last call has succeeded.
	idle map[int]connection
}

// use makes a call. A connection is closed after an error, so that no call waits for the back-off of a library.
func (p *connections) use(ctx context.Context, do method, c call) (values []string, err error) {
	used, isOpen := p.swap(c.Client, nil)
	if !isOpen || used.server != c.Server {
		go closeConnection(used.value)
		used.server = c.Server
		if used.value, err = p.open(ctx, c.Server); err != nil {
			return nil, err
		}
	}
	if values, err = do(ctx, used.value, c); err == nil {
		used, _ = p.swap(c.Client, &used)
	}
	if used.value != nil {
		go closeConnection(used.value)
	}
	return values, err
}

// swap replaces or removes the idle connection of a client, and returns the one that it had.
func (p *connections) swap(client int, next *connection) (connection, bool) {
	p.Lock()
	defer p.Unlock()
	before, isOpen := p.idle[client]
	delete(p.idle, client)
	if next != nil {
		p.idle[client] = *next
	}
	return before, isOpen
}

func closeConnection(value any) {
	switch closer := value.(type) {
	case io.Closer:
		closer.Close()
	case interface{ Close() }:
		closer.Close()
	}
}

// closeAtSignal waits for the open calls, and lets no other begin. Few stores allow a call during Close.
func closeAtSignal(store any, inUse *sync.RWMutex) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	<-signals
	inUse.Lock()
	closeConnection(store)
	os.Exit(0)
}
