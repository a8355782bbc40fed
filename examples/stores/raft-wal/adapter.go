// Package adapter uses hashicorp/raft-wal as a log.
package adapter

import (
	"context"
	"sync"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
)

type Store struct {
	sync.Mutex
	log *wal.WAL
}

func Open(_ context.Context, folder string) (*Store, error) {
	log, err := wal.Open(folder, wal.WithSegmentSize(32<<10))
	return &Store{log: log}, err
}

func (s *Store) Append(_ context.Context, value string) error {
	s.Lock()
	defer s.Unlock()
	last, err := s.log.LastIndex()
	if err != nil {
		return err
	}
	return s.log.StoreLog(&raft.Log{Index: last + 1, Term: 1, Data: []byte(value)})
}

func (s *Store) Entries(context.Context) (values []string, err error) {
	s.Lock()
	defer s.Unlock()
	last, err := s.log.LastIndex()
	for index := uint64(1); index <= last && err == nil; index++ {
		var entry raft.Log
		err = s.log.GetLog(index, &entry)
		values = append(values, string(entry.Data))
	}
	return values, err
}

func (s *Store) Close() error { return s.log.Close() }
