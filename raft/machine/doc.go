// Package machine defines [StateMachine], the interface that a program implements to have its state
// replicated (section 2 of the Raft paper). Package server/machinetest tests an implementation.
//
// # Optional interfaces
//
//   - [BatchApplier] applies many entries in one transaction, and [Resumer] keeps the state across
//     starts.
//   - [Viewer] and [Streamer] write snapshots in the background, and [Preparer] parses one only
//     once. [CloneReleaser] and the interfaces named Releasing... free what those hold.
//   - [Describer] labels commands in the web UI.
//   - [Freer] names the commands that free disk space.
//
// # The built-in machines
//
// [KV] is the key-value store, and [Ledger] is an append-only log. The Go client's methods take
// [Write] and [List], and return a [Page] or a [ChangeKind]. To use a KV through Server.Propose,
// encode a [Command] or a [Batch], and decode the [Result].
//
// The remaining functions, and most methods of KV, are for the host and the server.
package machine
