//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// errWrongResult marks a call that succeeded with a wrong result. Unlike other errors of a call, it
// fails the benchmark.
var errWrongResult = errors.New("wrong result")

// replicaService is the RPC interface through which the benchmark controls a replica.
type replicaService struct {
	replica
	database *database // nil if the state machine is accounts
	started  time.Time // when the library's start returned
}

// IsLeader reports whether the replica is the leader.
func (s replicaService) IsLeader(_ struct{}, leader *bool) error {
	*leader = s.isLeader()
	return nil
}

// Total returns the number of commands that the replica has applied.
func (s replicaService) Total(_ struct{}, total *uint64) (err error) {
	if s.database != nil {
		*total, err = s.database.total()
		return err
	}
	*total, err = s.total(context.Background())
	return err
}

// LoadRequest describes one round.
type LoadRequest struct {
	Kind    kind
	Callers int
	Length  time.Duration
}

// LoadResult is the result of one round.
type LoadResult struct {
	PerSecond         float64
	Fastest, P50, P99 time.Duration
	Succeeded, Failed uint64 // all calls, including those of the warm-up
	FirstError        string
}

// Load runs one round, with callers inside this process.
func (s replicaService) Load(req LoadRequest, result *LoadResult) error {
	operation, err := s.operation(req.Kind)
	if err != nil {
		return err
	}

	l := startLoad(context.Background(), req.Callers, operation)
	time.Sleep(warmUp)
	from := time.Now()
	time.Sleep(req.Length)
	to := time.Now()
	times, failed := l.finish(from, to)

	for _, err := range failed {
		if errors.Is(err, errWrongResult) {
			return err
		}
	}
	if len(times) == 0 {
		return fmt.Errorf("no call was completed in %v; errors: %v", req.Length,
			failed[:min(1, len(failed))])
	}

	*result = LoadResult{PerSecond: float64(len(times)) / to.Sub(from).Seconds(), Fastest: times[0],
		P50: harness.Percentile(times, 0.5), P99: harness.Percentile(times, 0.99),
		Succeeded: uint64(len(l.samples)), Failed: uint64(len(failed))}
	if len(failed) > 0 {
		result.FirstError = failed[0].Error()
	}
	return nil
}

// operation returns the function that the callers of a case repeat.
func (s replicaService) operation(k kind) (func(context.Context) error, error) {
	switch k {
	case databaseWrites:
		return s.database.writeRandom, nil
	case databaseReads:
		return s.database.writeProbe(context.Background())
	}
	return func(ctx context.Context) error {
		balance, err := s.propose(ctx, value())
		if err == nil && len(balance) != 8 {
			return fmt.Errorf("%w: %q is not a balance", errWrongResult, balance)
		}
		return err
	}, nil
}

// ObserveRequest describes what a replica measures while the leader runs a round.
type ObserveRequest struct {
	Length  time.Duration
	Profile string // the path of a CPU profile, or "" for none
}

// Observe waits for the warm-up, and returns the CPU seconds per second that the process uses in
// the rest of the round.
func (s replicaService) Observe(req ObserveRequest, cores *float64) error {
	time.Sleep(warmUp)
	stopProfile, err := startOwnProfile(req.Profile)
	if err != nil {
		return err
	}
	start := time.Now()
	before, errBefore := ownCPUTime()
	time.Sleep(req.Length)
	after, errAfter := ownCPUTime()
	*cores = (after - before).Seconds() / time.Since(start).Seconds()
	return errors.Join(errBefore, errAfter, stopProfile())
}

// Write writes each of the first count keys of the database once.
func (s replicaService) Write(count int, _ *struct{}) error {
	return parallel(context.Background(), count, s.database.write)
}

// AddBulk puts the bulk data into this replica's database.
func (s replicaService) AddBulk(_ struct{}, _ *struct{}) error { return s.database.addBulk() }

// AwaitSnapshot returns once the replica has saved its first snapshot.
func (s replicaService) AwaitSnapshot(_ struct{}, _ *struct{}) error {
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	return s.awaitSnapshot(ctx)
}

// Probe performs one write to the database, which Total does not count.
func (s replicaService) Probe(_ struct{}, _ *struct{}) error {
	_, err := s.database.writeProbe(context.Background())
	return err
}

// RestartResult describes the start of a replica's process.
type RestartResult struct {
	Started   time.Time // when the library's start returned
	CPU       time.Duration
	BytesRead uint64
}

// Restarted returns when the library started, and the CPU time and bytes read so far, and checks a
// sample of the bulk data.
func (s replicaService) Restarted(_ struct{}, result *RestartResult) error {
	cpu, errCPU := ownCPUTime()
	read, errRead := ownBytesRead()
	*result = RestartResult{s.started, cpu, read}
	for i := bulkPairs - 1; i >= 0; i -= bulkPairs / 100 {
		if err := s.database.expect(bulkPair(i)); err != nil {
			return err
		}
	}
	return errors.Join(errCPU, errRead)
}
