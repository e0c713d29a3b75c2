// Package verdict defines what the lab reports about a program: in the terminal, as JSON, and on
// the page. All texts are plain text, and some contain the program's own output.
package verdict

// Verdict describes one run in which a program broke a rule or made no progress.
type Verdict struct {
	Program string `json:"program"`
	Seed    uint64 `json:"seed,string"`
	Kind    Kind   `json:"kind"`
	// Check is the violated property's name, as defined in package check, or the kind of crash.
	Check string `json:"check"`
	// Title names the first wrong decision: "S2 deleted an entry that it had acknowledged".
	Title  string `json:"title"`
	Server uint32 `json:"server,omitempty"` // the server that made it; 1 is S1
	At     int64  `json:"atMicros"`         // when it made it
	End    int64  `json:"endMicros"`        // when the run ends, after the last step of Story

	Story   []Step  `json:"story"`
	Rule    string  `json:"rule"`              // the rule in our own words
	Section string  `json:"section,omitempty"` // of the paper
	Exhibit string  `json:"exhibit,omitempty"` // the name of a similar bug in the museum
	Prints  []Print `json:"prints,omitempty"`  // the server's own output from around At
	Detail  string  `json:"detail,omitempty"`  // stack traces

	Servers  int `json:"servers"`
	Faults   int `json:"faults"`
	Messages int `json:"messages"` // in this run
	// OriginalMessages is the number of messages before the run was shrunk.
	OriginalMessages int `json:"originalMessages"`
}

// Kind is the class of a verdict.
type Kind string

// The kinds of verdict.
const (
	Safety   Kind = "safety"   // a rule of Raft was broken
	Liveness Kind = "liveness" // a healthy cluster made no progress
	Crash    Kind = "crash"    // a panic, a deadlock, a busy loop or an exceeded limit
)

// Step is one numbered sentence of a story.
type Step struct {
	At     int64  `json:"atMicros"`
	Server uint32 `json:"server,omitempty"` // where it happens
	Text   string `json:"text"`
	// From and SentAt are set if the step is the arrival of a message at Server.
	From   uint32 `json:"from,omitempty"`
	SentAt int64  `json:"sentAtMicros,omitempty"`
	// Wrong marks the wrong decision.
	Wrong bool `json:"wrong,omitempty"`
	// Inferred marks a step that was not observed, but follows from what the server did later.
	Inferred bool `json:"inferred,omitempty"`
}

// Print is a line that a server printed.
type Print struct {
	At     int64  `json:"atMicros"`
	Server uint32 `json:"server"`
	Text   string `json:"text"`
}
