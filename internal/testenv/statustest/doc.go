// Package statustest checks the statements of package status. Only tests import it.
//
// An Oracle wraps a simulated cluster, and judges a statement by its kind. It reads the simulator's
// own servers, disks, links and clients, and the messages on those links. It never reads an
// assessment or a trace.State, so that it shares no bug with them. It checks a prediction by
// running a copy of the cluster forward. Faults does the same for a recording of real servers, from
// the faults that were injected.
//
// True statements can still be the wrong reason, so the oracle also judges whole answers. In a copy
// of the cluster, it repairs every fault that an answer does not name. The copy must stay stuck.
//
// A kind without a check is an error; see Unchecked.
//
//   - oracle.go, truth.go, traffic.go: what is true
//   - future.go: what will happen
//   - check.go, check_*.go: the checks, in the order of the table
//   - reason.go, named_faults.go: whether an answer states the cause
//   - obstacle.go: refusals, and the order of the headline
//   - faults.go: the checks for recordings
//   - run.go, actions.go: random runs
//   - blind*.go, check_blind.go, check_health.go: runs whose faults the viewer must diagnose, as in
//     a live cluster
//   - sample.go: all statements of a moment
package statustest
