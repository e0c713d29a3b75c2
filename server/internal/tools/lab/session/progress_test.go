package session

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgressReachesAPipeWhileNothingElseHappens(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		p := newProgress(&log)
		stop := p.start()
		p.Update("Building")
		time.Sleep(13*time.Second + time.Millisecond)
		p.Clear() // a new phase does not postpone the next line
		p.Update("Searching")
		time.Sleep(13*time.Second + time.Millisecond)
		p.Clear()
		time.Sleep(time.Minute)
		stop()
		lines := strings.Split(strings.TrimSpace(log.String()), "\n")
		if len(lines) != 3 || lines[0] != "Building (8 s)" || lines[1] != "Searching (16 s)" {
			t.Errorf("the log is %q", lines)
		}
	})
}
