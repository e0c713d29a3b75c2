//go:build !linux

package relay

import "time"

// timer sleeps with the precision of Go's timers.
type timer struct{}

func (*timer) sleep(d time.Duration) { time.Sleep(d) }
func (*timer) close()                {}
