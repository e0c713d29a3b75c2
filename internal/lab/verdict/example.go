package verdict

// Example describes a small case in which one server, S1, did not do what Raft requires.
type Example struct {
	// Level is the number of the level whose rule the example tests. The mistake may be elsewhere.
	Level int `json:"level"`
	// Passed is the number of examples that ran before this one, and Total the number of all.
	Passed int `json:"passed"`
	Total  int `json:"total"`

	Given    []Row `json:"given"` // the state before, and then what happened to the server
	Required Row   `json:"required"`
	Actual   Row   `json:"actual"`

	// Calls are the calls of handlers that the example is about, in the order in which they ran.
	Calls []Call `json:"calls,omitempty"`
}

// Row is one line in the picture of an example. Only Label is always set.
type Row struct {
	Label string `json:"label"`
	// Entries is nil if the row shows no entries, and empty if it shows that there are none.
	Entries []Entry `json:"entries,omitzero"`
	Message bool    `json:"message,omitempty"` // the row is a message, and not a server's state
	Fields  []Field `json:"fields,omitempty"`
	Note    string  `json:"note,omitempty"`
}

// Entry is a log entry in a Row.
type Entry struct {
	Index int `json:"index"`
	Term  int `json:"term"` // 0 if the entry exists, but could not be observed
	// Command is a letter that stands for the command. It is empty for a no-op, or if Term is 0.
	Command   string `json:"command"`
	Committed bool   `json:"committed,omitempty"`
	Wrong     bool   `json:"wrong,omitempty"`
}

// Field is a field of a message or of the server. Its name and value are not translated.
type Field struct {
	Name  string `json:"name"`
	Value string `json:"value"`
	Wrong bool   `json:"wrong,omitempty"`
}

// Call is one call of a handler, with the lines that ran in it.
type Call struct {
	Handler string      `json:"handler"`
	Lines   []ValueLine `json:"lines"`
}

// ValueLine is one execution of a line, with the values that it computed.
type ValueLine struct {
	Number int    `json:"line"`
	Values string `json:"values,omitempty"`
	// Wrong is set only if the line threw the error, or is the wrong field of a request.
	Wrong bool `json:"wrong,omitempty"`
}
