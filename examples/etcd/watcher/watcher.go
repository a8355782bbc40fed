// Package watcher is the adapter for etcd with deletes, watches and compaction.
package watcher

import (
	"context"
	"errors"

	"example.com/etcd/adapter"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	etcd "go.etcd.io/etcd/client/v3"
)

type Client struct {
	adapter.Client
	// changed is the revision of its last write or delete.
	changed int64
}

func Open(ctx context.Context, server string) (*Client, error) {
	client, err := adapter.Open(ctx, server)
	return &Client{Client: client}, err
}

func (c *Client) Write(ctx context.Context, key, value string) error {
	put, err := c.Put(ctx, key, value)
	if err == nil {
		c.changed = put.Header.Revision
	}
	return err
}

func (c *Client) Delete(ctx context.Context, key string) error {
	deleted, err := c.KV.Delete(ctx, key)
	if err == nil {
		c.changed = deleted.Header.Revision
	}
	return err
}

func (c *Client) Watch(ctx context.Context, from int64, event func(revision int64, key, value string)) (int64, error) {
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

// Maintain compacts the history up to this client's last change.
func (c *Client) Maintain(ctx context.Context) error {
	if _, err := c.Compact(ctx, c.changed); !errors.Is(err, rpctypes.ErrCompacted) {
		return err
	}
	return nil
}
