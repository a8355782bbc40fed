// Package adapter uses the keys of Pogreb as registers.
package adapter

import (
	"context"

	"github.com/akrylysov/pogreb"
	"github.com/akrylysov/pogreb/fs"
)

type Store struct{ *pogreb.DB }

const syncEachWrite = -1

func Open(_ context.Context, folder string) (Store, error) {
	db, err := pogreb.Open(folder+"/db", &pogreb.Options{BackgroundSyncInterval: syncEachWrite, FileSystem: fs.OS})
	return Store{db}, err
}

func (s Store) Write(_ context.Context, key, value string) error {
	return s.Put([]byte(key), []byte(value))
}

func (s Store) Read(_ context.Context, key string) (string, error) {
	value, err := s.Get([]byte(key))
	return string(value), err
}
