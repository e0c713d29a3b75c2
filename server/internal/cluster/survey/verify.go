package survey

// This file polls the servers a second time. Their statuses are from different instants, so a
// difference between two of them proves something only if their order is known.

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/raftarium/raftarium/server/wire"
)

// verify corrects the survey if the servers have two histories, or if the leader's quorum has not
// caught up. It sends no requests if all logs are equal.
func (s *Survey) verify(ctx context.Context) {
	query, differ := "", false
	for i := range s.statuses {
		n, first := ownStatus(&s.statuses[i]), &s.statuses[0]
		query += fmt.Sprintf("digest=%d&digest=%d&", n.CommitIndex, n.LastIndex)
		differ = differ || n.LastIndex != ownStatus(first).LastIndex ||
			!maps.Equal(s.statuses[i].Digests, first.Digests)
	}
	if !differ && CheckHistories(s.statuses, s.statuses) == nil {
		return
	}
	again := collector{reports: s.collector.poll(ctx, s.collector.reports, query)}
	later := again.statuses()
	if err := CheckHistories(s.statuses, later); err != nil {
		s.CanCommit, s.Unknown, s.split, s.Why = false, false, true, err.Error()
		return
	}
	if s.CanCommit {
		for i := range s.Servers {
			s.Servers[i].behind = slices.ContainsFunc(later, func(m wire.Metadata) bool {
				return m.ID == s.Servers[i].ID && ownStatus(&m).LastIndex < s.leader().CommitIndex
			})
		}
		s.assess()
	}
}

// poll asks the servers of the successful reports again, by the same route. It returns their new
// reports, and the failed ones unchanged.
func (c *collector) poll(ctx context.Context, before []report, query string) []report {
	reports := slices.Clone(before)
	var wait sync.WaitGroup
	for i, r := range before {
		if r.Err == nil {
			wait.Go(func() {
				reports[i] = c.ask(ctx, r.Address, r.ID, query)
				if reports[i].Err == nil {
					reports[i].member = r.member
				}
			})
		}
	}
	wait.Wait()
	return reports
}
