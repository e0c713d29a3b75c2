package attach

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/adapter"
)

// program is a fake program with one adapter node and an HTTP server.
type program struct {
	*adapter.Node
	url string
}

// newPrograms starts one program for each name. The first program advertises the URLs of the
// others.
func newPrograms(t *testing.T, names ...string) (all []program) {
	var handlers []*adapter.Handler
	var urls []string
	for _, name := range names {
		n := adapter.New(name, "github.com/hashicorp/raft")
		n.Know(names...)
		h := adapter.NewHandler(n)
		mux := http.NewServeMux()
		mux.Handle(adapter.Path, h)
		s := httptest.NewServer(mux)
		t.Cleanup(func() {
			h.Close()
			s.Close()
		})
		n.Begin()
		n.Tell(trace.Started{Term: 1})
		n.End()
		all, handlers, urls = append(all, program{n, s.URL}), append(handlers, h), append(urls,
			s.URL)
	}
	handlers[0].Peers(urls...)
	return all
}

// record calls what between the node's Begin and End, so that it can record events.
func (p *program) record(what func()) {
	p.Begin()
	defer p.End()
	what()
}

func TestProgramsAreSeenWithShortNumbers(t *testing.T) {
	all := newPrograms(t, "blue", "red", "sea-green")
	c := begin(t, Config{URLs: []string{all[0].url}})
	until(t, c, "all three", func(s *trace.State) bool {
		return len(s.Nodes) == 3 && s.Nodes[0].Known && s.Nodes[1].Known && s.Nodes[2].Known
	})
	if found := header(t, c); len(found.Members) != 3 || found.Members[2].EngineID != "sea-green" ||
		found.Members[2].Address != "" {
		t.Errorf("viewers are told of the members %+v", found.Members)
	}
	conf := raft.Configuration{Voters: []raft.NodeID{adapter.Number("blue"),
		adapter.Number("red"), adapter.Number("sea-green")}}
	slices.Sort(conf.Voters)
	for i := range all {
		p := &all[i]
		p.record(func() {
			if p.Name == "red" {
				p.Tell(trace.Saved{Term: 1, Vote: p.ID})
				p.Note(raft.Note{Kind: raft.NoteBecameLeader, Term: 1})
			} else {
				p.Note(raft.Note{Kind: raft.NoteBecameFollower, Term: 1,
					Peer: adapter.Number("red")})
			}
			p.Note(raft.Note{Kind: raft.NoteConfigured, Config: conf.Pack()})
		})
	}
	until(t, c, "that red leads", func(s *trace.State) bool {
		conf := s.Nodes[0].Configuration()
		return s.Nodes[0].Leader == 2 && s.Nodes[1].Role == raft.Leader && s.Nodes[2].Leader == 2 &&
			len(conf.Voters) == 3 && conf.Voters[2] == 3 && factOf(&s.Nodes[2],
			"Name") == "sea-green"
	})
}

func TestAMistypedMemberOfAProgramIsAnError(t *testing.T) {
	all := newPrograms(t, "blue", "red")
	_, err := Open(t.Context(), Config{URLs: []string{all[0].url},
		Members: map[string]string{"rde": all[1].url}})
	if err == nil || !strings.Contains(err.Error(), "rde") || !strings.Contains(err.Error(),
		"red") {
		t.Errorf("got %v", err)
	}
}

// TestAProgramKeepsItsStreamWhenItIsFoundElsewhereToo finds a node at a second URL, as happens when
// a load balancer is named.
func TestAProgramKeepsItsStreamWhenItIsFoundElsewhereToo(t *testing.T) {
	all := newPrograms(t, "1")
	c := begin(t, Config{URLs: []string{all[0].url}})
	until(t, c, "the node", func(s *trace.State) bool { return node(s, 1).Known })
	n := adapter.Member{Name: "1", Number: 1}
	balancer := []programStatus{{adapter.Status{Nodes: []adapter.Member{n}}, "http://balancer.invalid"}}
	p := &programs{Cluster: c, joined: map[string]string{"1": all[0].url}}
	if p.shouldMove(n, balancer[0].at, balancer) {
		t.Error("a stream that works is given up")
	}
	clear(p.joined)
	if !p.shouldMove(n, balancer[0].at, balancer) {
		t.Error("a node without a stream is not read through the balancer")
	}
}

