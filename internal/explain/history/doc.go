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
package history
