// Package adapter uses a stream with three replicas as registers: each key is a subject.
package adapter

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go"
)

type Client struct {
	*nats.Conn
	js nats.JetStreamContext
}

func Open(ctx context.Context, server string) (*Client, error) {
	conn, err := nats.Connect(server, nats.NoReconnect())
	if err != nil {
		return nil, err
	}
	js, _ := conn.JetStream()
	if _, err = js.AddStream(&nats.StreamConfig{Name: "keys", Subjects: []string{"key.*"}, Replicas: 3}, nats.Context(ctx)); err != nil {
		conn.Close()
	}
	return &Client{conn, js}, err
}

func (c *Client) Write(ctx context.Context, key, value string) error {
	// Without an ID, a copy that was on its way to a former leader may be stored again.
	id := fmt.Sprintf("%x", sha256.Sum224([]byte(value)))
	_, err := c.js.Publish("key."+key, []byte(value), nats.MsgId(id), nats.Context(ctx))
	return err
}

func (c *Client) Read(ctx context.Context, key string) (string, error) {
	message, err := c.js.GetLastMsg("keys", "key."+key, nats.Context(ctx))
	if errors.Is(err, nats.ErrMsgNotFound) {
		return "", nil
	} else if err != nil {
		return "", err
	}
	return string(message.Data), nil
}
