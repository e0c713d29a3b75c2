package survey

// This file collects the statuses for CheckHistories.

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/raftarium/raftarium/server/wire"
)

// maxParallelGroups limits how many Raft groups are polled at once.
const maxParallelGroups = 16

// markSplit records evidence of two histories in the survey, unless it is nil, and returns it.
func (s *Survey) markSplit(evidence error) error {
	if evidence != nil {
		s.CanCommit, s.Unknown, s.split, s.Why = false, false, true, evidence.Error()
	}
	return evidence
}

// checkHistories checks the statuses of a group; "" is the surveyed one. They are from different
// instants, so a contradiction counts only if a second poll confirms it.
func (c *collector) checkHistories(ctx context.Context, group string, first []wire.Metadata) error {
	if CheckHistories(first, first) == nil {
		return nil
	}
	return CheckHistories(first, c.poll(ctx, group))
}

// poll returns a group's current status at the servers that have responded before. The status is
// empty for a server that does not respond now.
func (c *collector) poll(ctx context.Context, group string) []wire.Metadata {
	ctx, cancel := context.WithTimeout(ctx, c.remote.Round(gracePeriod).Grace)
	defer cancel()
	statuses := make([]wire.Metadata, len(c.reports))
	var wait sync.WaitGroup
	for i, r := range c.reports {
		if r.Err != nil || r.ID == 0 {
			continue
		}
		wait.Go(func() {
			path := wire.GroupPath(group, fmt.Sprintf("/v1/status?member=%d", r.ID))
			body, err := c.get(ctx, r.Address, path)
			if err != nil || json.Unmarshal(body, &statuses[i]) != nil {
				statuses[i] = wire.Metadata{}
			}
		})
	}
	wait.Wait()
	return statuses
}

// checkHistories returns an error if servers have divergent histories in any Raft group other than
// the first. It also records those groups' cut links, which arrive in the same status responses.
func (o *otherGroups) checkHistories(ctx context.Context, first *Survey) error {
	for _, address := range first.addresses {
		_ = o.discover(ctx, first.Pool, address) // a failed request is no evidence
	}
	errs, c := make([]error, len(o.groups)), first.collector
	cuts := make([][]Cut, len(o.groups))
	slots := make(chan struct{}, maxParallelGroups)
	var wait sync.WaitGroup
	for i, name := range slices.Sorted(maps.Keys(o.groups)) {
		slots <- struct{}{}
		wait.Go(func() {
			statuses := c.poll(ctx, name)
			cuts[i] = cutsIn(name, statuses)
			if err := c.checkHistories(ctx, name, statuses); err != nil {
				errs[i] = fmt.Errorf("group %s: %w", name, err)
			}
			<-slots
		})
	}
	wait.Wait()
	first.Cuts = append(first.Cuts, slices.Concat(cuts...)...)
	return cmp.Or(errs...)
}
