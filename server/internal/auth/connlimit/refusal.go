package connlimit

// This file records why new connections fail, for the server's report. Such a client's request
// never reaches the API, so no other measurement shows it.

import (
	"os"
	"time"
)

// refusalMemory is how long Refusing reports a failure.
const refusalMemory = 5 * time.Second

// The results of Refusing.
const (
	noFreeFiles = "the process has no free file descriptors"
	noFreeSlots = "it has too many busy connections"
)

// refusal is a failure to accept a connection.
type refusal struct {
	at  time.Duration
	why string
}

func (l *Limiter) recordRefusal(why string) { l.refusal.Store(&refusal{now(), why}) }

// Refusing returns why a new connection has failed in the last few seconds or would fail now, or
// "".
func (l *Limiter) Refusing() string {
	probe, err := os.Open(os.DevNull)
	if err == nil {
		_ = probe.Close() // nothing was written
	} else if outOfFiles(err) {
		l.recordRefusal(noFreeFiles)
	}

	if last := l.refusal.Load(); last != nil && now()-last.at < refusalMemory {
		return last.why
	}
	return ""
}
