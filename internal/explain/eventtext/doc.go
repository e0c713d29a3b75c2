// Package eventtext words the events of a cluster, and chooses their icons. The web UI, the
// terminal, the exports and a server's history all take their sentences from it.
//
// Sentence is the entry point. It words an event once, from the event's facts, the state before it
// and a Voice, which says what may be claimed to this reader. Callers do not edit the result.
package eventtext
