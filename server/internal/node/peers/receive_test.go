package peers

import (
	"io"
	"log/slog"
	"maps"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

// TestRemoteLoopbackAddressesAreDropped checks the hello of a peer on another machine.
func TestRemoteLoopbackAddressesAreDropped(t *testing.T) {
	p := &Peers{Self: Hello{From: 1}, Log: slog.New(slog.NewTextHandler(io.Discard, nil))}
	others := map[raft.NodeID]string{3: "127.0.0.1:3", 4: "10.0.0.4:1"}
	told := Hello{From: 2, Address: "localhost:2", Addresses: others}
	h := p.dropLoopback(told, false)
	want := map[raft.NodeID]string{4: "10.0.0.4:1"}
	if h.Address != "" || !maps.Equal(h.Addresses, want) {
		t.Errorf("it believes %+v", h)
	}
	if len(others) != 2 {
		t.Error("the hello itself was changed")
	}
	if h := p.dropLoopback(Hello{From: 2, Address: "10.0.0.2:2"}, false); h.Address != "10.0.0.2:2" {
		t.Errorf("it believes %+v", h)
	}
	if h := p.dropLoopback(told, true); h.Address != told.Address || len(h.Addresses) != 2 {
		t.Errorf("of a peer on this machine it believes %+v", h)
	}
}
