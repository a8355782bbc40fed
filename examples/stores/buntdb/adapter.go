// Package adapter uses the keys of BuntDB as registers.
package adapter

import (
	"context"

	"github.com/tidwall/buntdb"
)

type Store struct{ *buntdb.DB }

func Open(_ context.Context, folder string) (Store, error) {
	db, err := buntdb.Open(folder + "/data.db")
	if err == nil {
		err = db.SetConfig(buntdb.Config{SyncPolicy: buntdb.Always})
	}
	return Store{db}, err
}

func (s Store) Write(_ context.Context, key, value string) error {
	return s.Update(func(tx *buntdb.Tx) error { _, _, err := tx.Set(key, value, nil); return err })
}

func (s Store) Read(_ context.Context, key string) (value string, err error) {
	err = s.View(func(tx *buntdb.Tx) error { value, _ = tx.Get(key); return nil })
	return value, err
}
