package loop

import (
	"context"
	"log/slog"
	"time"
)

// Each duration gets latencyLogBurst lines without delay, which is enough for a failover or a short
// stall, and then one line per latencyLogInterval.
const (
	latencyLogBurst    = 3
	latencyLogInterval = time.Minute
)

// latencyLog logs the changes of durations that fluctuate under load: the election timeout, and the
// times of slow fsyncs and round trips. Unlike limitedLog, it postpones the latest change instead
// of dropping it, so that the log does not end with a value that is no longer true.
type latencyLog struct {
	log       *slog.Logger
	durations map[string]*loggedDuration // by subject
	postponed int                        // the number of durations with a postponed line
}

// latencyLine is the log line for one change of a duration.
type latencyLine struct {
	value time.Duration
	level slog.Level
	text  string
	args  []any
}

// loggedDuration is the rate limiter of one duration.
type loggedDuration struct {
	refilled time.Time     // when the whole burst is available again
	latest   latencyLine   // the latest change
	changes  int           // the number of changes since the last line
	highest  time.Duration // the highest value among these changes
}

// changed logs a change of the duration that subject names, now or in a later call of flush.
func (l *latencyLog) changed(now time.Time, subject string, line latencyLine) {
	d := l.durations[subject]
	if d == nil {
		d = &loggedDuration{}
		l.durations[subject] = d
	}
	if d.changes == 0 {
		l.postponed++
	}
	d.latest = line
	d.changes++
	d.highest = max(d.highest, line.value)
	if !l.write(now, d) {
		l.log.Debug(line.text, line.args...)
	}
}

// flush writes the postponed lines that the rate limit now allows.
func (l *latencyLog) flush(now time.Time) {
	if l.postponed == 0 {
		return
	}
	for _, d := range l.durations {
		if d.changes > 0 {
			l.write(now, d)
		}
	}
}

// write logs the latest change of d with a summary of the omitted ones, if the rate limit allows
// it. It reports whether it did.
func (l *latencyLog) write(now time.Time, d *loggedDuration) bool {
	backlog := max(d.refilled.Sub(now), 0)
	if backlog > (latencyLogBurst-1)*latencyLogInterval {
		return false
	}
	args := d.latest.args
	if d.changes > 1 {
		args = append(args, "highest", d.highest, "notShown", d.changes-1)
	}
	l.log.Log(context.Background(), d.latest.level, d.latest.text, args...)
	*d = loggedDuration{refilled: now.Add(backlog + latencyLogInterval)}
	l.postponed--
	return true
}
