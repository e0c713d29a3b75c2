package swarmrun

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/runs/swarm"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/server/internal/tools/outfile"
)

// Failure describes a seed that failed. The seed and the hash are strings, because many JSON
// parsers round 64-bit numbers.
type Failure struct {
	Seed     string  `json:"seed"`
	Verdict  string  `json:"verdict"`
	Check    string  `json:"check"`
	Text     string  `json:"text"`
	Second   float64 `json:"second"`
	Events   uint64  `json:"events"`
	Hash     string  `json:"hash"`
	Command  string  `json:"command"`
	Link     string  `json:"link"`
	Scenario string  `json:"scenario,omitempty"` // the path of the minimized scenario
}

// failure describes how to reproduce a failed run, and saves it as a minimized scenario.
func (o *Options) failure(cfg sim.Config, r *swarm.Result) (*Failure, error) {
	f := &Failure{Seed: strconv.FormatUint(r.Seed, 10), Verdict: r.Verdict.String(),
		Check: r.Check, Text: r.Text, Second: float64(r.At) / float64(raft.Second),
		Events:  r.Events,
		Hash:    fmt.Sprintf("%016x", r.Hash),
		Command: fmt.Sprintf("raftarium swarm --from %d --seeds 1", r.Seed),
		Link:    "/" + strings.TrimPrefix(cfg.URI(), "sim:")}
	if o.MaxShrinkRuns == 0 {
		return f, nil
	}

	judge, broken := scenario.Breaks(r.Check), r.Check
	if r.Verdict == swarm.NotAlive {
		judge, broken = swarm.Stuck, ""
	}
	k, failed, err := scenario.Record(cfg, r.At+raft.Second, judge)
	if err != nil || !failed {
		return f, err
	}

	small, _ := scenario.Shrink(k, judge, o.MaxShrinkRuns)
	title := fmt.Sprintf("Seed %d: %s", r.Seed, r.Check)
	f.Scenario = filepath.Join(o.Dir, fmt.Sprintf("seed-%d.txt", r.Seed))

	err = os.MkdirAll(o.Dir, 0o755)
	if err == nil {
		file := outfile.Target{Path: f.Scenario}
		err = file.WriteFile([]byte(small.Text(title, broken)), outfile.Shared)
	}
	if kept, ok := errors.AsType[*outfile.ProtectedError](err); ok { // swarm has no --force
		err = fmt.Errorf("%s %s; move it, or name another directory with --out", kept.Path,
			kept.Reason)
	}
	if err != nil {
		return nil, fmt.Errorf("writing the scenario of seed %d: %w", r.Seed, err)
	}
	return f, nil
}
