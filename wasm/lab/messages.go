//go:build js

package main

// The page sends {request: JSON}, and the worker sends {response: JSON}. The stage's frames are
// ArrayBuffers, which package worker handles.

import (
	"encoding/json"
	"syscall/js"

	"github.com/raftarium/raftarium/internal/lab/linelog"
	"github.com/raftarium/raftarium/internal/lab/verdict"
)

// request is a message from the page. Its Type is one of these:
//
//	load    download QuickJS from URI, and respond with "loaded"; the first request
//	test    cancel the current test, and test Code at Level; respond with "update"s
//	play    start a run of Code without faults; respond with "update"s
//	cancel  cancel the current test
//	lines   answer Query about a Branch of the run at URI; respond with "lines"
//	ping    respond with "pong"
type request struct {
	Type   string        `json:"type"`
	ID     int           `json:"id"` // of the job, from 1
	Code   string        `json:"code"`
	Level  string        `json:"level"`
	Seed   string        `json:"seed"` // decimal, or empty
	URI    string        `json:"uri"`
	Query  linelog.Query `json:"query"`
	Branch int           `json:"branch"`
	// SkipExamples makes a test start with the cluster, so that a failure has a run for the stage.
	SkipExamples bool `json:"skipExamples"`
}

// response is a message to the page. Apart from the responses to requests, there is the type
// "heartbeat": the worker is about to run the code of the job with this ID.
type response struct {
	Type   string          `json:"type"`
	ID     int             `json:"id,omitempty"`
	Update *update         `json:"update,omitempty"`
	Answer *linelog.Answer `json:"answer,omitempty"`
	Error  string          `json:"error,omitempty"`
}

// update is the state of a job. static/features/build/lab-worker.js documents the fields of each
// state; the fields that a state does not use are zero.
type update struct {
	State string `json:"state"`
	Final bool   `json:"final"` // no further update follows

	Phase string `json:"phase,omitempty"` // "examples" or "cluster"
	Done  int    `json:"done"`
	Total int    `json:"total"`

	Line   int    `json:"line"`
	Column int    `json:"column"`
	Text   string `json:"text,omitempty"`

	URI string `json:"uri,omitempty"`

	Shrunk       bool             `json:"shrunk"`
	Verdict      *verdict.Verdict `json:"verdict,omitempty"`
	Seed         uint64           `json:"seed,string,omitempty"`
	Trap         string           `json:"trap"`
	EarlierLevel string           `json:"earlierLevel,omitempty"`

	Examples         int            `json:"examples,omitempty"`
	Runs             int            `json:"runs,omitempty"`
	Traps            map[string]int `json:"traps,omitempty"`
	Messages         int            `json:"messages"`
	SimulatedSeconds float64        `json:"simulatedSeconds,omitempty"`
	NotChecked       []string       `json:"notChecked,omitempty"`
	Hash             string         `json:"hash,omitempty"`
}

func respond(r response) {
	text, _ := json.Marshal(r) // it has no values that JSON cannot represent
	js.Global().Call("postMessage", map[string]any{"response": string(text)})
}
