// Package history stores the important events of a live cluster, and groups them into episodes,
// such as a change of leader with its cause. A viewer that connects after an incident can then
// still see what happened.
//
// Each server has a Ring of its own events, which it persists. Its Witness adds what only that
// server can measure. The hub merges the rings of all servers, and sends them to the web UI, which
// derives the episodes. Events hold the evidence, so that an episode can be derived again when more
// evidence arrives.
//
//   - event.go: an event, and which trace events become one
//   - ring.go: the ring buffer
//   - topic.go: the classification of events whose kind does not identify them
//   - witness.go, witness_outage.go: a server's measurements of failovers, conditions and outages
//   - coverage.go: the period for which a server's evidence is complete
//   - facts.go: the encoding of events in a recording
//   - episode.go, episode_*.go: the episodes
//
// # Retention and rows
//
// A server persists its ring in the file named past. Some of the ring's slots are reserved for
// elections, so other events are evicted first, including those that explain an election. The web
// UI lists each episode as a row, and repetitions within a minute share a row. Above about 1.5
// requests a second, the requests that did not come from the viewer also share one.
//
// # The length of a failover
//
// Each server measures a failover on its own clock. The row of a leader change is updated when
// evidence arrives late, as from a server that was paused. docs/observing.md#what-happened defines
// the length, and the forms in which the row states it.
//
// # Outages
//
// The report of one server that is cut off proves nothing. An outage must therefore be reported by
// a majority of the voters, or by a leader before any successor was elected.
//
// To measure the time in which no server ran, each server writes the current time to the file named
// alive once a second. Only an upper bound is known after a machine has crashed, or if the process
// was killed on a system other than Linux.
package history
