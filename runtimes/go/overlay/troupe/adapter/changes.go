// Delete and Watch. Many clients that adapters embed have methods of these names, so they are offered only if the
// adapter's own package declares them: see build/adapter-main.ts.

package adapter

import (
	"context"
	"errors"
	"fmt"
	"log"
	"reflect"
	"strconv"
	"sync"
)

type (
	deleter interface{ Delete(ctx, string) error }
	watcher interface {
		Watch(ctx, int64, func(int64, string, string)) (int64, error)
	}
)

// eventsMax is how many events wait for a client before the server is held up, and the most in one answer.
const eventsMax = 100

func OfferDelete[Connection any](func(ctx, string) (Connection, error)) {
	t := reflect.TypeFor[Connection]()
	add(t, func(x ctx, to deleter, c call) ([]string, error) { return nil, to.Delete(x, c.Key) })
	if _, exists := t.MethodByName("Delete"); exists && methods["delete"] == nil {
		log.Fatal("the adapter needs the signature Delete(ctx context.Context, key string) error")
	}
}

func OfferWatch[Connection any](func(ctx, string) (Connection, error)) {
	t := reflect.TypeFor[Connection]()
	all := &watches{byClient: map[int]*watch{}}
	add(t, func(x ctx, to watcher, c call) ([]string, error) { return all.of(to, c).next(x) })
	if _, exists := t.MethodByName("Watch"); exists && methods["watch"] == nil {
		log.Fatal("the adapter needs the signature Watch(ctx context.Context, from int64, event func(revision int64, key, value string)) (oldest int64, err error)")
	}
}

// A watch is one call of Watch. It outlasts the calls of the client, which each fetch some of its events.
type watch struct {
	name   string
	cancel func()
	events chan string
	// ended is closed once Watch has returned these results.
	ended  chan struct{}
	oldest int64
	err    error
}

type watches struct {
	sync.Mutex
	byClient map[int]*watch
}

// of returns the watch that a call names. A new one ends the client's last.
func (all *watches) of(connection watcher, c call) *watch {
	all.Lock()
	defer all.Unlock()
	if last := all.byClient[c.Client]; last != nil {
		if last.name == c.Key {
			return last
		}
		last.cancel()
	}
	x, cancel := context.WithCancel(context.Background())
	w := &watch{name: c.Key, cancel: cancel, events: make(chan string, eventsMax), ended: make(chan struct{})}
	all.byClient[c.Client] = w
	from, _ := strconv.ParseInt(c.Value, 10, 64)
	go func() {
		defer close(w.ended)
		w.oldest, w.err = connection.Watch(x, from, func(revision int64, key, value string) {
			select {
			case w.events <- fmt.Sprint(revision, " ", key, " ", value):
			case <-x.Done():
			}
		})
	}()
	return w
}

// next waits for events, and returns none if its time runs out. It tells of the watch's end after the last event.
func (w *watch) next(x ctx) (lines []string, err error) {
	select {
	case line := <-w.events:
		lines = append(lines, line)
	case <-w.ended:
	case <-x.Done():
		return nil, nil
	}
	for len(w.events) > 0 && len(lines) < eventsMax {
		lines = append(lines, <-w.events)
	}
	switch {
	case len(lines) > 0:
		return lines, nil
	case w.err != nil:
		return nil, w.err
	case w.oldest > 0:
		return []string{fmt.Sprint("oldest ", w.oldest)}, nil
	}
	return nil, errors.New("the watch has ended")
}
