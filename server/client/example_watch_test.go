package client_test

import (
	"context"
	"fmt"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
)

// This program lists keys and then watches them. It misses no change, even if the leader fails.
func ExampleClient_Watch() {
	addresses, killLeader, stop := threeServers()
	defer stop()
	c, err := client.New(addresses, client.Options{})
	must(err)
	defer c.Close()
	ctx := context.Background()
	_, err = c.Put(ctx, "config/colour", []byte("blue"))
	must(err)

	page, at, err := c.List(ctx, machine.List{Prefix: "config/"})
	must(err)
	fmt.Println("listed", page.Entries[0].Value)

	_, err = c.Put(ctx, "config/colour", []byte("green"))
	must(err)
	opt := client.WatchOptions{Prefix: "config/", From: at.Index + 1}
	for change, err := range c.Watch(ctx, opt) {
		must(err)
		if change.Kind != machine.ChangePut {
			fmt.Println("deleted", change.Key)
			break
		}
		fmt.Println("changed to", string(change.Value))
		killLeader()
		_, err = c.Delete(ctx, "config/colour")
		must(err)
	}
	// Output:
	// listed blue
	// changed to green
	// deleted config/colour
}
