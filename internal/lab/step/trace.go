package step

// Trace records the statements of the user's code that a process executed in one step. A process
// records it only if it was started with Boot.Trace. Recording does not change what the process
// does. The contents are untrusted input.
type Trace struct {
	// Lines are the statements in the order of their execution, at most MaxLines of them.
	Lines []Line `json:"lines"`
	// Omitted is the number of executed statements that did not fit into Lines. Their changes are
	// added to the last element of Lines as if a statement with no File had made them.
	Omitted int `json:"omitted,omitempty"`
	// SentBy has one element for each of Result.Messages. It is the index in Lines of the last
	// statement that the sending thread executed before the message was sent, or -1 if that is
	// unknown.
	SentBy []int `json:"sentBy,omitempty"`
}

// Line is one execution of a statement.
type Line struct {
	// File is the slash-separated name under which Info.Source finds the file. It is empty for
	// changes that cannot be attributed to a statement, such as the initial values.
	File   string `json:"file,omitempty"`
	Number int    `json:"line,omitempty"` // the statement's first line, from 1
	// Thread identifies the goroutine, thread or task within its process. It is 0 if unknown.
	Thread int `json:"thread,omitempty"`
	// Condition is "true" or "false" if the statement is a condition whose outcome is known.
	Condition string `json:"condition,omitempty"`
	// Saved is true if the statement changed the server's saved state.
	Saved bool `json:"saved,omitempty"`
	// FiresInMillis is the rounded duration of a timer that the statement set, if that is known.
	FiresInMillis int `json:"firesInMillis,omitempty"`
	// Changes are the changes that the statement made to the server's variables. Applying all
	// changes of a process in order yields its variables at any moment.
	Changes []Change `json:"changes,omitempty"`
}

// Change is a new value of one of the server's variables. A nested value is flattened into one
// variable for each scalar and one for the length of each list or map.
type Change struct {
	// Name is the path from the server's state, such as "currentTerm", "matchIndex[2]" or
	// "log[3].Term".
	Name string `json:"name"`
	// Length is true if the variable is the number of elements in the list or map called Name.
	Length bool `json:"length,omitempty"`
	// Old and New are a decimal number, "true", "false", a quoted string, or the language's word
	// for null. They are empty if the variable did not exist before, or no longer exists.
	Old string `json:"old,omitempty"`
	New string `json:"new,omitempty"`
}

// MaxLines is the maximum length of Trace.Lines.
const MaxLines = 4096
