package remote

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftarium/raftarium/server/client"
)

func TestOnlyALongOutageIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		o := &OutageLog{Out: &out, Quiet: 3 * time.Second}
		refused := &client.RefusedError{Text: "a:1 cannot be reached: dial tcp: connection refused"}
		for range 5 { // quick failovers do not add up
			o.Interrupted("a:1", io.EOF)
			time.Sleep(2 * time.Second)
			o.Receiving("b:1")
		}
		o.Interrupted("b:1", &client.RefusedError{Status: 503, Text: "shutting down"})
		for range 10 {
			o.Interrupted("c:1", &client.RefusedError{Status: 503, Text: "no leader"})
			o.Interrupted("a:1", refused)
			time.Sleep(time.Second)
		}
		o.Receiving("c:1")
		o.Interrupted("c:1", &client.RefusedError{Status: 503, Text: "shutting down"})
		o.Interrupted("a:1", refused)
		time.Sleep(4 * time.Second)
		o.Receiving("a:1")
		o.Interrupted("a:1", io.EOF)
		o.Stop()
		time.Sleep(time.Minute)
		want := `raftarium: lost the connection to the cluster (c:1: no leader); trying again
raftarium: reconnected to the cluster at c:1 after 10s
raftarium: lost the connection to the cluster (a:1: connection refused); trying again
raftarium: reconnected to the cluster at a:1 after 4s
`
		if out.String() != want {
			t.Errorf("the log is:\n%s", &out)
		}
	})
}
