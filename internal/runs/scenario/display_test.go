package scenario

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestLayoutAndSpotlight(t *testing.T) {
	s, err := Parse("x", "title t\nlayout rows\n> One.\n? Two?\n+ a\n- b\n= c\n"+
		"spotlight S2  e2@3\nrun 1ms\n> Three.")
	if err != nil {
		t.Fatal(err)
	}
	if s.Layout != "rows" || len(s.Steps) != 3 || s.Steps[0].Spotlight != "S2 e2@3" ||
		s.Steps[2].Spotlight != "" {
		t.Errorf("layout %q, steps %+v", s.Layout, s.Steps)
	}
	for lines, want := range map[string]string{
		"layout square":              "ring",
		"show logs":                  "serials",
		"light S1":                   "must directly follow a caption",
		"spotlight S1":               "must directly follow a caption",
		"> a\nrun 1ms\nspotlight S1": "must directly follow a caption",
		"> a\nspotlight":             "expected a text",
	} {
		_, err := Parse("x", "title t\n"+lines)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want an error with %q", lines, err, want)
		}
	}
}

func TestVerify(t *testing.T) {
	s, err := Parse("x", "title t\nnodes 3\ncampaign S1\nrun 100ms")
	if err != nil {
		t.Fatal(err)
	}
	p, err := s.Play()
	if err != nil {
		t.Fatal(err)
	}
	const end = 100 * raft.Millisecond
	events, _, err := p.Next(end, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		conditions string
		since      raft.Time
		want       string // in the error; empty if the conditions hold
	}{
		{"leader S1 and term = 1 on all and holds all", 0, ""},
		{"event becameLeader on S1", 0, ""},
		{"event becameLeader on S1", end / 2, "does not hold"},
		{"term = 1 and no leader", 0, `"no leader" does not hold`},
		{"leader S1 S2", 0, "S2"},
	} {
		err := Verify(c.conditions, p.Header(), events, c.since)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q since %d: got %v, want %q", c.conditions, c.since, err, c.want)
		}
	}
}
