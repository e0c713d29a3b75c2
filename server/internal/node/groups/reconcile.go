package groups

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	// catalogInterval is the minimum time between two attempts to read or write the catalog.
	catalogInterval = 100 * time.Millisecond
	// membersInterval is how often each group's membership is compared with the first group's.
	membersInterval = 500 * time.Millisecond
	// pollInterval is how often a waiting HTTP request polls the status of a group.
	pollInterval = 10 * time.Millisecond
	// startFailureInterval is how often the log repeats that a group could not be started.
	startFailureInterval = time.Minute
)

// Reconcile keeps the additional groups consistent with the first group. It adds Config.Groups to
// the catalog, starts every group that appears in the catalog, and copies membership changes from
// the first group to the groups that this server leads. It returns when ctx is cancelled and all
// its goroutines have exited.
func (s *Set) Reconcile(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	if s.first.api.HoldsGroups() {
		wg.Go(func() { s.watchCatalog(ctx) })
		wg.Go(func() { s.addConfigured(ctx) })
	}
	tick := time.NewTicker(membersInterval)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			s.syncMembers(ctx)
		case <-ctx.Done():
			return
		}
	}
}

// addConfigured adds the groups in Config.Groups to the catalog. It retries transient errors.
func (s *Set) addConfigured(ctx context.Context) {
	defer s.configured.Store(true)
	for _, name := range s.first.cfg.Groups {
		req := wire.GroupRequest{Name: name, Machine: s.first.cfg.Machine}
		for name != wire.FirstGroup && ctx.Err() == nil {
			err := s.first.api.AddGroup(ctx, req)
			if err == nil {
				break
			}
			if p := respond.ProblemOf(err); !p.Retry && p.Outcome != raft.OutcomeUnknown {
				s.log.Error("could not add a group", "group", name, "why", err.Error())
				break
			}
			timeutil.Sleep(ctx, catalogInterval)
		}
	}
}

// watchCatalog rereads the catalog whenever the first group has applied entries, and starts any new
// groups.
func (s *Set) watchCatalog(ctx context.Context) {
	node := s.first.node
	var seen raft.Index
	for ctx.Err() == nil {
		changed := node.StatusChanged()
		if applied := node.Status().Applied; applied != seen && s.startMissing(ctx) {
			seen = applied
		}
		if seen == node.Status().Applied {
			select {
			case <-changed:
			case <-ctx.Done():
			}
		}
		timeutil.Sleep(ctx, catalogInterval)
	}
}

// startMissing starts the groups in the catalog that this server does not run yet. It reports
// whether there is nothing left to retry.
func (s *Set) startMissing(ctx context.Context) bool {
	list, err := s.first.api.KnownGroups(ctx)
	if err != nil {
		return false // the node is shutting down
	}
	if err := s.first.cfg.checkCanAddGroups(); err != nil && len(list) > 0 {
		// A member with a built-in store has added them.
		s.refusedGroups.Do(func() {
			s.log.Error("the cluster has groups that this server cannot run", "why", err.Error())
		})
		return true
	}

	complete := true
	for name, f := range list {
		if !s.isMissing(name) {
			continue
		}
		g, err := s.openGroup(ctx, name, f)
		if err != nil {
			complete = false
			s.logStartFailure(name, err)
			timeutil.Sleep(ctx, time.Second)
			continue
		}

		s.log.Info("a group was added", "group", name)
		g.start()
		s.insert(g)
	}
	return complete
}

// logStartFailure logs why a group could not be started. The start is retried every second, but
// logged only once per startFailureInterval.
func (s *Set) logStartFailure(name string, err error) {
	level := slog.LevelDebug
	if time.Since(s.loggedStartFailure[name]) >= startFailureInterval {
		s.loggedStartFailure[name] = time.Now()
		level = slog.LevelError
	}
	s.log.Log(context.Background(), level, "could not begin a group; trying again",
		"why", err.Error())
}

// isMissing reports whether this server has yet to start a group that the catalog names.
func (s *Set) isMissing(name string) bool {
	return catalog.CheckName(name) == nil && s.find(name) == nil
}
