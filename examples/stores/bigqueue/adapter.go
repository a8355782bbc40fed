// Package adapter uses bigqueue as a queue.
package adapter

import (
	"context"
	"sync"

	"github.com/grandecola/bigqueue"
)

type Store struct {
	sync.Mutex
	queue *bigqueue.BigQueue
}

func Open(_ context.Context, folder string) (*Store, error) {
	queue, err := bigqueue.NewBigQueue(folder, bigqueue.SetArenaSize(32<<10))
	return &Store{queue: queue}, err
}

func (s *Store) Enqueue(_ context.Context, value string) error {
	s.Lock()
	defer s.Unlock()
	return s.queue.Enqueue([]byte(value))
}

func (s *Store) Dequeue(context.Context) (string, error) {
	s.Lock()
	defer s.Unlock()
	if s.queue.IsEmpty() {
		return "", nil
	}
	item, err := s.queue.Peek()
	if err != nil {
		return "", err
	}
	return string(item), s.queue.Dequeue()
}

func (s *Store) Close() error { return s.queue.Close() }
