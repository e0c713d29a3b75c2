package wasi

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/raftarium/raftarium/internal/lab/step"
)

// maxCrash is the maximum number of bytes that are retained of the Go runtime's crash output.
const maxCrash = 256 << 10

// output splits a process's output into lines.
type output struct {
	stdout, stderr []byte // incomplete lines
	crash          []byte // the runtime's report of a panic or a fatal error
	written        int    // bytes in the current step
	lastPrint      string // last line printed in the current step, which often explains an exit
}

// countOutput adds size bytes to the step's output, and aborts the process if that exceeds the
// limit. It reports whether the process may continue.
func (p *process) countOutput(size int) bool {
	p.output.written += size
	if p.output.written > step.MaxOutput || len(p.output.stdout) > step.MaxOutput {
		p.abort(step.Output, fmt.Sprintf("wrote more than %d MiB without waiting",
			step.MaxOutput>>20))
	}
	return p.failure == nil
}

func (p *process) write(fd uint32, data []byte) {
	o := &p.output
	// The Go runtime starts its crash output with a separate write of one of these prefixes.
	if fd == stderrFD &&
		(o.crash != nil || string(data) == "panic: " || string(data) == "fatal error: ") {
		o.crash = append(o.crash, data[:min(len(data), maxCrash-len(o.crash))]...)
		return
	}
	if p.countOutput(len(data)) {
		p.split(fd == stdoutFD, data)
	}
}

func (p *process) split(isStdout bool, data []byte) {
	pending := &p.output.stderr
	if isStdout {
		pending = &p.output.stdout
	}
	mayBeMessage := isStdout && !p.isCourse()
	for len(data) > 0 {
		line, rest, complete := bytes.Cut(data, []byte("\n"))
		if !mayBeMessage {
			line = line[:min(len(line), step.MaxPrint-len(*pending))]
		}
		*pending, data = append(*pending, line...), rest
		if !complete {
			return
		}
		line, *pending = bytes.TrimSuffix(*pending, []byte("\r")), (*pending)[:0]
		if mayBeMessage && isMessage(line) {
			p.result.Messages = append(p.result.Messages, bytes.Clone(line))
			p.recorder.sent()
			p.watchdog.reset()
		} else {
			p.print(line)
		}
	}
}

func (p *process) print(line []byte) {
	p.output.lastPrint = string(line[:min(len(line), step.MaxPrint)])
	p.result.Prints = append(p.result.Prints, p.output.lastPrint)
}

// flushCrash treats buffered crash output as ordinary output. It is called when the process has
// survived the step, so the text only resembled a crash.
func (p *process) flushCrash() {
	p.split(false, p.output.crash)
	p.output.crash, p.output.lastPrint = nil, ""
}

// flushLines emits the unterminated last lines of a process that has exited.
func (p *process) flushLines() {
	for _, pending := range []*[]byte{&p.output.stdout, &p.output.stderr} {
		if len(*pending) > 0 {
			p.print(*pending)
		}
		*pending = nil
	}
}

// isMessage reports whether a line is a JSON object with the fields dest and body.
func isMessage(line []byte) bool {
	if !bytes.HasPrefix(bytes.TrimSpace(line), []byte("{")) {
		return false
	}
	var fields map[string]json.RawMessage
	return json.Unmarshal(line, &fields) == nil && fields["dest"] != nil && fields["body"] != nil
}
