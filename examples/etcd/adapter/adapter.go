// Package adapter uses the keys of etcd as registers.
package adapter

import (
	"context"

	etcd "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

type Client struct{ *etcd.Client }

func Open(_ context.Context, server string) (Client, error) {
	client, err := etcd.New(etcd.Config{Endpoints: []string{server}, Logger: zap.NewNop()})
	return Client{client}, err
}

func (c Client) Write(ctx context.Context, key, value string) error {
	_, err := c.Put(ctx, key, value)
	return err
}

func (c Client) Read(ctx context.Context, key string) (string, error) {
	got, err := c.Get(ctx, key)
	if err != nil || got.Count == 0 {
		return "", err
	}
	return string(got.Kvs[0].Value), nil
}
