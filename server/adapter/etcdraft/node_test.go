package etcdraft

import (
	"io"
	"log"
	"net/http/httptest"
	"strings"
	"testing"

	etcd "go.etcd.io/raft/v3"
)

// TestNodesThatCannotBeShownWork checks that a node with AsyncStorageWrites, which the adapter does
// not support, still works when it is wrapped. Such a node never calls Advance.
func TestNodesThatCannotBeShownWork(t *testing.T) {
	c := &etcd.Config{ID: 1, ElectionTick: 10, HeartbeatTick: 1, MaxSizePerMsg: 1 << 20,
		MaxInflightMsgs: 256, Storage: etcd.NewMemoryStorage(), AsyncStorageWrites: true,
		Logger: &etcd.DefaultLogger{Logger: log.New(io.Discard, "", 0)}}
	inner := etcd.StartNode(c, []etcd.Peer{{ID: 1}})
	n := Watch(inner, c)
	defer n.Stop()
	if n.Ready() != inner.Ready() {
		t.Error("the program does not get what the node has ready")
	}
	w := httptest.NewRecorder()
	Handler(n).ServeHTTP(w, httptest.NewRequest("GET", "/raftarium/", nil))
	if !strings.Contains(w.Body.String(), "AsyncStorageWrites") {
		t.Errorf("it does not say why it cannot be shown: %s", w.Body)
	}
}
