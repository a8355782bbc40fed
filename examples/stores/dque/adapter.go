// Package adapter uses dque as a queue.
package adapter

import (
	"context"

	"github.com/joncrlsn/dque"
)

type Store struct{ queue *dque.DQue }

type Item struct{ Value string }

const itemsPerSegment = 20

func Open(_ context.Context, folder string) (Store, error) {
	queue, err := dque.NewOrOpen("queue", folder, itemsPerSegment, func() any { return &Item{} })
	return Store{queue}, err
}

func (s Store) Enqueue(_ context.Context, value string) error { return s.queue.Enqueue(&Item{value}) }

func (s Store) Dequeue(context.Context) (string, error) {
	item, err := s.queue.Dequeue()
	if err == dque.ErrEmpty {
		return "", nil
	} else if err != nil {
		return "", err
	}
	return item.(*Item).Value, nil
}

func (s Store) Close() error { return s.queue.Close() }
