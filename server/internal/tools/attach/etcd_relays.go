package attach

import (
	"cmp"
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
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd/tap"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
)

// Relay configures a proxy for the peer traffic that one etcd member receives.
type Relay struct {
	// Listener listens on the peer address that the member advertises.
	Listener net.Listener
	Peer     string // the host:port on which the member itself listens for peers
}

// startupRetryInterval is the delay between attempts to contact members that are still starting.
const startupRetryInterval = 50 * time.Millisecond

// replayTimeout is how long discoverPeers waits for a member list with all members that
// Config.Members names. A restarted member serves an incomplete list while it replays its log.
const replayTimeout = 2 * time.Second

// listPeersInterval is the polling interval for the member list when relays are used.
const listPeersInterval = time.Second

// maxBuffered limits the relayed messages that wait for the event loop. When the buffer is full,
// further messages are only counted, so that etcd's traffic is never blocked.
const maxBuffered = 4096

// relays buffers the messages that the relays observe until Cluster.loop reads them.
type relays struct {
	tap  *tap.Tap
	wake chan struct{}

	mu sync.Mutex
	relayBatch

	// listLength is the length of the last member list from a peer port. After Open, it is only
	// accessed by the refresh goroutine.
	listLength int
}

// relayBatch holds everything that the relays observed since the last call of drain.
type relayBatch struct {
	messages []relayedMessage
	overflow map[flow]*trace.Flow // counts of the messages that did not fit into the buffer
	failures []parseFailure
}

// relayedMessage is a message and the outcome of forwarding it.
type relayedMessage struct {
	message *tap.Message
	fate    tap.Fate
}

// flow is the key by which messages are aggregated when the buffer is full.
type flow struct {
	from, to tap.ID
	class    trace.Class
}

// parseFailure records that the traffic from one member to another could not be parsed.
type parseFailure struct {
	from, to tap.ID
	err      error
}

func openRelays(cfg *Config) *relays {
	r := &relays{wake: make(chan struct{}, 1),
		overflow: map[flow]*trace.Flow{}}
	r.tap = tap.New(tap.Config{Message: r.addMessage, ParseError: r.addFailure, Log: cfg.Log})
	for _, relay := range cfg.Relays {
		r.tap.Relay(relay.Listener, relay.Peer)
	}
	return r
}

func (r *relays) close() {
	if r != nil {
		r.tap.Close()
	}
}

// addMessage is the relays' callback for each message. Snapshots are buffered even if the buffer is
// full.
func (r *relays) addMessage(m *tap.Message, fate tap.Fate) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.messages) < maxBuffered || m.Type == tap.Snap {
		r.messages = append(r.messages, relayedMessage{m, fate})
	} else {
		r.count(m)
	}
	r.signal()
}

// count adds a message that does not fit into the buffer to the totals of its flow. The caller must
// hold r.mu.
func (r *relays) count(m *tap.Message) {
	f := flow{m.From, m.To, trace.ClassOf(&raft.Message{Body: bodyOf(m)})}
	if r.overflow[f] == nil {
		r.overflow[f] = &trace.Flow{Class: f.class}
	}
	r.overflow[f].Count++
	r.overflow[f].Bytes += m.Size
}

func (r *relays) addFailure(from, to tap.ID, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.failures) < maxBuffered {
		r.failures = append(r.failures, parseFailure{from, to, err})
	}
	r.signal()
}

func (r *relays) signal() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// notify returns a channel that is signalled when relayed messages are ready to be drained. It
// returns nil if there are no relays.
func (r *relays) notify() <-chan struct{} {
	if r == nil {
		return nil
	}
	return r.wake
}

// drain returns the buffered observations and resets the buffer.
func (r *relays) drain() relayBatch {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.relayBatch
	r.relayBatch = relayBatch{overflow: map[flow]*trace.Flow{}}
	return s
}

// handleRelayed converts relayed messages to events. If a message may have changed the state of its
// sender or receiver, it also schedules an early poll of both.
func (c *Cluster) handleRelayed(s relayBatch) (events []trace.Event) {
	for _, h := range s.messages {
		if c.admitMessage(h.message) {
			events = append(events, c.model.messageEvents(h.message, h.fate)...)
		}
		if !isRoutine(h.message) {
			c.pollSoon(h.message.From)
			c.pollSoon(h.message.To)
		}
	}
	for f, body := range s.overflow {
		body.From, body.To = c.model.nodes[etcd.ID(f.from)], c.model.nodes[etcd.ID(f.to)]
		if body.From != 0 && body.To != 0 {
			events = append(events, trace.Event{ID: trace.EventID{Node: trace.Supervisor},
				Body: *body})
		}
	}
	for _, u := range s.failures {
		events = append(events, c.handleParseFailure(u)...)
	}
	return events
}

