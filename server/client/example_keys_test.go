package client_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
)

// Two workers try to claim the same job. The winner writes its result and deletes its claim in one
// atomic write. A claim does not expire; for mutual exclusion, use Lock.
func ExampleClient_Create() {
	addresses, _, stop := threeServers()
	defer stop()
	c, err := client.New(addresses, client.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()

	ctx := context.Background()
	_, err = c.Create(ctx, "claims/1", []byte("alice"))
	fmt.Println("alice:", err)

	_, err = c.Create(ctx, "claims/1", []byte("bob"))
	if held, ok := errors.AsType[*client.ConditionError](err); ok {
		fmt.Printf("bob: %s has the job\n", held.Value)
	}

	_, err = c.Write(ctx,
		machine.Write{Key: "claims/1", Delete: true, If: machine.IfEquals, Expect: "alice"},
		machine.Write{Key: "jobs/1", Value: "done by alice"})
	fmt.Println("alice:", err)

	for entry, err := range c.All(ctx, machine.List{Prefix: "jobs/"}) {
		fmt.Println(entry.Key, "is", entry.Value, err)
	}
	// Output:
	// alice: <nil>
	// bob: alice has the job
	// alice: <nil>
	// jobs/1 is done by alice <nil>
}

// The client renews a lock in the background. If the holder crashes, the lock expires.
func ExampleClient_Lock() {
	addresses, _, stop := threeServers()
	defer stop()
	c, err := client.New(addresses, client.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()

	ctx := context.Background()
	var previous raft.Index
	for _, worker := range []string{"alice", "bob"} {
		lock, err := c.Lock(ctx, "locks/report", time.Minute)
		if err != nil {
			log.Fatal(err)
		}
		select {
		case <-lock.Done(): // stop working: another client may hold the lock now
			log.Fatal(lock.Err())
		default:
			fmt.Println(worker, "has the lock; the token has grown:", lock.Token() > previous)
		}
		previous = lock.Token()
		if err := lock.Unlock(ctx); err != nil {
			log.Fatal(err)
		}
	}
	// Output:
	// alice has the lock; the token has grown: true
	// bob has the lock; the token has grown: true
}
