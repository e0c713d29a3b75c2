package line

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/framing/denial"
)

// presented returns the credential of each connection.
func (p *page) presented() (all []string) {
	for _, body := range p.up {
		if hello, ok := body.(framing.Hello); ok {
			all = append(all, hello.Token)
		}
	}
	return all
}

func end(why string) []byte { return framing.Append(nil, 0, framing.End{Why: why}) }

// keyed returns a line that has presented a key, and a counter of that key's refusals.
func keyed(t *testing.T, a Address) (*Line, *page, *int) {
	p, refusals := &page{t: t}, new(int)
	l := New(1, a, p)
	l.Call()
	l.SetKey(Key{Text: "key", Refused: func() { *refusals++ }})
	l.Greet()
	return l, p, refusals
}

func TestAConnectionPresentsOnlyTheCredentialOfItsServer(t *testing.T) {
	for _, c := range []struct {
		name, token string
		key         Key
		want        string
	}{
		{"a key", "", Key{Text: "key"}, "key"},
		{"a token replaces the key", "token", Key{Text: "key"}, "token"},
		{"a relay gets its key", "token", Key{Text: "key", Relayed: true}, "key"},
		{"a relay without keys gets nothing", "token", Key{Relayed: true}, ""},
	} {
		p := &page{t: t}
		l := New(1, Address{URI: "ws://h:7001", Token: c.token}, p)
		l.SetKey(c.key)
		l.Greet()
		if got := p.presented(); !slices.Equal(got, []string{c.want}) {
			t.Errorf("%s: presented %q, want %q", c.name, got, c.want)
		}
	}
}

func TestALineTriesAgainWithoutARefusedKey(t *testing.T) {
	for _, wasWatching := range []bool{false, true} {
		l, p, refusals := keyed(t, Address{URI: "ws://h:8080"})
		if wasWatching {
			l.Feed(header(cluster('a')))
		}
		l.Feed(end(denial.BadToken))
		if _, _, err := l.Next(0, nil); err != nil || l.Lost() != "" {
			t.Fatalf("before the second try: error %v, lost %q", err, l.Lost())
		}

		l.SetKey(Key{})
		l.Greet()
		l.Feed(header(cluster('a')))
		if !l.Connected() || *refusals != 1 || !slices.Equal(p.presented(), []string{"key", ""}) {
			t.Errorf("connected %v, %d refusals, presented %q", l.Connected(), *refusals,
				p.presented())
		}
	}
}

func TestARefusedKeyIsReportedIfTheSecondTryFails(t *testing.T) {
	l, p, _ := keyed(t, Address{URI: "ws://h:8080"})
	l.Feed(end(denial.BadToken))
	l.SetKey(Key{})
	l.Greet()
	l.Feed(end(denial.NoKey))

	_, _, err := l.Next(0, nil)
	if l.Lost() != denial.BadKey || err == nil || err.Error() != denial.BadKey || len(p.dials) != 2 {
		t.Errorf("lost %q, error %v, dials %v", l.Lost(), err, p.dials)
	}
}

func TestARefusedTokenDoesNotCostTheKey(t *testing.T) {
	l, p, refusals := keyed(t, Address{URI: "ws://h:8080", Token: "wrong"})
	l.Feed(end(denial.BadToken))
	if l.Lost() != denial.BadToken || *refusals != 0 || len(p.dials) != 1 {
		t.Errorf("lost %q, %d refusals, dials %v", l.Lost(), *refusals, p.dials)
	}
}

// The stream of an additional group lists the members' own addresses, also if 'raftarium run'
// forwards it to a page from elsewhere.
func TestALineWithAKeyStaysAtItsAddress(t *testing.T) {
	const address = "ws://h:8080/v1/groups/orders/watch"
	l, p, _ := keyed(t, Address{URI: address, PageHost: "site"})
	l.Feed(header(cluster('a')))
	l.Drop("The connection has ended.")
	if !slices.Equal(p.dials, []string{address, address}) {
		t.Errorf("dials %v", p.dials)
	}
}
