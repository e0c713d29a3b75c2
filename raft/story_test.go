package raft_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
)

// A story is a text: what is done, four dashes, what came out, and an empty line. It has the words
// of scenarios (raftarium scenario --grammar) where they mean the same, but time stands still and
// nothing moves by itself: a message waits until it is delivered, a write until it is saved.
//
//	nodes 3, preVote off, ...   the settings come first; a story may begin anew with them
//	campaign S1, kill S1, restart S1, disk S1 full, drop all from S1 to S2, hold, release
//	propose x=1 at S1, read x at S1, transfer S2 at S1, change learn S4 at S1
//	                            at names the server that is asked; the command is the value
//
// These words are those of stories alone:
//
//	led                         S1 leads and all are at rest; how that came is not told
//	add S4                      a server that nobody knows begins, empty
//	saved S1 term=3 vote=2 log=1,1,2 doubtful   S1 begins anew with this saved (or nothing)
//	stepDown S1                 S1 is about to stop
//	save S1 | save              the oldest write of S1, or all writes, become durable
//	fail S1                     the oldest write of S1 fails
//	deliver S1 S2 | deliver     the first message from S1 to S2, or the whole wire
//	again S1 S2                 the first message from S1 to S2 comes, and comes again
//	say S2 S1 term=3 append prev=1/1 ...   S1 gets a message that nobody has sent
//	settle [S3]                 all is delivered and saved, but for those who are apart
//	wait S1 50ms | run 50ms     time passes for S1, or for all, who notice one after the other
//	idle 50ms                   the same for all in small steps, so that none is woken late
//	unquiesce S1                the host of S1 has lost a connection
//	snapshot S1 text            S1 saves a snapshot
//	confuse S1                  S1's machine can read no snapshots; now it can again
//	abstain S2, join S2 S1      S2 waits to be added; it takes S1 as the only initial voter
//	suspend S2, found S2        S2 gets the input Suspend or Found, and keeps its voters
//	hang S1                     S1's machine applies no more entries
//	lose S1                     the bytes of S1's snapshots are gone
//	damage S1                   S1 dies, and its disk loses the last saved entry
//	tear S1                     S1 dies in the middle of a write, and starts again
//	copy S1, return S1          S1's disk is copied; S1 goes on with the copy, which has the
//	                            number of its incarnation too
//	status, wire                how all stand; what is on the wire
//
// What comes out are notes (deadlines and progress apart), writes, messages and answers.
func TestStoriesInText(t *testing.T) {
	for _, path := range stories(t) {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".txt"), func(t *testing.T) {
			text, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			got, _ := play(t, string(text))
			if *rewrite {
				if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
				return
			}
			want := strings.Split(string(text), "\n")
			for i, line := range strings.Split(got, "\n") {
				if i >= len(want) || line != want[i] {
					t.Fatalf("%s:%d: came out\n%s\ninstead of\n%s\n(-rewrite writes it anew)", path,
						i+1, line, append(want, "")[min(i, len(want))])
				}
			}
		})
	}
}

func stories(t *testing.T) []string {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no stories: %v", err)
	}
	return files
}

// told is what a story has made the core say.
type told struct {
	kinds   map[raft.NoteKind]bool
	reasons map[raft.Reason]bool
}

// hear takes note of what came out of a server.
func (h *told) hear(m *member) {
	for i := range m.notes {
		h.kinds[m.notes[i].Kind], h.reasons[m.notes[i].Why] = true, true
	}
	for i := range m.sent {
		switch b := m.sent[i].Body.(type) {
		case *raft.RequestVoteReply:
			h.reasons[b.Why] = true
		case *raft.AppendEntriesReply:
			h.reasons[b.Why] = true
		case *raft.ReadIndexReply:
			h.reasons[b.Why] = true
		}
	}
	for _, a := range m.answers {
		h.reasons[a.Why] = true
	}
}

// notGiven are the reasons that no story can have, and why.
var notGiven = map[raft.Reason]string{
	raft.WhyLogCompacted:  "of earlier recordings: a leader now says that it offers a snapshot",
	raft.WhyLogMismatch:   "stories use the standard rules; the lesson step-back has it",
	raft.WhyMachineFailed: "the host gives it, not the core",
	raft.WhyAbandoned:     "the host gives it, not the core",
	raft.WhyOldMember:     "the host gives it, not the core",
	raft.WhyUnannounced:   "the host gives it, not the core",
}

