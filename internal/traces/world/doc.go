// Package world computes the state of a cluster from its events. Its Timeline keeps the events of
// a run and can go to any moment of them. Package internal/explain/eventtext describes the events
// in words.
//
// The fold does not judge. It takes every well-formed event, impossible ones too: wrong rules and
// gaps make those on purpose, and judging is package check's. What it cannot know it says: a node
// whose events are missing, or were not understood, is unknown until its next start or key frame.
package world
