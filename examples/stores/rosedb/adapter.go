// Package adapter uses the keys of RoseDB as registers.
package adapter

import (
	"context"

	"github.com/rosedblabs/rosedb/v2"
)

type Store struct{ *rosedb.DB }

func Open(_ context.Context, folder string) (Store, error) {
	db, err := rosedb.Open(rosedb.Options{DirPath: folder + "/db", SegmentSize: 32 << 10, Sync: true})
	return Store{db}, err
}

func (s Store) Write(_ context.Context, key, value string) error {
	return s.Put([]byte(key), []byte(value))
}

func (s Store) Read(_ context.Context, key string) (string, error) {
	value, err := s.Get([]byte(key))
	if err == rosedb.ErrKeyNotFound {
		return "", nil
	}
	return string(value), err
}

func (s Store) Maintain(context.Context) error { return s.Merge(true) }
