//go:build !linux

package relay

import "time"

// timer falls back to time.Sleep on systems without timerfd.
type timer struct{}

func (*timer) sleep(d time.Duration) { time.Sleep(d) }
func (*timer) close()                {}
