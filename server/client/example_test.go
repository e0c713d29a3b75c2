package client_test

import (
	"context"
	"fmt"
	"log"

	"github.com/raftarium/raftarium/server/client"
)

// The leader is killed between two writes. The client fails over to the new leader, so the second
// write takes longer but does not fail.
func Example() {
	addresses, killLeader, stop := threeServers()
	defer stop()
	c, err := client.New(addresses, client.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()

	ctx := context.Background()
	_, err = c.Put(ctx, "colour", []byte("blue"))
	fmt.Println("first write:", err)

	killLeader()
	_, err = c.Put(ctx, "colour", []byte("green"))
	fmt.Println("second write:", err)

	value, _, err := c.Get(ctx, "colour")
	fmt.Println(string(value), err)
	// Output:
	// first write: <nil>
	// second write: <nil>
	// green <nil>
}
