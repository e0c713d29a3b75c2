package server_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing"
)

// history opens the event stream with the given request header, and returns the event history that
// the server sends, or "" if it sends none.
func (c *cluster) history(header string) string {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	conn, _, err := websocket.Dial(ctx, "ws://"+c.members[1]+"/v1/stream", &websocket.DialOptions{
		HTTPHeader: map[string][]string{"Authorization": {"Bearer members only"}, header: {"1"}}})
	if err != nil {
		c.t.Fatal(err)
	}
	defer conn.CloseNow()
	conn.SetReadLimit(framing.MaxStream)
	if _, _, err := conn.Read(ctx); err != nil { // skip the stream's header frame
		c.t.Fatal(err)
	}
	kind, text, err := conn.Read(ctx)
	if err != nil {
		c.t.Fatal(err)
	}
	if kind != websocket.MessageText {
		return ""
	}
	return string(text)
}

func TestTheEventHistorySurvivesARestart(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, nil)
	c.leader()
	c.shutdown(1)
	name := filepath.Join(c.dir, "S1", "past")
	if kept, err := os.ReadFile(name); err != nil || !strings.Contains(string(kept), `"icon":"leader"`) {
		t.Errorf("%s holds %s: %v", name, kept, err)
	}
	c.start(1)
	c.leader()
	if told := c.history(framing.HeaderPast); strings.Count(told, `"icon":"leader"`) != 2 {
		t.Errorf("after a restart a hub is told\n%s", told)
	}
	if told := c.history("X-Other"); told != "" {
		t.Errorf("an older hub, which does not ask, is told\n%s", told)
	}
}
