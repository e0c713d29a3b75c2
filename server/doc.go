// Package server replicates a program's state machine with Raft. It includes the log, snapshots,
// the connections between servers and an HTTP API, all on one port. The repository has two guides:
// docs/embedding.md builds a complete program, and docs/database.md keeps its state in a database.
//
// # Running a server
//
// Each process of a cluster runs one [Server]:
//
//  1. Call [New]. [Config] needs the server's own ID and Dir, and the Members, Cluster and Secret
//     that all servers share.
//  2. Pass your [machine.StateMachine] to [Server.RegisterStateMachine]. Without one, the server
//     runs the built-in key-value store. [Server.Handle] and [Server.Mount] add HTTP handlers.
//  3. Call [Server.Start], which does not wait for a leader. Watch [Server.Failed], which is closed
//     if the disk or the machine fails.
//  4. Call [Server.Shutdown]. The server never closes your machine, so do that afterwards.
//
// # Writing and reading
//
// These methods work on any server, and wait for a leader during an election:
//
//   - [Server.Propose] commits a command, and returns the machine's result.
//   - [Server.Read] passes a query to the machine. Such reads are linearizable, and run one at a
//     time between the commands.
//   - [Server.Barrier] waits until the machine has applied every entry that was committed before
//     the call. The program can then read its own database, concurrently with other reads and with
//     commands.
//
// Their error is a *[Problem]. If its Outcome is [raft.OutcomeUnknown], the command may have been
// applied, or may be applied later. The server does not deduplicate your commands, so retry such a
// command only if your machine recognizes duplicates.
//
// # The state machine
//
// Every server applies the same entries in the same order, so the machine must be deterministic.
// Package machinetest tests that. By default the machine starts empty, and the server rebuilds its
// state from the newest snapshot and the log. A machine with a large state, or in a database,
// should also implement these optional interfaces:
//
//   - [machine.BatchApplier] applies many entries in one transaction.
//   - [machine.Resumer] keeps the state across starts.
//   - [machine.Streamer] writes snapshots in the background.
//   - [machine.Preparer] parses a snapshot from the leader only once.
//
// # Ownership
//
// The server copies the slices and maps that it is given. The caller may reuse them as soon as a
// call returns, even if it was canceled, and may keep and modify whatever a call returns.
//
// Objects that cannot be copied are shared: the state machine, handlers, the Guard, the listener's
// address, the certificates inside a tls.Config, and the interfaces, functions and Log in Config.
package server
