package wasi

import (
	"go/parser"
	"go/token"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

func TestPointsAreAtLocksAndSaves(t *testing.T) {
	const source = `package p
func (r *R) lock() func() { r.mu.Lock(); return r.mu.Unlock }
func (r *R) blockSize() int { r.mu.RLock(); defer r.mu.RUnlock(); return 1 } // lock
func (p *Persister) Save() { p.mu.Lock() }
func (r *R) f() {
	defer r.lock()() // lock
	defer r.mu.Lock()
	r.blockSize()
	go func() {
		r.cond.L.Lock() // lock
	}()
	select {
	case <-r.c:
		r.persister.Save(nil, nil) // save
	}
	if err := r.node.Send("disk", nil); err != nil { // save
		name = "disk"
	}
}
`
	h := pointHooks{importPath: "hooks", fset: token.NewFileSet(), wrappers: map[string]bool{}}
	file, err := parser.ParseFile(h.fset, "p.go", source, 0)
	if err != nil {
		t.Fatal(err)
	}
	h.findWrappers(file)
	changed := string(h.insert(file, "p.go", []byte(source)))
	if _, err := parser.ParseFile(h.fset, "", changed, 0); err != nil {
		t.Fatalf("%v in:\n%s", err, changed)
	}
	kinds := map[int]string{}
	for _, p := range h.points {
		kinds[p.Line] = map[bool]string{false: "lock", true: "save"}[p.Save]
	}
	for i, line := range strings.Split(changed, "\n") {
		_, want, _ := strings.Cut(line, "// ")
		if kinds[i+1] != want || strings.Contains(line, ".Point(") != (want != "") {
			t.Errorf("line %d has the point %q: %s", i+1, kinds[i+1], line)
		}
	}
}

func TestWaitingForAPausedGoroutineIsNoFailure(t *testing.T) {
	testenv.SkipIfShort(t) // lets a goroutine spin for a long time
	source, err := os.ReadFile("testdata/toy/main.go")
	if err != nil {
		t.Fatal(err)
	}
	before, _, _ := strings.Cut(string(source), "mu.Lock(); flag = true")
	p := startToy(t, step.Boot{})
	p.(step.Pausable).Pause(step.Pause{ID: 1,
		Point: step.Point{File: "main.go", Line: strings.Count(before, "\n") + 1}})
	r, now := p.Step(0, ask("spinOnLock")), raft.Time(0)
	for now < 3*sampleEvery {
		now += 100 * raft.Millisecond
		if r = p.Step(now, nil); r.Failure != nil || len(r.Messages) > 0 {
			t.Fatalf("at %d: %+v", now, r)
		}
	}
	p.(step.Pausable).Resume(1)
	p.Step(now+1, nil)
	if r = p.Step(now+raft.Second, nil); !slices.Equal(texts(r), []string{"woke"}) {
		t.Errorf("after the pause: %+v", r)
	}
}
