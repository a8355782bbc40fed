// Package watcher is the adapter for etcd with deletes, watches and compaction.
package watcher

import (
	"context"
	"errors"

	"example.com/etcd/adapter"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	etcd "go.etcd.io/etcd/client/v3"
)

type Client struct{ adapter.Client }

func Open(ctx context.Context, server string) (Client, error) {
	client, err := adapter.Open(ctx, server)
	return Client{client}, err
}

func (c Client) Delete(ctx context.Context, key string) error {
	_, err := c.KV.Delete(ctx, key)
	return err
}

func (c Client) Watch(ctx context.Context, from int64, event func(revision int64, key, value string)) (int64, error) {
	for response := range c.Watcher.Watch(ctx, "k", etcd.WithPrefix(), etcd.WithRev(from)) {
		if response.CompactRevision != 0 {
			return response.CompactRevision, nil
		}
		if err := response.Err(); err != nil {
			return 0, err
		}
		for _, e := range response.Events {
			event(e.Kv.ModRevision, string(e.Kv.Key), string(e.Kv.Value))
		}
	}
	return 0, ctx.Err()
}

// Maintain compacts the history up to the current revision.
func (c Client) Maintain(ctx context.Context) error {
	got, err := c.Get(ctx, "k")
	if err != nil {
		return err
	}
	if _, err = c.Compact(ctx, got.Header.Revision); errors.Is(err, rpctypes.ErrCompacted) {
		return nil
	}
	return err
}
