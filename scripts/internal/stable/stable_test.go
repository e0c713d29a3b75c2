package stable

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// scripted is a fake Cluster whose term and write results are functions of the elapsed seconds.
type scripted struct {
	start  time.Time
	term   func(second uint64) uint64
	writes func(second uint64) bool
}

func (s *scripted) second() uint64              { return uint64(time.Since(s.start) / time.Second) }
func (s *scripted) Term(context.Context) uint64 { return s.term(s.second()) }

func (s *scripted) Write(context.Context) error {
	if !s.writes(s.second()) {
		return errors.New("no leader")
	}
	return nil
}

func TestAwait(t *testing.T) {
	const never = -1
	one := func(uint64) uint64 { return 1 }
	always := func(uint64) bool { return true }
	for name, c := range map[string]struct {
		cluster scripted
		want    time.Duration
	}{
		"healthy": {scripted{term: one, writes: always}, 0},
		"elections for 29 s": {
			scripted{term: func(s uint64) uint64 { return 1 + min(s, 29) }, writes: always},
			29 * time.Second},
		"elections for 31 s": {
			scripted{term: func(s uint64) uint64 { return 1 + min(s, 31) }, writes: always},
			never},
		"an election every 4 s": {
			scripted{term: func(s uint64) uint64 { return 1 + s/4 }, writes: always},
			never},
		"no writes": {scripted{term: one, writes: func(uint64) bool { return false }}, never},
		"a short outage": {
			scripted{term: one, writes: func(s uint64) bool { return s != 3 }}, 4 * time.Second},
		"status stops": {
			scripted{term: func(s uint64) uint64 { return 1 - min(s, 1) }, writes: always},
			never},
	} {
		synctest.Test(t, func(t *testing.T) {
			c.cluster.start = time.Now()
			_, took, err := Await(t.Context(), &c.cluster)
			if err != nil {
				took = never
			}
			if took != c.want {
				t.Errorf("%s: stable after %v, want %v: %v", name, took, c.want, err)
			}
		})
	}
}
