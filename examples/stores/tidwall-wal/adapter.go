// Package adapter uses tidwall/wal as a log.
package adapter

import (
	"context"
	"sync"

	"github.com/tidwall/wal"
)

type Store struct {
	sync.Mutex
	log *wal.Log
}

func Open(_ context.Context, folder string) (*Store, error) {
	log, err := wal.Open(folder, &wal.Options{SegmentSize: 32 << 10})
	return &Store{log: log}, err
}

func (s *Store) Append(_ context.Context, value string) error {
	s.Lock()
	defer s.Unlock()
	last, err := s.log.LastIndex()
	if err != nil {
		return err
	}
	return s.log.Write(last+1, []byte(value))
}

func (s *Store) Entries(context.Context) (values []string, err error) {
	s.Lock()
	defer s.Unlock()
	last, err := s.log.LastIndex()
	for index := uint64(1); index <= last && err == nil; index++ {
		var entry []byte
		entry, err = s.log.Read(index)
		values = append(values, string(entry))
	}
	return values, err
}

func (s *Store) Close() error { return s.log.Close() }