// Whatever the core can say, some story has made it say: each kind of note and each reason.
func TestStoriesSayEverything(t *testing.T) {
	all := told{map[raft.NoteKind]bool{}, map[raft.Reason]bool{}}
	for _, path := range stories(t) {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		_, h := play(t, string(text))
		for k := range h.kinds {
			all.kinds[k] = true
		}
		for why := range h.reasons {
			all.reasons[why] = true
		}
	}
	for _, k := range raft.NoteKinds() {
		if !all.kinds[k] {
			t.Errorf("no story has a note %v", k)
		}
	}
	// A reason that this version does not know is named by its number.
	for why := raft.WhyNone + 1; !strings.HasPrefix(why.Name(), "reason"); why++ {
		if all.reasons[why] == (notGiven[why] != "") {
			t.Errorf("reason %d, %s: told in a story: %v; said to be never given: %q", why,
				why.Name(), all.reasons[why], notGiven[why])
		}
	}
}

// play does what a story says and gives it with what came out.
func play(t *testing.T, text string) (string, *told) {
	t.Helper()
	var b, out strings.Builder
	r := &rig{t: t}
	heard := &told{map[raft.NoteKind]bool{}, map[raft.Reason]bool{}}
	output, did := false, false
	flush := func() {
		if did {
			fmt.Fprintf(&b, "----\n%s\n", out.String())
		}
		out.Reset()
		did = false
	}
	for _, line := range strings.Split(strings.TrimRight(text, "\n"), "\n") {
		switch {
		case line == "----":
			flush()
			output = true
		case output && line == "":
			output = false
		case output:
		case line == "" || strings.HasPrefix(line, "#"):
			b.WriteString(line + "\n")
		default:
			b.WriteString(line + "\n")
			did = true
			r.act(line, &out)
			r.show(&out, heard)
		}
	}
	flush()
	return b.String(), heard
}

// act does one line of a story.
func (r *rig) act(text string, out *strings.Builder) {
	r.t.Helper()
	f := strings.Fields(text)
	if verb := verbs()[f[0]]; verb != nil {
		r.begin()
		verb(r, &doing{t: r.t, words: f[1:], out: out})
		return
	}
	at := raft.NodeID(0)
	if k := len(f) - 2; k > 0 && f[k] == "at" {
		at, f = (&doing{t: r.t, words: f}).id(k+1), f[:k]
	}
	cfg := r.story
	if f[0] == "nodes" {
		cfg = &sim.Config{Raft: raft.DefaultConfig()}
		cfg.Raft.Caution = 0 // a story turns it on with "caution"
		cfg.Raft.ChunkSize, cfg.Raft.Trailing = 4, 0
	} else if cfg == nil {
		cfg = &sim.Config{Nodes: 9} // one may name a server that is not there
	}
	cmds, err := scenario.Line(strings.Join(f, " "), cfg)
	if err != nil {
		r.t.Fatalf("a story says %q: %v", text, err)
	}
	if len(cmds) == 0 {
		r.story = cfg
		return
	}
	r.begin()
	r.command(at, &cmds[0])
}

// begin starts the servers of a story whose settings are complete.
func (r *rig) begin() {
	if r.story != nil {
		beginStory(r)
	}
}

// doing is a line of a story behind its verb, and where to say what came of it.
type doing struct {
	t     testing.TB
	words []string
	out   *strings.Builder
}

// id gives the k-th word as a server; 0 if there is none.
func (d *doing) id(k int) raft.NodeID {
	if k >= len(d.words) {
		return 0
	}
	return raft.NodeID(number(d.t, strings.TrimPrefix(d.words[k], "S")))
}

func (d *doing) span(k int) raft.Time {
	return raft.Time(number(d.t, strings.TrimSuffix(d.words[k], "ms"))) * ms
}

func (d *doing) failed(ok bool, what string) {
	if !ok {
		fmt.Fprintf(d.out, "nothing to %s\n", what)
	}
}
