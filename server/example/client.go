package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/example/boltkv"
)

// parseRequest returns the request for a client's arguments. It exits if they are not valid.
func parseRequest(args []string) (handler string, body []byte) {
	switch {
	case len(args) == 3 && args[0] == "put":
		return "write", boltkv.Put([]byte(args[1]), []byte(args[2]))
	case len(args) == 2 && args[0] == "increment":
		return "write", boltkv.Increment([]byte(args[1]))
	case len(args) == 2 && args[0] == "get":
		return "get", []byte(args[1])
	}
	exitWithUsage(fmt.Sprintf("%q is not a valid command", args))
	return "", nil
}

// call sends a request and prints its result. The client retries only attempts that had no effect,
// so an increment never counts twice, but it may fail with an unknown outcome during a failover.
func call(addresses []string, tokenFile, handler string, body []byte) error {
	c, err := client.New(addresses, client.Options{TokenFile: tokenFile})
	if err != nil {
		return err
	}
	defer c.Close()
	result, err := c.Call(context.Background(), handler, body)
	if err != nil {
		return err
	}
	if handler == "write" && bytes.HasPrefix(result, []byte(boltkv.ErrorPrefix)) {
		return errors.New(string(result))
	}
	if len(result) > 0 {
		fmt.Println(string(result))
	}
	return nil
}
