package main

import (
	"context"
	"errors"
	"time"
)

// usage is the processor time that was used during a measurement.
type usage struct {
	at      time.Time // its end
	length  time.Duration
	servers time.Duration // of all servers of a cluster
	client  time.Duration // of this program
}

// use waits for the length of a measurement, and returns the processor time used meanwhile.
func (c *cluster) use(ctx context.Context, length time.Duration) (u usage, err error) {
	begun := time.Now()
	servers, err := c.processor()
	client, err2 := ownProcessor()
	if err := errors.Join(err, err2, pause(ctx, length)); err != nil {
		return u, err
	}
	u.at = time.Now()
	u.length = u.at.Sub(begun)
	u.servers, err = c.processor()
	u.client, err2 = ownProcessor()
	u.servers, u.client = u.servers-servers, u.client-client
	return u, errors.Join(err, err2)
}
