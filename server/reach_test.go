package server_test

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/server"
)

// Fault injection cuts one link in each direction, and the server must report both peers as
// unreachable. The TCP connections stay open, so the server can know this only from its list of cut
// links.
func TestACutOffServerReportsThatItReachesNobody(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	var log lockedBuffer
	c := newCluster(t, 3, func(cfg *server.Config) {
		cfg.AllowFaults = true
		if cfg.ID == 1 {
			cfg.Log = slog.New(slog.NewTextHandler(&log, nil))
		}
	})
	c.leader()
	c.cut(1, `{"to":[2],"from":[2,3]}`)
	var line string
	c.until("S1 logs that it has no leader", func() (found bool) {
		_, line, found = strings.Cut(log.String(), `msg="there is no leader"`)
		return found
	})
	want := `reached=none unreachable="S2: the link is cut; S3: the link is cut"`
	if !strings.Contains(line, want) {
		t.Errorf("the log says %s, want %s", line, want)
	}
}
