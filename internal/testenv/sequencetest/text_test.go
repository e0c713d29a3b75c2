package sequencetest

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/sequencesvg"
)

func TestKeysAndValuesStayTextAndStayInThePicture(t *testing.T) {
	texts := []string{`<b class="x">`, `a&b 'c' ]]>`, "two\nlines", "\x00\x1b\xff\uffff",
		strings.Repeat("W", 200), strings.Repeat("键", 60)}
	cfg := sim.DefaultConfig()
	cfg.Clients = 0
	v := simulate(t, cfg)
	v.Seek(raft.Second)
	for _, text := range texts {
		for _, kind := range []trace.CommandKind{trace.CommandPropose, trace.CommandRead} {
			v.Do(trace.Command{Kind: kind, Key: text, Value: text})
			v.Seek(v.now + 100*raft.Millisecond)
		}
	}
	d := v.Recorder(0, len(v.Events)).Diagram(sequence.Options{})
	if len(d.Bars) != 2*len(texts) {
		t.Fatalf("want %d requests, got:\n%s", 2*len(texts), describe(d))
	}
	for _, width := range widths {
		if err := CheckPicture(d, sequencesvg.View{Width: width}); err != nil {
			t.Error(err)
		}
	}
	document := sequencesvg.Draw(d, sequencesvg.View{}).Document()
	if err := CheckDocument(d, sequencesvg.View{}); err != nil || strings.Contains(document, "<b ") ||
		!strings.Contains(document, "&lt;b") {
		t.Errorf("the document does not have the markup as text (%v)", err)
	}
}