// header returns the trace header that a browser client receives first.
func header(t *testing.T, c *Cluster) trace.Header {
	t.Helper()
	s := httptest.NewServer(c)
	defer s.Close()
	conn, _, err := websocket.Dial(t.Context(), s.URL, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.CloseNow()
	for _, frame := range [][]byte{framing.Append(nil, 0, framing.Hello{Major: trace.Major,
		Credit: 1 << 20}),
		framing.Append(nil, 1, framing.Open{})} {
		if err := conn.Write(t.Context(), websocket.MessageBinary, frame); err != nil {
			t.Fatal(err)
		}
	}
	_, frame, err := conn.Read(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	_, body, err := framing.Decode(frame)
	h, ok := body.(framing.Header)
	if err != nil || !ok {
		t.Fatalf("the first frame is %+v, %v", body, err)
	}
	return h.Header
}

// TestEveryFieldIsRenumbered sets every NodeID field of each event to a hashed ID, and checks that
// all of them are replaced.
func TestEveryFieldIsRenumbered(t *testing.T) {
	red := adapter.Number("red")
	r := renumber{to: map[raft.NodeID]raft.NodeID{red: 7}, last: 7}
	conf := raft.Configuration{Voters: []raft.NodeID{red}, Learners: []raft.NodeID{3}}
	packed := conf.Pack()
	snapshot := raft.SnapshotRef{Config: packed}
	message := raft.Message{From: red, To: red, Body: &raft.InstallSnapshot{Snapshot: snapshot}}
	for _, body := range []trace.Body{
		trace.Decided{Note: raft.Note{Kind: raft.NoteConfigured, Peer: red, Config: packed}},
		trace.Sent{Message: message}, trace.Delivered{Msg: trace.EventID{Node: red}},
		trace.Dropped{Msg: trace.EventID{Node: red}},
		trace.Started{Vote: red, Members: []raft.NodeID{red}, Snapshot: snapshot},
		trace.Saved{Vote: red}, trace.Loaded{Snapshot: snapshot},
		trace.KeyFrame{State: &trace.State{Nodes: []trace.NodeState{{ID: red, Vote: red,
			Leader: red, SavedVote: red, HandsTo: red, Incoming: trace.Transfer{From: red},
			Members: []raft.NodeID{red}, Tally: []trace.Ballot{{Peer: red}}, Config: packed,
			Progress: []trace.Progress{{Peer: red}}, Snapshot: snapshot}}}},
	} {
		it := framing.StreamItem{Event: trace.Event{ID: trace.EventID{Node: red, Boot: 1, N: 1},
			Cause: trace.EventID{Node: red, Boot: 1, N: 1}, Body: body}, Received: &message}
		r.item(&it)
		text, err := json.Marshal(it)
		if err != nil {
			t.Fatal(err)
		}
		for _, left := range []string{strings.TrimPrefix(red.String(), "S"),
			string(mustJSON(t, packed))} {
			if strings.Contains(string(text), left) {
				t.Errorf("%v still has %s: %s", body.Kind(), left, text)
			}
		}
	}
	if got := string(r.text([]byte(`{"id":[` + red.String()[1:] + `,5]}`))); got != `{"id":[7,5]}` {
		t.Errorf("a text became %s", got)
	}
}

func mustJSON(t *testing.T, v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestProgramsThatCannotBeShownSayWhy(t *testing.T) {
	serve := func(status string) string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if status == "" || r.URL.Path != adapter.Path {
				http.NotFound(w, r)
				return
			}
			_, _ = w.Write([]byte(status))
		}))
		t.Cleanup(s.Close)
		return s.URL
	}
	for status, want := range map[string]string{
		"":                                "it serves nothing at /raftarium/",
		`{"raftarium":9}`:                 "uses version 9 of the events",
		`{"raftarium":1,"why":"No way."}`: "No way.",
	} {
		_, err := Open(t.Context(), Config{URLs: []string{serve(status)}})
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(),
			"\n") {
			t.Errorf("%s: %v; want %s", status, err, want)
		}
	}
}
