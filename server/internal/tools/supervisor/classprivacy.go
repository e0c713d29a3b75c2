package supervisor

// Following a class needs no key, so nothing that derives from the live cluster's data may reach
// the pupils through it. They read the live cluster from its event stream, which checks their key.

import (
	"encoding/json"
	"net/url"
	"slices"
	"strings"
)

// sharedRun is what pupils may learn about the run that the presenter shows. It has either URI,
// Live or Why. See static/features/classroom/class-presenter.js.
type sharedRun struct {
	URI  string   `json:"uri,omitempty"`  // the link of a simulation
	Tour string   `json:"tour,omitempty"` // the lesson that the simulation belongs to
	Left *float64 `json:"left,omitempty"` // when the simulation left that lesson, in microseconds
	Live bool     `json:"live,omitempty"` // the run is the cluster of this server
	Why  string   `json:"why,omitempty"`  // one of reasonsNotShared
}

// The reasons why pupils cannot follow a run.
const (
	whyCopy      = "it is a copy of a real cluster, and only the presenter has its data"
	whyRecording = "it is a recording, and only the presenter has its file"
	whyElsewhere = "it is a cluster elsewhere"
	whyNoLink    = "it cannot be shared as a link"
)

// reasonsNotShared lists the only free texts that are forwarded. An error from the presenter's page
// could quote a key or a value.
var reasonsNotShared = []string{whyCopy, whyRecording, whyElsewhere, whyNoLink}

// publicRun returns the part of a presenter's run that pupils may receive.
func publicRun(text json.RawMessage) json.RawMessage {
	var run sharedRun
	switch err := json.Unmarshal(text, &run); {
	case err != nil:
		run = sharedRun{Why: whyNoLink}
	case run.Live:
		run = sharedRun{Live: true}
	case slices.Contains(reasonsNotShared, run.Why):
		run = sharedRun{Why: run.Why}
	case !strings.HasPrefix(run.URI, "sim:"):
		run = sharedRun{Why: whyNoLink}
	case isCopy(run.URI):
		run = sharedRun{Why: whyCopy}
	default:
		run.Why = ""
	}

	public, _ := json.Marshal(run) // every decoded value can be encoded
	return public
}

// isCopy reports whether a simulation starts from the state of a real cluster. Its link contains
// the presenter's commands, which include keys from that cluster's data, and hashes of the state.
func isCopy(uri string) bool {
	query, err := url.ParseQuery(strings.TrimPrefix(strings.TrimPrefix(uri, "sim:"), "?"))
	return err != nil || slices.Contains(query["store"], "moment")
}
