package quickjs

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// ErrorKind classifies an Error.
type ErrorKind int

// The kinds of Error. Steps, Memory and Stack are the limits.
const (
	Syntax    ErrorKind = iota + 1 // a script could not be parsed
	Exception                      // the script threw a value and did not catch it
	Steps
	Memory
	Stack
)

// rescueSteps is the number of steps in which the backtrace of a limit must be built.
const rescueSteps = 1_000_000

// Error is a failure of a script.
type Error struct {
	Kind ErrorKind
	// Name is the name of a thrown error, such as TypeError. It is empty for limits, and if the
	// thrown value is not an error.
	Name    string
	Message string
	// File, Line and Column are the position of the innermost frame of Stack that is in a loaded
	// script. They count from 1, and are zero if the position is unknown. QuickJS records positions
	// only for some statements and operations, so the position can precede the failing expression.
	File         string
	Line, Column int
	// Stack is QuickJS's backtrace, with a line "    at name (file:line:column)" for each frame.
	Stack string
}

// Error returns the position, the name and the message.
func (e *Error) Error() string {
	text := e.Message
	if e.Name != "" {
		text = e.Name + ": " + text
	}
	if e.Line == 0 {
		return text
	}
	return fmt.Sprintf("%s:%d:%d: %s", e.File, e.Line, e.Column, text)
}

var limitMessages = map[ErrorKind]string{
	Steps:  "the code ran for too many steps without returning",
	Memory: fmt.Sprintf("the code used more than %d MiB of memory", MaxMemory>>20),
	Stack:  "the code nested its calls or its data too deeply",
}

// exception removes the pending exception from the VM and describes it.
func (v *vm) exception(kind ErrorKind) error {
	e := &Error{Kind: kind}
	thrown := v.call(getException, v.context)
	if thrown>>32 == tagObject {
		e.Name, e.Message = v.property(thrown, "name"), v.property(thrown, "message")
		e.Stack = v.property(thrown, "stack")
	}
	if text, _ := v.takeString(thrown); e.Name == "" && e.Message == "" {
		e.Message = text
	}
	e.locate(v.files)
	return e
}

// property returns a property of an object as a string, or "" if it is undefined or throws.
func (v *vm) property(object uint64, name string) string {
	address := v.putStrings(name)
	value := v.call(getProperty, v.context, object, address)
	v.freeStrings(address)
	if value>>32 == tagUndefined {
		return ""
	}
	text, _ := v.takeString(value)
	return text
}

// finish ends a sequence of calls. It returns err, unless one of the calls trapped.
func (v *vm) finish(err error) error {
	if v.trap == nil {
		return err
	}
	v.failure = v.explainTrap()
	return v.failure
}

// explainTrap finds the limit that was reached, and where. A trap leaves QuickJS's list of frames
// intact, so a new error object has the backtrace of the interrupted code. The heap may be
// inconsistent; if that causes another trap, the position remains unknown.
func (v *vm) explainTrap() error {
	trap := v.trap
	v.trap = nil
	defer func() { v.trap = trap }()
	kind := ErrorKind(v.call32(Rescue, 0))
	if limitMessages[kind] == "" {
		return fmt.Errorf("QuickJS stopped unexpectedly: %w", trap)
	}
	e := &Error{Kind: kind, Message: limitMessages[kind]}
	v.call(Refuel, rescueSteps)
	v.call(setGCThreshold, v.runtime, math.MaxUint32)
	e.Stack = v.property(v.call(newError, v.context), "stack")
	e.locate(v.files)
	return e
}

// locate sets the position from the innermost frame that is in one of the files.
func (e *Error) locate(files []string) {
	for frame := range strings.Lines(e.Stack) {
		rest, column := cutNumber(strings.TrimRight(frame, ")\n"))
		rest, line := cutNumber(rest)
		for _, file := range files {
			if line > 0 && (strings.HasSuffix(rest, "("+file) ||
				strings.HasSuffix(rest, "at "+file)) {
				e.File, e.Line, e.Column = file, line, column
				return
			}
		}
	}
}

// cutNumber splits text at its last colon. The number is 0 if no number follows the colon.
func cutNumber(text string) (before string, number int) {
	colon := strings.LastIndexByte(text, ':')
	number, _ = strconv.Atoi(text[colon+1:])
	return text[:max(colon, 0)], number
}
