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
	// FieldLines is empty, or has one element for each of Result.Messages. See FieldLine.
	FieldLines []map[string]int `json:"-"`
}

// FieldLine returns the number of the source line that set a field of Result.Messages[message], or
// 0 if that was not recorded. The line may be in the middle of a statement. The trace may be nil.
func (t *Trace) FieldLine(message int, field string) int {
	if t == nil || message < 0 || message >= len(t.FieldLines) {
		return 0
	}
	return t.FieldLines[message][field]
}

// Line is one execution of a statement.
type Line struct {
	// File is the slash-separated name under which Info.Source finds the file. It is empty for
	// changes that cannot be attributed to a statement, such as the initial values.
	File   string `json:"file,omitempty"`
	Number int    `json:"line,omitempty"` // the statement's first line, from 1
	// Thread identifies the goroutine, thread or task within its process. It is 0 if unknown.
	Thread int `json:"thread,omitempty"`
	// Probe is true if the statement ran only because the lab was observing the program, as when
	// it polls GetState or reads the persister.
	Probe bool `json:"-"`
	// Condition is "true" or "false" if the statement is a condition whose outcome is known.
	Condition string `json:"condition,omitempty"`
	// Saved is true if the statement changed the server's saved state.
	Saved bool `json:"saved,omitempty"`
	// FiresInMillis is the rounded duration of a timer that the statement set, if that is known.
	FiresInMillis int `json:"firesInMillis,omitempty"`
	// Changes are the changes that the statement made to the server's variables. Applying all
	// changes of a process in order yields its variables at any moment.
	Changes []Change `json:"changes,omitempty"`
	// Values are what the statement computed, in that order. Only a program with Info.Handlers
	// records them.
	Values []Value `json:"values,omitempty"`
}

// Value is a value to show beside a line: the arguments of a function, a local variable, a
// condition with its operands, a field of an object, or a result.
type Value struct {
	// Line is the number of the source line. It differs from the statement's for the later lines
	// of a statement, and for arguments, which belong to the first statement of their function.
	Line int `json:"line"`
	// Text is in the notation of the program's language, such as "known = 2" or "1 !== 1: false".
	Text string `json:"text"`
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
