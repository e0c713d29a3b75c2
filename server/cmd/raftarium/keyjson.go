package main

import (
	"context"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/protocol/ttl"
	"github.com/raftarium/raftarium/server/wire"
)

// This file reads keys together with their TTLs, for 'get --json' and 'list --json'.

// jsonTTLHelp is the paragraph about TTLs in the help of the commands that read keys.
const jsonTTLHelp = "With --json, a key that expires has the field ttl. It is the time to live " +
	"with which the key was last written or renewed, not the time that remains."

// readPage reads one page of keys, with a stale read if --stale is set.
func (a *connection) readPage(ctx context.Context, c *client.Client,
	l machine.List) (machine.Page, client.Place, error) {
	if a.stale {
		return c.ListStale(ctx, l)
	}
	return c.List(ctx, l)
}

// readValue reads one key, with a stale read if --stale is set.
func (a *connection) readValue(ctx context.Context, c *client.Client, key string) ([]byte,
	client.Place, error) {
	if a.stale {
		return c.GetStale(ctx, key)
	}
	return c.Get(ctx, key)
}

// listedKey is the JSON form of a key that was read. As in the HTTP API, data that is not valid
// UTF-8 is base64-encoded.
type listedKey struct {
	wire.KeyValue
	TTL string `json:"ttl,omitempty"` // see jsonTTLHelp
}

// listedKeys converts the keys of a page to their JSON form.
func listedKeys(page *machine.Page, withValues bool) []listedKey {
	keys := make([]listedKey, len(page.Entries))
	for i, e := range page.Entries {
		k := &keys[i]
		k.Key, k.KeyBase64 = wire.Text(e.Key)
		if withValues {
			k.Value, k.ValueBase64 = wire.Text(e.Value)
		}
		if page.TTLs != nil && page.TTLs[i] != 0 {
			k.TTL = ttl.Format(page.TTLs[i])
		}
	}
	return keys
}

// keyJSON is the output of 'get --json'.
type keyJSON struct {
	listedKey
	Index raft.Index `json:"index"` // the log index that the read reflects
}

// getJSON reads a key as a range of one key, because that returns its value and TTL atomically.
func (a *connection) getJSON(ctx context.Context, c *client.Client, key string) (keyJSON, error) {
	if len(key) > machine.MaxKey { // only a plain read reports that a key is too long
		_, _, err := a.readValue(ctx, c, key)
		return keyJSON{}, err
	}

	page, at, err := a.readPage(ctx, c, machine.List{From: key, To: key + "\x00", TTLs: true})
	switch {
	case err != nil:
		return keyJSON{}, err
	case len(page.Entries) == 0:
		return keyJSON{}, client.ErrNotFound
	}
	return keyJSON{listedKeys(&page, true)[0], at.Index}, nil
}
