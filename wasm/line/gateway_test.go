package line

import (
	"testing"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/framing/denial"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	gatewayURI = "ws://h:8080"
	oddToken   = "se cret/#"
)

// openAt returns a line that has received a header and three events at an address.
func openAt(t *testing.T, uri string, h trace.Header) (*Line, *page) {
	p := &page{t: t}
	l := New(1, Address{URI: uri, Token: oddToken, PageHost: "h:8080"}, p)
	l.Call()
	respond(l, h)
	l.Feed(events(1, 2, 3))
	return l, p
}

func respond(l *Line, h trace.Header) {
	l.Greet()
	l.Feed(header(h))
}

func (p *page) lastDial() string { return p.dials[len(p.dials)-1] }

func TestALineWaitsForItsGateway(t *testing.T) {
	fromRun, fromProduct := cluster('a'), cluster('a')
	fromRun.Title, fromProduct.Engine = "a local cluster", "etcd"
	fromMember := cluster('a')
	fromMember.Title = "seen from S1"
	fromAttach := fromMember
	fromAttach.Members = []trace.Member{{ID: 1, Name: "S1"}}

	for name, gateway := range map[string]struct {
		uri    string
		header trace.Header
	}{
		"run":                 {gatewayURI, fromRun},
		"run on another host": {"ws://other:8080", fromRun},
		"another product":     {gatewayURI, fromProduct},
		"a group of run":      {gatewayURI + "/v1/groups/g/watch", fromMember},
		"attach":              {gatewayURI, fromAttach},
	} {
		l, p := openAt(t, gateway.uri, gateway.header)
		for range mostTries + 1 {
			l.Drop("No connection.")
		}
		if !l.Retrying() || l.Lost() != "No connection. Trying again." || l.Where() != gateway.uri {
			t.Errorf("%s: retrying %v at %s: %q", name, l.Retrying(), l.Where(), l.Lost())
		}
		for i := 1; i < len(p.dials); i++ {
			if p.dials[i] != gateway.uri || p.waits[i] < firstWait || p.waits[i] > 2*raft.Second {
				t.Fatalf("%s: try %d went to %s after %d µs", name, i, p.dials[i], p.waits[i])
			}
		}
		if l.LostAt() != 3*raft.Millisecond {
			t.Errorf("%s: lost at %d µs, want the time of the last event", name, l.LostAt())
		}
	}
}

func TestADifferentClusterAtHomeReplacesTheOldOne(t *testing.T) {
	for _, uri := range []string{gatewayURI, "ws://h:7001"} {
		l, p := openAt(t, uri, cluster('a'))
		for l.Drop("Gone."); p.lastDial() != uri; {
			respond(l, cluster('b'))
			if got := l.TakeReplacement(); got != "" {
				t.Fatalf("%s: the cluster at a member's address is offered as %s", uri, got)
			}
		}

		respond(l, cluster('b'))
		got, err := Read(l.TakeReplacement())
		if err != nil || got != (Address{URI: uri, Token: oddToken}) || l.TakeReplacement() != "" {
			t.Errorf("%s: the replacement is %+v, %v", uri, got, err)
		}
		if err := l.Do(trace.Command{Kind: trace.CommandKill, Node: 1}); err == nil {
			t.Errorf("%s: the old line has sent a command", uri)
		}
		if !l.Retrying() || l.Header().Cluster != cluster('a').Cluster {
			t.Errorf("%s: retrying %v, header %+v", uri, l.Retrying(), l.Header())
		}
	}
}

func TestADenialNamesTheMemberThatNeedsAToken(t *testing.T) {
	l, _ := live(t)
	l.Drop("Gone.")
	l.Greet()
	l.Feed(framing.Append(nil, 1, framing.End{Why: denial.BadToken}))
	if l.Retrying() || l.Where() != "ws://h:7002" || !denial.Is(l.Lost()) {
		t.Errorf("retrying %v at %s: %q", l.Retrying(), l.Where(), l.Lost())
	}
}

func TestALineLeavesTheHubOfAProgramForTheMembers(t *testing.T) {
	l, p := openAt(t, gatewayURI, cluster('a'))
	l.Drop("Gone.")
	if p.lastDial() != "ws://h:7001" {
		t.Errorf("it has dialled %v", p.dials)
	}
}

func TestAMemberUnderAnotherNameIsNoGateway(t *testing.T) {
	h := cluster('a')
	h.Title = "seen from S1"
	const alias = "wss://proxy/raft/v1/groups/g/watch"
	l, p := openAt(t, alias, h)

	l.Drop("Gone.")
	if l.Where() != alias {
		t.Errorf("the address is %s, although that has not responded", l.Where())
	}
	respond(l, h)
	if l.Where() != "wss://h:7001/v1/groups/g/watch" {
		t.Errorf("at %s after dialling %v", l.Where(), p.dials)
	}
}
