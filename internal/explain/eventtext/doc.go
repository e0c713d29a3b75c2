// Package eventtext describes the events of a cluster in words, and chooses their icons. The web
// UI, the terminal, the exports and a server's history all take their sentences from it.
//
// Sentence is the entry point. It builds the final sentence from the event, the state before it and
// a Voice, which selects the wording and the explanations to include. Callers do not cut or
// reword the result.
package eventtext
