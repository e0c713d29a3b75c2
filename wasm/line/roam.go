package line

// This file reconnects to a live cluster. The address at which a line was opened is its home. The
// cluster's header adds the addresses of the members.
//
// If home is a gateway, which is 'raftarium run' or 'raftarium attach', the line waits for it. The
// members behind a gateway would accept no commands, and those of 'raftarium run' do not run
// without it. Otherwise the line tries home and all members in turn.
//
// A different cluster at a member's address is skipped, because the user has not chosen that
// address. A different cluster at home replaces the old one.

import (
	"net/url"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	mostTries = 10_000 // in vain, one after the other: an outage of half a day is looked through
	firstWait = 500 * raft.Millisecond
	longWait  = 5 * raft.Second
	// gatewayWait is the longest backoff for a gateway. It is short because the user who has
	// restarted the gateway is waiting for the page.
	gatewayWait = 2 * raft.Second
)

// home is the index in Line.stops of the address that the user has opened.
const home = 0

// runTitle is the title of the header that 'raftarium run' sends. The address does not identify a
// gateway, because a member may be reached by another name or through a proxy.
const runTitle = "a local cluster"

// groupsPath starts the path of an additional Raft group.
const groupsPath = "/v1/groups/"

// stop is an address at which the cluster can be watched.
type stop struct {
	name string // of the member there; empty if it is not known to be a member's address
	uri  string
}

// roams reports whether the source outlives what carries it: a running cluster does.
func (l *Line) roams() bool { return l.remote.Ready() && l.remote.Header().Clock == trace.Running }

// arrive takes note that a header has come.
func (l *Line) arrive() {
	l.connected, l.retrying, l.lost = true, false, ""
	l.replaced, l.keyRefused = false, false
	if !l.roams() {
		return
	}

	header := l.remote.Header()
	current := l.stops[l.at]
	l.learnMembers(header.Members)
	if l.at == home {
		l.gateway = l.isGateway(&header)
	}
	if l.gateway {
		l.stops = l.stops[:1]
	}

	l.where = current.uri
	l.at = slices.IndexFunc(l.stops, func(s stop) bool { return s.uri == current.uri })
	if l.at < 0 { // the member lists another address for itself
		l.at = len(l.stops)
		l.stops = append(l.stops, current)
	}
}

// isGateway reports whether home is a gateway, given the header that it has sent.
func (l *Line) isGateway(header *trace.Header) bool {
	if l.stops[home].name != "" {
		return false
	}
	// Gateways can forward a member's header too. 'raftarium attach' removes its addresses, and
	// 'raftarium run', which also serves the page, forwards the streams of additional groups.
	noAddresses := len(l.stops) == 1
	groupOfRun := l.host() == l.pageHost && strings.Contains(l.uri(), groupsPath)
	// The members of another product serve no stream that the page could read.
	otherProduct := header.Engine != "" && header.Engine != "raftarium"
	// Only a gateway prints keys.
	hasKey := l.key.Text != ""
	return header.Title == runTitle || noAddresses || groupOfRun || otherProduct || hasKey
}

// learnMembers replaces the members' addresses.
func (l *Line) learnMembers(members []trace.Member) {
	scheme, rest, _ := strings.Cut(l.stops[home].uri, "://")
	given, _, _ := strings.Cut(rest, "/")
	group := "" // without the path prefix of a proxy, which the members do not have
	if i := strings.LastIndex(rest, groupsPath); i >= 0 {
		group = rest[i:]
	}

	l.stops = l.stops[:1:1]
	for _, m := range members {
		switch {
		case m.Address == given:
			l.stops[home].name = m.Name
		case m.Address != "":
			l.stops = append(l.stops, stop{name: m.Name, uri: scheme + "://" + m.Address + group})
		}
	}
}

// reconnect dials the next address after a connection was lost or could not be made.
func (l *Line) reconnect(why string) {
	l.connected, l.lostAt = false, l.Edge()
	l.tries++
	if l.tries > mostTries && !l.gateway {
		l.retrying, l.lost = false, why+" No server has answered for a long time."
		l.out.HangUp(l.stream)
		return
	}

	l.at = (l.at + 1) % len(l.stops)
	l.retrying, l.lost = true, why+" Trying again."
	if name := l.stops[l.at].name; name != "" && len(l.stops) > 1 {
		l.lost = why + " Trying " + name + " at " + l.host() + "."
	}
	l.out.Dial(l.stream, l.uri(), l.backoff())
}

// backoff returns the delay before the next try. There is none while some addresses have not been
// tried, and then it doubles with each round.
func (l *Line) backoff() raft.Time {
	round := (l.tries - 1) / max(len(l.stops)-1, 1)
	if len(l.stops) == 1 {
		round++
	}
	if round == 0 {
		return 0
	}

	limit := longWait
	if l.gateway {
		limit = gatewayWait
	}
	return min(firstWait<<min(round-1, 8), limit)
}

// TakeReplacement returns the URI of the home address, with its token, if a different cluster has
// responded there since the last call. Otherwise it returns "". The caller should open a new line
// to that URI. This line keeps trying until it is closed, in case that fails.
func (l *Line) TakeReplacement() string {
	if !l.replaced {
		return ""
	}
	l.replaced = false
	return l.stops[home].uri + "#token=" + url.PathEscape(l.token)
}

// uri returns the address that the line uses or tries.
func (l *Line) uri() string { return l.stops[l.at].uri }

// host returns the host and port of that address.
func (l *Line) host() string {
	u, err := url.Parse(l.uri())
	if err != nil || u.Host == "" {
		return l.uri()
	}
	return u.Host
}

// stranger reports whether a frame is the header of another cluster than the one that is watched.
func (l *Line) stranger(frame []byte) bool {
	if t, _, _, err := framing.Split(frame); err != nil || t != framing.TypeHeader || !l.roams() {
		return false
	}
	_, b, err := framing.Decode(frame)
	h, ok := b.(framing.Header)
	return err == nil && ok && h.Header.Cluster != l.remote.Header().Cluster
}

// sentence turns the text of an error into a sentence. It capitalizes only an ordinary word, and
// not an address, a path or a flag.
func sentence(s string) string {
	if s == "" {
		return "The source has ended."
	}
	word, _, _ := strings.Cut(s, " ")
	word = strings.TrimRight(word, ",:;.")
	if word != "raftarium" && strings.TrimFunc(word, unicode.IsLower) == "" {
		first, n := utf8.DecodeRuneInString(s)
		s = string(unicode.ToUpper(first)) + s[n:]
	}
	return strings.TrimSuffix(s, ".") + "."
}
