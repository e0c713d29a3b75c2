//go:build linux

package access

// This file starts the lab, and tries the routes of its page.

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing/denial"
)

var labLine = regexp.MustCompile(`/\?lab#token=(\w+)\n`)

// lab starts 'raftarium lab', and waits until it serves a run.
func (l *launcher) lab(p program) {
	solution, err := filepath.Abs("../../internal/lab/levels/testdata/complete/functions.js")
	must(l.t, err)
	p.kind, p.hasToken = lab, true
	process := l.command(&p, "lab --play", l.add(&p), solution)
	await(l.t, process, "the lab's URL", func() bool { return labLine.MatchString(process.Output()) })
	p.credentials = append(p.credentials, credential{"the lab's token", labLine.FindStringSubmatch(process.Output())[1], fullLevel})

	owner := &visit{program: &p, path: p.directPath(), credential: p.bestCredential()}
	await(l.t, process, "the lab's run", func() bool {
		p.labRun, _ = owner.readShow(l.t)
		return p.labRun != ""
	})
}

// readShow returns the ID of the run that the lab shows, and whether the visitor was admitted.
func (v *visit) readShow(t *testing.T) (run string, admitted bool) {
	options := websocket.DialOptions{HTTPHeader: v.header(false), Subprotocols: []string{"raftarium-lab"}}
	if v.credential.value != "" {
		options.Subprotocols = append(options.Subprotocols, v.credential.value)
	}
	var show struct{ Run string }
	admitted = v.dial(t, "/v1/lab", options, func(s socket) bool {
		_, text, err := s.Read(s.ctx)
		v.outcome = fmt.Sprint(err)
		if closed, _ := errors.AsType[websocket.CloseError](err); err != nil && !denial.Is(closed.Reason) {
			t.Errorf("/v1/lab, %s: %v", v.path.name, err)
		}
		return err == nil && json.Unmarshal(text, &show) == nil
	})
	return show.Run, admitted
}

func watchShows(t *testing.T, v *visit, _ route) bool {
	_, admitted := v.readShow(t)
	return admitted
}

func watchLabRun(t *testing.T, v *visit, _ route) bool {
	defer oneAtATime()() // the number of open runs is limited
	return v.watch(t, "/v1/lab/runs/"+v.program.labRun, false, func(*stream) bool { return true })
}
