package server

import (
	"context"
	"strings"
	"testing"
)

func TestShutdownBlamesTheHandlerThatUsedUpItsTime(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	stop := newStopper(&Server{})
	stop.interrupted.Store(&[]string{"the handler add"})
	stop.enterStore("the store")
	if err := stop.result(ctx, true, false); !strings.Contains(err.Error(), "for the handler add:") {
		t.Errorf("got %v", err)
	}
}
