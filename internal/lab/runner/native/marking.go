package native

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"github.com/raftarium/raftarium/internal/lab/jsmark"
)

// markRequest is a line that the Node.js shim writes during a step, when Node.js loads one of the
// user's files. The shim then waits for a line with a markResponse.
type markRequest struct {
	Path string `json:"path"`
	Text string `json:"text"`
}

type markResponse struct {
	File int    `json:"file"` // the number by which the markers name the file
	Name string `json:"name"` // its name in traces
	Code string `json:"code"` // empty if the file must run without markers
}

// maxMarkedFiles bounds the memory for a program that generates a new file in each process.
const maxMarkedFiles = 1000

// markedFiles marks each JavaScript file once for all processes. It is safe for concurrent use.
type markedFiles struct {
	mu        sync.Mutex
	responses map[markRequest][]byte
	unmarked  []string // "NAME (REASON)" for each file that could not be marked
}

// mark returns the line that answers a request.
func (p *program) mark(r markRequest) []byte {
	m := &p.marked
	m.mu.Lock()
	defer m.mu.Unlock()
	if line, ok := m.responses[r]; ok {
		return line
	}
	if len(m.responses) == maxMarkedFiles {
		return []byte("{}\n")
	}
	response := markResponse{File: len(m.responses) + 1, Name: p.sourceName(r.Path)}
	var err error
	if response.Code, err = jsmark.Mark(r.Text, response.File); err != nil {
		m.unmarked = append(m.unmarked, fmt.Sprintf("%s (%v)", response.Name, err))
	} else {
		p.sources.add(map[string]string{response.Name: jsmark.Text(r.Text)})
	}
	if m.responses == nil {
		m.responses = map[markRequest][]byte{}
	}
	line, _ := json.Marshal(response)
	m.responses[r] = append(line, '\n')
	return m.responses[r]
}

// sourceName returns the path of a file relative to the directory of the script. Node.js resolves
// symbolic links in the paths of its modules.
func (p *program) sourceName(path string) string {
	script := p.command.target[0]
	if resolved, err := filepath.EvalSymlinks(script); err == nil {
		script = resolved
	}
	dir := filepath.Dir(script)
	if !isFile(script) && !isFile(script+".js") {
		dir = script // Node.js runs the directory's main file
	}
	name, err := filepath.Rel(dir, path)
	if err != nil {
		return filepath.Base(path)
	}
	return filepath.ToSlash(name)
}

// unmarkedFiles returns the files that have been loaded so far without markers, with the reasons.
func (m *markedFiles) unmarkedFiles() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.unmarked)
}
