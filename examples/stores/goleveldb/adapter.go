// Package adapter uses the keys of goleveldb as registers.
package adapter

import (
	"context"

	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
)

type Store struct{ db *leveldb.DB }

func Open(_ context.Context, folder string) (Store, error) {
	db, err := leveldb.OpenFile(folder+"/db", &opt.Options{WriteBuffer: 32 << 10})
	return Store{db}, err
}

func (s Store) Write(_ context.Context, key, value string) error {
	return s.db.Put([]byte(key), []byte(value), &opt.WriteOptions{Sync: true})
}

func (s Store) Read(_ context.Context, key string) (string, error) {
	value, err := s.db.Get([]byte(key), nil)
	if err == leveldb.ErrNotFound {
		return "", nil
	}
	return string(value), err
}

func (s Store) Close() error { return s.db.Close() }