// handleParseFailure logs that a member's traffic cannot be parsed, and returns an event that shows
// this in the UI.
func (c *Cluster) handleParseFailure(u parseFailure) []trace.Event {
	from := c.model.nodes[etcd.ID(u.from)]
	c.cfg.Log.Warn("messages of a member are passed on, but cannot be read", "from", from.String(),
		"to", c.model.nodes[etcd.ID(u.to)].String(), "err", u.err)
	if from == 0 {
		return nil
	}
	return []trace.Event{{ID: trace.EventID{Node: trace.Supervisor}, Body: trace.Measured{
		Node: from, Facts: []trace.Fact{{Name: trace.FactMessages, Value: "some cannot be read"}}}}}
}

// isRoutine reports whether m is a heartbeat or ReadIndex message. These rarely change a member's
// state.
func isRoutine(m *tap.Message) bool {
	return m.Type == tap.Heartbeat || m.Type == tap.HeartbeatResp || m.Type == tap.ReadIndex ||
		m.Type == tap.ReadIndexResp
}

func (c *Cluster) pollSoon(id tap.ID) {
	if s := c.states[etcd.ID(id)]; s != nil && c.pollers[s.at] != nil {
		select {
		case c.pollers[s.at].soon <- struct{}{}:
		default:
		}
	}
}

// discoverPeers reads the member list from the peer ports, which respond even before a leader is
// elected. It retries until a member is up, because the members may be started only after the
// relays.
func (c *Cluster) discoverPeers(ctx context.Context) (members []etcd.Member, err error) {
	var firstList time.Time
	for {
		var errs []error
		for _, r := range c.cfg.Relays {
			version := ""
			attemptCtx, cancel := context.WithTimeout(ctx, requestTimeout)
			c.id, members, version, err = c.etcd.Peer(attemptCtx, "http://"+r.Peer)
			cancel()
			if err == nil {
				firstList = cmp.Or(firstList, time.Now())
				if len(members) == 0 {
					errs = append(errs, fmt.Errorf("the etcd at %s knows no members", r.Peer))
					continue
				}
				if err := c.checkMapped(members); err != nil &&
					time.Since(firstList) < replayTimeout {
					errs = append(errs, err)
					continue
				}
			}

			switch {
			case err == nil:
				c.relays.listLength = len(members)
				c.title = fmt.Sprintf("etcd %s with all its messages; its state is sampled %d "+
					"times a second", version, time.Second/pollInterval)
				c.warnUnusedRelays(members)
				return members, nil
			case !probe.Unreachable(err):
				return nil, err
			}
			errs = append(errs, err)
		}

		select {
		case <-time.After(startupRetryInterval):
		case <-ctx.Done():
			return nil, errors.Join(errs...)
		}
	}
}

// listPeers refreshes the member list from the first peer port that responds. The list includes the
// client URLs of members that have just started.
func (c *Cluster) listPeers() {
	for _, r := range c.cfg.Relays {
		ctx, cancel := context.WithTimeout(c.ctx, requestTimeout)
		cluster, members, _, err := c.etcd.Peer(ctx, "http://"+r.Peer)
		cancel()
		if err != nil || len(members) == 0 {
			continue
		}
		// A shorter list must be confirmed, because its sender may be replaying its log.
		shorter := len(members) < c.relays.listLength
		c.relays.listLength = len(members)
		if shorter || c.offerMembers(cluster, members) {
			return
		}
	}
}

// warnUnusedRelays prints a warning for each relay whose address no member advertises, because such
// a relay receives no traffic.
func (c *Cluster) warnUnusedRelays(members []etcd.Member) {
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
		c.printf("no member announces %s to the others, so its messages are not seen: run "+
			"'etcdctl member update %s --peer-urls=http://%s', and start the members again, one "+
			"after the other", relay, id, relay)
	}
}

// announces reports whether a member advertises address as a peer URL. It compares only the port,
// because the member may use another name for the host.
func announces(m *etcd.Member, address string) bool {
	_, port, _ := net.SplitHostPort(address)
	return slices.ContainsFunc(m.Peers, func(url string) bool {
		return strings.HasSuffix(strings.TrimSuffix(url, "/"), ":"+port)
	})
}
