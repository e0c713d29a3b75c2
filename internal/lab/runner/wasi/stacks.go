package wasi

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
)

const (
	maxDetailLines = 60
	maxFrames      = 12 // max frames per goroutine in Failure.Detail
)

// userCode describes the user's source files, keyed by their paths in stack traces.
type userCode map[string]userFile

type userFile struct {
	name     string      // relative to the user's package
	lockedAt map[int]int // see lockedLines
}

// frame is a function call in the user's code.
type frame struct {
	function string // without the package, such as "(*Raft).ticker"
	where    string // such as "raft.go:217"
	lockedAt string // where this function acquired a lock that it appears to hold, or ""
}

// goroutine is one entry of a stack dump.
type goroutine struct {
	id     string
	state  string   // such as "chan send"
	frames []frame  // innermost first
	inside []string // package-qualified library functions below the innermost user frame
}

var goroutineHeader = regexp.MustCompile(`^goroutine (\d+) [^\[]*\[([^,\]]*)`)

// parseStacks parses a stack dump, and returns the goroutines that have a frame in the user's code.
func (c userCode) parseStacks(dump string) []goroutine {
	var all []goroutine
	function := ""
	for line := range strings.SplitSeq(dump, "\n") {
		location, isLocation := strings.CutPrefix(line, "\t")
		if !isLocation {
			if header := goroutineHeader.FindStringSubmatch(line); header != nil {
				all = append(all, goroutine{id: header[1], state: header[2]})
			}
			function = line[:max(strings.LastIndexByte(line, '('), 0)]
			if strings.HasPrefix(line, "created by ") {
				function = ""
			}
			continue
		}

		if len(all) == 0 || function == "" {
			continue
		}
		g := &all[len(all)-1]
		if f, ok := c.frame(function, location); ok {
			g.frames = append(g.frames, f)
		} else if len(g.frames) == 0 {
			g.inside = append(g.inside, function)
		}
	}

	return slices.DeleteFunc(all, func(g goroutine) bool { return len(g.frames) == 0 })
}

// frame parses a location such as "example/raft/raft.go:217 +0x1c".
func (c userCode) frame(function, location string) (frame, bool) {
	path, rest, _ := strings.Cut(location, ".go:")
	number, _, _ := strings.Cut(rest, " ")
	line, err := strconv.Atoi(number)
	file, ok := c[path+".go"]
	if !ok || err != nil {
		return frame{}, false
	}
	_, function, _ = strings.Cut(function[strings.LastIndexByte(function, '/')+1:], ".")
	f := frame{function: function, where: file.name + ":" + number}
	if locked := file.lockedAt[line]; locked != 0 {
		f.lockedAt = fmt.Sprintf("%s:%d", file.name, locked)
	}
	return f, true
}

func (g goroutine) isInside(suffixes ...string) bool {
	return slices.ContainsFunc(g.inside, func(function string) bool {
		return slices.ContainsFunc(suffixes,
			func(suffix string) bool { return strings.HasSuffix(function, suffix) })
	})
}

func (g goroutine) waitsForLock() bool {
	return g.isInside("Mutex).Lock", "Mutex).RLock")
}

func (g goroutine) isPolling() bool { return g.isInside(hooksPackage + ".Poll") }

// activity describes what a goroutine is doing.
func (g goroutine) activity() string {
	switch {
	case g.state == "running":
		return "is running"
	case g.waitsForLock():
		return "waits for a lock"
	case g.isPolling():
		return "loops without waiting"
	case g.isInside("(*ClientEnd).Call", ".SyncRPC"):
		return "waits for the reply to an RPC"
	case strings.HasPrefix(g.state, "chan send"):
		return "waits to send on a channel"
	case strings.HasPrefix(g.state, "chan receive"):
		return "waits to receive from a channel"
	case strings.HasPrefix(g.state, "select"):
		return "waits in a select statement"
	case g.isInside("(*Cond).Wait"):
		return "waits for a condition variable"
	case g.isInside("(*WaitGroup).Wait"):
		return "waits for a WaitGroup"
	case g.state == "sleep":
		return "sleeps"
	case g.state == "IO wait":
		return "waits for input"
	}
	return "is " + g.state
}

// locate sets Where and Detail from the first goroutine, which is the one that was running.
func locate(failure *step.Failure, goroutines []goroutine) {
	if len(goroutines) > 0 {
		failure.Where = goroutines[0].frames[0].where
		failure.Detail = describe(goroutines[:1])
	}
}

// describe lists the user's frames of goroutines. Goroutines with equal stacks are listed once.
func describe(goroutines []goroutine) string {
	var stacks []string
	counts, firstID := map[string]int{}, map[string]string{}
	for _, g := range goroutines {
		stack := " " + g.activity() + ":"
		for _, f := range g.frames[:min(len(g.frames), maxFrames)] {
			stack += "\n    " + f.where + " in " + f.function
			if f.lockedAt != "" {
				stack += ", after locking at " + f.lockedAt
			}
		}
		if len(g.frames) > maxFrames {
			stack += "\n    ..."
		}

		counts[stack]++
		if counts[stack] == 1 {
			stacks, firstID[stack] = append(stacks, stack), g.id
		}
	}

	var lines []string
	for _, stack := range stacks {
		title := "goroutine " + firstID[stack]
		if counts[stack] > 1 {
			title += fmt.Sprintf(" (and %d more)", counts[stack]-1)
		}
		lines = append(lines, strings.Split(title+stack, "\n")...)
	}
	return limitLines(lines)
}

func limitLines(lines []string) string {
	if len(lines) > maxDetailLines {
		lines = append(lines[:maxDetailLines-1], "...")
	}
	return strings.Join(lines, "\n")
}
