package address

import (
	"cmp"
	"log/slog"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

// Source identifies where a candidate address was learned. Higher values are tried first.
type Source uint8

const (
	FromGossip Source = iota // reported by a third server
	fromFlags                // this server's --peers or --joined flag
	fromFile                 // saved before this server restarted
	FromPeer                 // announced by the peer itself when it connects
	FromAdmin                // set with POST /v1/admin/change
	numSources
)

var sourceNames = [numSources]string{"another server reports it", "--peers or --joined names it",
	"it worked before this server restarted", "the server itself reports it",
	"an administrator set it"}

// These timeouts limit how long dials to an address may fail before the next candidate is tried. An
// address that has worked before gets the longer timeout.
const (
	newAddressTimeout   = time.Second
	knownAddressTimeout = 10 * time.Second
)

// contact holds the candidate addresses of one peer, and the state of the address in use.
type contact struct {
	candidates   [numSources]string // empty where a source has provided no address
	source       Source             // index of the candidate in use
	moved        bool               // the peer has announced a different address
	reached      bool               // a connection to the address in use has succeeded
	failingSince time.Time          // zero while connected, and before the first failure
	lastErr      error              // most recent connection error
	lastWorking  string             // last address that worked since this server started
}

func (c *contact) address() string { return c.candidates[c.source] }

// switchTo records addr as the candidate from a source, and makes it the address in use.
func (c *contact) switchTo(source Source, addr string) {
	if addr != c.address() {
		c.reached, c.failingSince, c.lastErr = false, time.Time{}, nil
	}
	c.candidates[source], c.source, c.moved = addr, source, false
}

// record stores a candidate address. It also switches to that address if an administrator set it,
// or if no address is known yet. While connections to the peer are failing, record switches in two
// more cases: if the peer itself announced the address, or if the address comes from the same
// source as the address in use.
func (c *contact) record(source Source, addr string) {
	switch {
	case source == FromAdmin, c.address() == "", c.lastErr != nil && source == FromPeer:
		c.switchTo(source, addr)
	case source == FromPeer:
		c.moved = c.moved || (c.candidates[source] != addr && addr != c.address())
		c.candidates[source] = addr
	case source != c.source:
		c.candidates[source] = addr
	case c.lastErr != nil:
		c.switchTo(source, addr)
	}
}

// rotate switches to the next candidate address, and reports whether there was one.
func (c *contact) rotate() bool {
	if c.moved {
		c.switchTo(FromPeer, c.candidates[FromPeer])
		return true
	}
	why := c.lastErr
	for k := Source(1); k < numSources; k++ {
		source := (c.source + numSources - k) % numSources
		if addr := c.candidates[source]; addr != "" && addr != c.address() {
			c.switchTo(source, addr)
			c.lastErr = why // the peer is still unreachable
			return true
		}
	}
	return false
}

// Book is a server's address book for its peers. Servers gossip addresses when they connect, and
// any of these may be wrong or outdated. The Book therefore stores one candidate per source, and
// fails over between candidates until a connection succeeds. It is safe for concurrent use.
type Book struct {
	self     raft.NodeID
	log      *slog.Logger
	onChange func() // called, without holding mu, when an address in use changes

	mu       sync.Mutex
	contacts map[raft.NodeID]*contact

	levels  map[raft.NodeID]uint32 // announced feature levels; see Level
	dirty   bool                   // there may be changes that are not on disk yet
	unsaved chan struct{}          // see Unsaved

	saving sync.Mutex // serializes writes of the file; acquired before mu
	file   bookFile
}

// MaxServers is the capacity of a Book. It allows for the largest configuration plus the same
// number of former members.
const MaxServers = 2 * raft.MaxMembers

// New returns a Book for the server with ID self, initialized with the addresses from its flags.
// The Book calls onChange when a peer's address changes. It is persisted in dir, unless fs is nil.
func New(self raft.NodeID, log *slog.Logger, fs store.FS, dir string, onChange func(),
	settings ...map[raft.NodeID]string) *Book {
	b := &Book{self: self, log: log, onChange: onChange, contacts: map[raft.NodeID]*contact{},
		levels: map[raft.NodeID]uint32{},
		file:   bookFile{fs: fs, dir: dir}, unsaved: make(chan struct{}, 1)}
	for _, known := range settings {
		for id, addr := range known {
			if addr != "" {
				b.contacts[id] = &contact{source: fromFlags}
				b.contacts[id].candidates[fromFlags] = addr
			}
		}
	}
	return b
}

// Learn records candidate addresses from the given source. It ignores invalid addresses.
func (b *Book) Learn(addresses map[raft.NodeID]string, source Source) {
	b.mu.Lock()
	changed := false
	for id, addr := range addresses {
		c := b.contacts[id]
		if id == b.self || CheckKnown(id, addr) != nil || !Dialable(addr) {
			continue
		}
		if c == nil && len(b.contacts) >= MaxServers {
			continue
		}

		if c == nil {
			c = &contact{}
			b.contacts[id] = c
		}

		old := c.address()
		c.record(source, addr)
		if old != c.address() {
			changed = true
			b.requestSave()
		}
	}
	b.mu.Unlock()

	if changed {
		b.onChange()
	}
}

// MarkReached records a successful connection to a peer. It logs a warning if the peer previously
// had a different address.
func (b *Book) MarkReached(id raft.NodeID, addr string) {
	b.mu.Lock()
	c := b.contacts[id]
	if c == nil || c.address() != addr {
		b.mu.Unlock()
		return
	}
	c.reached, c.failingSince, c.lastErr = true, time.Time{}, nil
	b.requestSave()
	before, why := cmp.Or(c.lastWorking, c.candidates[fromFlags]), sourceNames[c.source]
	c.lastWorking = addr
	b.mu.Unlock()
	if before != "" && before != addr {
		b.log.Warn("a server is reached at a different address than before",
			"node", b.self.String(), "server", id.String(), "address", addr, "why", why,
			"before", before)
	}
}

// MarkFailed records a connection error for a peer's address. If the address keeps failing, the
// Book switches to the peer's next candidate address.
func (b *Book) MarkFailed(id raft.NodeID, addr string, why error) {
	b.mu.Lock()
	c := b.contacts[id]
	if c == nil || c.address() != addr {
		b.mu.Unlock()
		return
	}
	c.lastErr = why
	if c.failingSince.IsZero() {
		c.failingSince = time.Now()
	}
	timeout := newAddressTimeout
	if c.reached {
		timeout = knownAddressTimeout
	}
	rotated := false
	if c.moved || time.Since(c.failingSince) >= timeout {
		c.failingSince = time.Now()
		rotated = c.rotate()
	}
	b.mu.Unlock()
	if rotated {
		b.onChange()
	}
}

// Address returns the address in use for a peer, or "" if none is known.
func (b *Book) Address(id raft.NodeID) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	if c := b.contacts[id]; c != nil {
		return c.address()
	}
	return ""
}

// LastError returns the most recent connection error for a peer. It returns nil if the peer is
// connected or has not been dialed yet.
func (b *Book) LastError(id raft.NodeID) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if c := b.contacts[id]; c != nil {
		return c.lastErr
	}
	return nil
}

// All returns the address in use for every known server.
func (b *Book) All() map[raft.NodeID]string {
	b.mu.Lock()
	defer b.mu.Unlock()
	all := map[raft.NodeID]string{}
	for id, c := range b.contacts {
		all[id] = c.address()
	}
	return all
}
