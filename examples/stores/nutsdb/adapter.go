// Package adapter uses the keys in a bucket of NutsDB as registers.
package adapter

import (
	"context"
	"errors"

	"github.com/nutsdb/nutsdb"
)

type Store struct{ *nutsdb.DB }

const bucket = "registers"

func Open(_ context.Context, folder string) (Store, error) {
	db, err := nutsdb.Open(nutsdb.DefaultOptions, nutsdb.WithDir(folder+"/db"), nutsdb.WithSegmentSize(64<<10), nutsdb.WithSyncEnable(true))
	if err != nil {
		return Store{}, err
	}
	return Store{db}, db.Update(func(tx *nutsdb.Tx) error {
		if tx.ExistBucket(nutsdb.DataStructureBTree, bucket) {
			return nil
		}
		return tx.NewBucket(nutsdb.DataStructureBTree, bucket)
	})
}

func (s Store) Write(_ context.Context, key, value string) error {
	return s.Update(func(tx *nutsdb.Tx) error { return tx.Put(bucket, []byte(key), []byte(value), nutsdb.Persistent) })
}

func (s Store) Read(_ context.Context, key string) (value string, err error) {
	err = s.View(func(tx *nutsdb.Tx) error {
		bytes, err := tx.Get(bucket, []byte(key))
		value = string(bytes)
		// An empty bucket has no index yet.
		if errors.Is(err, nutsdb.ErrKeyNotFound) || errors.Is(err, nutsdb.ErrNotFoundBucket) {
			return nil
		}
		return err
	})
	return value, err
}
