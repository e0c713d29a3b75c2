package attach

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd/tap"
	"github.com/raftarium/raftarium/server/internal/foreign/probe"
)

// Relay passes on what the other members send to one of them.
type Relay struct {
	// Listener is at the address that the member announces to the others.
	Listener net.Listener
	Peer     string // host:port where the member itself listens for them
}

// startPause is how long members that were just started are left alone before they are asked again.
const startPause = 50 * time.Millisecond

// listPeersEvery is how often members with relays are asked who takes part.
const listPeersEvery = time.Second

// mostHeard bounds how many messages wait until they are told. etcd never waits for that: of those
// for which there is no room, only the number is told.
const mostHeard = 4096

// relays gather what the relays see, for the loop of a cluster.
type relays struct {
	tap  *tap.Tap
	wake chan struct{}

	mu sync.Mutex
	seen
}

// seen is what the relays have seen since the last look.
type seen struct {
	heard  []heard
	over   map[flow]*trace.Flow // messages for which there was no room
	unread []unread
}

// heard is a message with what became of it.
type heard struct {
	message *tap.Message
	fate    tap.Fate
}

// flow is what messages have in common that are told as a number.
type flow struct {
	from, to tap.ID
	class    trace.Class
}

// unread says that what a member sends to another one cannot be read.
type unread struct {
	from, to tap.ID
	err      error
}

func openRelays(cfg *Config) *relays {
	r := &relays{wake: make(chan struct{}, 1), seen: seen{over: map[flow]*trace.Flow{}}}
	r.tap = tap.New(tap.Config{Message: r.hear, Unread: r.miss, Log: cfg.Log})
	for _, one := range cfg.Relays {
		r.tap.Relay(one.Listener, one.Peer)
	}
	return r
}

func (r *relays) close() {
	if r != nil {
		r.tap.Close()
	}
}

// hear takes a message from a relay.
func (r *relays) hear(m *tap.Message, fate tap.Fate) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.heard) < mostHeard || m.Type == tap.Snap {
		r.heard = append(r.heard, heard{m, fate})
	} else {
		r.count(m)
	}
	r.ring()
}

// count takes a message for which there is no room. The caller holds the lock.
func (r *relays) count(m *tap.Message) {
	f := flow{m.From, m.To, trace.ClassOf(&raft.Message{Body: bodyOf(m)})}
	if r.over[f] == nil {
		r.over[f] = &trace.Flow{Class: f.class}
	}
	r.over[f].Count++
	r.over[f].Bytes += m.Size
}

func (r *relays) miss(from, to tap.ID, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.unread) < mostHeard {
		r.unread = append(r.unread, unread{from, to, err})
	}
	r.ring()
}

func (r *relays) ring() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// news has something when there is something to take.
func (r *relays) news() <-chan struct{} {
	if r == nil {
		return nil
	}
	return r.wake
}

// take hands over all that has gathered.
func (r *relays) take() seen {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.seen
	r.seen = seen{over: map[flow]*trace.Flow{}}
	return s
}

// hear draws what the relays have seen, and looks at the members that it changes.
func (c *Cluster) hear(s seen) (events []trace.Event) {
	for _, h := range s.heard {
		events = append(events, c.picture.pass(h.message, h.fate)...)
		if !changesLittle(h.message) {
			c.lookSoon(h.message.From)
			c.lookSoon(h.message.To)
		}
	}
	for f, body := range s.over {
		body.From, body.To = c.picture.nodes[etcd.ID(f.from)], c.picture.nodes[etcd.ID(f.to)]
		if body.From != 0 && body.To != 0 {
			events = append(events, trace.Event{ID: trace.EventID{Node: trace.Supervisor},
				Body: *body})
		}
	}
	for _, u := range s.unread {
		events = append(events, c.unread(u)...)
	}
	return events
}

// unread tells that messages pass which cannot be read.
func (c *Cluster) unread(u unread) []trace.Event {
	from := c.picture.nodes[etcd.ID(u.from)]
	c.cfg.Log.Warn("messages of a member are passed on, but cannot be read", "from", from.String(),
		"to", c.picture.nodes[etcd.ID(u.to)].String(), "err", u.err)
	if from == 0 {
		return nil
	}
	return []trace.Event{{ID: trace.EventID{Node: trace.Supervisor}, Body: trace.Measured{
		Node: from, Facts: []trace.Fact{{Name: trace.FactMessages, Value: "some cannot be read"}}}}}
}

// changesLittle reports whether a member is the same after a message as before.
func changesLittle(m *tap.Message) bool {
	return m.Type == tap.Heartbeat || m.Type == tap.HeartbeatResp || m.Type == tap.ReadIndex ||
		m.Type == tap.ReadIndexResp
}

func (c *Cluster) lookSoon(id tap.ID) {
	if s := c.states[etcd.ID(id)]; s != nil && c.watches[s.at] != nil {
		select {
		case c.watches[s.at].soon <- struct{}{}:
		default:
		}
	}
}

// meetPeers asks the members at the addresses where they listen for each other. There they answer
// before they have a leader. It waits for members that do not run yet: they need the relays first.
func (c *Cluster) meetPeers(ctx context.Context) (members []etcd.Member, err error) {
	for {
		var errs []error
		for _, r := range c.cfg.Relays {
			version := ""
			one, cancel := context.WithTimeout(ctx, lookTime)
			c.id, members, version, err = c.etcd.Peer(one, "http://"+r.Peer)
			cancel()
			switch {
			case err == nil:
				c.title = fmt.Sprintf("etcd %s with all its messages; its state is sampled %d "+
					"times a second", version, time.Second/lookEvery)
				c.tellUnused(members)
				return members, nil
			case !probe.Away(err):
				return nil, err
			}
			errs = append(errs, err)
		}
		select {
		case <-time.After(startPause):
		case <-ctx.Done():
			return nil, errors.Join(errs...)
		}
	}
}

// listPeers takes the members from the first that tells them to the others. One that has just begun
// to run tells there where clients reach it.
func (c *Cluster) listPeers() {
	for _, r := range c.cfg.Relays {
		ctx, cancel := context.WithTimeout(c.ctx, lookTime)
		cluster, members, _, err := c.etcd.Peer(ctx, "http://"+r.Peer)
		cancel()
		if err == nil && c.offerMembers(cluster, members) {
			return
		}
	}
}

// tellUnused tells people of relays to which nobody comes, as no member announces them.
func (c *Cluster) tellUnused(members []etcd.Member) {
	for _, r := range c.cfg.Relays {
		relay := r.Listener.Addr().String()
		if slices.ContainsFunc(members, func(m etcd.Member) bool { return announces(&m, relay) }) {
			continue
		}
		id := "ID"
		for _, m := range members {
			if announces(&m, r.Peer) {
				id = m.ID.String()
			}
		}
		c.say("no member announces %s to the others, so its messages are not seen: run 'etcdctl "+
			"member update %s --peer-urls=http://%s', and start the members again, one after the "+
			"other", relay, id, relay)
	}
}

// announces reports whether a member announces an address to the others. Its host may have another
// name there.
func announces(m *etcd.Member, address string) bool {
	_, port, _ := net.SplitHostPort(address)
	return slices.ContainsFunc(m.Peers, func(url string) bool {
		return strings.HasSuffix(strings.TrimSuffix(url, "/"), ":"+port)
	})
}
