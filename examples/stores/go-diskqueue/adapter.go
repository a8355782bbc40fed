// Package adapter uses go-diskqueue as a queue.
package adapter

import (
	"context"
	"log"
	"time"

	"github.com/nsqio/go-diskqueue"
)

type Store struct{ diskqueue.Interface }

func Open(_ context.Context, folder string) (Store, error) {
	const fileBytes, itemBytesMax, syncEvery = 32 << 10, 16 << 10, 1
	print := func(_ diskqueue.LogLevel, format string, args ...any) { log.Printf(format, args...) }
	return Store{diskqueue.New("queue", folder, fileBytes, 1, itemBytesMax, syncEvery, time.Second, print)}, nil
}

func (s Store) Enqueue(_ context.Context, value string) error { return s.Put([]byte(value)) }

func (s Store) Dequeue(context.Context) (string, error) {
	select {
	case item := <-s.ReadChan():
		return string(item), nil
	case <-time.After(100 * time.Millisecond):
		return "", nil
	}
}
