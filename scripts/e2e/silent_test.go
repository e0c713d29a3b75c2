package e2e

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft/trace"
)

// TestThePageLeavesASilentNode connects the page to a node that then stops sending without closing
// the connection, as after a pulled cable. The page must switch to another node.
func TestThePageLeavesASilentNode(t *testing.T) {
	header := &trace.Header{Major: trace.Major, Minor: trace.Minor, Kind: trace.Live,
		Clock: trace.Running, Engine: "raftarium", Epoch: 1e15, Cluster: [16]byte{7}}
	first, second := newHub(t, 1, header), newHub(t, 2, header)
	first.beats = 1
	close(first.begin)
	close(second.begin)
	a := start(t, "--nodes", "1")
	b := open(t, a.url+"/?attach="+header.Members[0].Address, 1280, 800)
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.until("it is seen at the second", func(s state) bool {
		return len(s.Nodes) == 2 && s.Nodes[0].Term == 2
	})
	b.eventually("the page's address is that of the second", func() bool {
		return strings.Contains(eval[string](b, `decodeURIComponent(location.search)`),
			header.Members[1].Address)
	})
}
