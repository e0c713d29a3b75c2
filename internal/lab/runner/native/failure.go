package native

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
)

// maxDetail is the maximum number of lines in step.Failure.Detail.
const maxDetail = 60

var (
	// crashLine matches the line with which common runtimes report an uncaught error.
	crashLine = regexp.MustCompile(`^(panic: |fatal error: |Exception in thread |` +
		`thread .* panicked at |terminate called |[\w.]*(Error|Exception)( \[\w+\])?(: |$)|` +
		`\S+:\d+:in .*\(\S+\)$)`)
	outOfMemory = regexp.MustCompile(`heap out of memory|OutOfMemoryError`)

	// frameLocation matches the file name and line number in a stack frame.
	frameLocation = regexp.MustCompile(`([^\s/\\():"']+\.[a-zA-Z]{1,5})(?::|", line )(\d+)`)
	// frameColumn matches the column in a JavaScript stack frame, which line markers have shifted.
	frameColumn = regexp.MustCompile(`(:\d+):\d+(\)?)$`)
	// foreignFrame matches frames of runtimes, libraries and the shims.
	foreignFrame = regexp.MustCompile(shimDirPrefix + `|\bnode:|node_modules|site-packages|` +
		`/lib/(python|ruby)|/rustc/|\.cargo/|/src/runtime/|/pkg/mod/|at (java|jdk|kotlin|scala)\.`)
)

// exceeded returns the failure to report when a process exceeds the limit of the given kind.
func (l limits) exceeded(kind step.FailureKind) *step.Failure {
	f := &step.Failure{Kind: kind}
	switch kind {
	case step.BusyLoop:
		f.Text = fmt.Sprintf("ran for %v of processor time without waiting", l.busy)
	case step.Memory:
		f.Text = fmt.Sprintf("needed more than %d MiB of memory", l.memory>>20)
	case step.Output:
		f.Text = fmt.Sprintf("wrote more than %d MiB of output without a pause", l.output>>20)
	}
	return f
}

// exitFailure derives the cause of a process's exit from its status and its last printed lines.
func exitFailure(status exitStatus, prints []string, l limits) *step.Failure {
	f := &step.Failure{Kind: step.Exited, Text: "the process ended with " + status.text,
		Detail: strings.Join(prints, "\n")}
	if status.success {
		return f
	}
	if slices.ContainsFunc(prints, outOfMemory.MatchString) {
		f.Kind, f.Text = step.Memory, l.exceeded(step.Memory).Text
		return f
	}

	for i, line := range slices.Backward(prints) {
		if !crashLine.MatchString(line) {
			continue
		}

		f.Kind, f.Text = step.Panicked, line
		if strings.HasSuffix(line, ":") && i+1 < len(prints) { // Rust continues on the next line
			f.Text += " " + prints[i+1]
		}

		// Most runtimes print the stack after the error, innermost frame first. Python prints it
		// before the error, innermost frame last.
		f.Where = userLocation(prints[i:])
		if f.Where == "" {
			before := slices.Clone(prints[:i])
			slices.Reverse(before)
			f.Where = userLocation(before)
		}
		break
	}
	return f
}

// userLocation returns the first file and line in a stack trace that belongs to the user's code.
func userLocation(lines []string) string {
	for _, line := range lines {
		m := frameLocation.FindStringSubmatch(line)
		if m != nil && !foreignFrame.MatchString(line) {
			return m[1] + ":" + m[2]
		}
	}
	return ""
}

// addNodeStack sets Where and Detail from a JavaScript stack trace.
func addNodeStack(f *step.Failure, lines []string) {
	var frames []string
	for _, line := range lines {
		if strings.HasPrefix(line, "    at ") && !foreignFrame.MatchString(line) {
			frames = append(frames, frameColumn.ReplaceAllString(line, "$1$2"))
		}
	}
	f.Where, f.Detail = userLocation(frames), strings.Join(frames, "\n")
}

// truncateFailure truncates the untrusted texts of a failure to the limits documented in package
// step.
func truncateFailure(f *step.Failure) *step.Failure {
	cut := func(line string) string { return line[:min(len(line), step.MaxPrint)] }
	text, _, _ := strings.Cut(f.Text, "\n")
	lines := strings.SplitN(f.Detail, "\n", maxDetail+1)
	lines = lines[:min(len(lines), maxDetail)]
	for i, line := range lines {
		lines[i] = cut(line)
	}
	return &step.Failure{Kind: f.Kind, Text: cut(text), Where: cut(f.Where),
		Detail: strings.Join(lines, "\n")}
}
