package sequencesvg_test

import (
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/mermaid"
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/testenv/tracetest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/sequencesvg"
)

// FuzzDraw draws whatever events can be decoded, because a recording may contain anything.
func FuzzDraw(f *testing.F) {
	const length = 2 * raft.Second
	cluster, err := sim.New(sim.Swarm(1, length))
	if err != nil {
		f.Fatal(err)
	}
	run, _, err := cluster.Next(length, nil)
	if err != nil {
		f.Fatal(err)
	}
	for i, seed := range tracetest.Seeds(run) {
		f.Add(seed, uint8(i))
	}
	headers := []trace.Header{{}, cluster.Header(), {Engine: trace.LabEngine}, {Caps: trace.Looked}}
	f.Fuzz(func(t *testing.T, encoded []byte, choice uint8) {
		events := tracetest.Decode(encoded, 250)
		recorder := sequence.NewRecorder(&headers[choice%4], nil, 0)
		for i := range events {
			if i < int(choice/16) {
				recorder.Skip(&events[i])
			} else {
				recorder.Observe(&events[i])
			}
		}
		for _, o := range []sequence.Options{{}, {Unfold: []sequence.Range{recorder.Events()}},
			{Summary: true}, {MaxEvents: 9, Summary: choice&4 != 0, Until: uint64(choice)}} {
			d := recorder.Diagram(o)
			render(t, d)
			render(t, d.Slice(1, len(d.Rows)-1))
		}
	})
}

func render(t *testing.T, d *sequence.Diagram) {
	for row := range d.Rows {
		d.Describe(row)
	}
	_, _ = mermaid.Write(d) // it refuses a diagram that is empty or too large
	document := sequencesvg.Draw(d, sequencesvg.View{Width: 360}).Document()
	decoder := xml.NewDecoder(strings.NewReader(document))
	for {
		if _, err := decoder.Token(); errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			t.Fatalf("the picture is not well-formed: %v\n%s", err, document)
		}
	}
}
