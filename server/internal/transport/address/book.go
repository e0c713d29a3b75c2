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
	Hearsay       Source = iota // reported by a third server
	settled                     // this server's --peers or --joined flag
	kept                        // saved before this server restarted
	Itself                      // announced by the peer itself when it connects
	Administrator               // set with POST /v1/admin/change
	sources
)

var sourceNames = [sources]string{"another server reports it", "--peers or --joined names it",
	"it worked before this server restarted", "the server itself reports it",
	"an administrator set it"}

// These timeouts limit how long dials to an address may fail before the next candidate is tried. An
// address that has worked before gets the longer timeout.
const (
	tryNew   = time.Second
	tryKnown = 10 * time.Second
)

// contact holds the candidate addresses of one peer, and the state of the address in use.
type contact struct {
	words   [sources]string // empty where a source has provided no address
	by      Source          // index of the candidate in use
	moved   bool            // the peer has announced a different address
	works   bool            // a connection to the address in use has succeeded
	failing time.Time       // zero while connected, and before the first failure
	why     error           // most recent connection error
	told    string          // last address that worked, for logging changes
}

func (c *contact) address() string { return c.words[c.by] }

// switchTo records addr as the candidate from a source, and makes it the address in use.
func (c *contact) follow(by Source, addr string) {
	if addr != c.address() {
		c.works, c.failing, c.why = false, time.Time{}, nil
	}
	c.words[by], c.by, c.moved = addr, by, false
}

// record stores a candidate address. It switches to that address if an administrator set it or no
// address is known yet. While connections are failing, it also switches if the address comes from
// the peer itself or from the source that is in use.
func (c *contact) hear(by Source, addr string) {
	switch {
	case by == Administrator, c.address() == "", c.why != nil && by == Itself:
		c.follow(by, addr)
	case by == Itself:
		c.moved = c.moved || c.words[by] != addr && addr != c.address()
		c.words[by] = addr
	case by != c.by:
		c.words[by] = addr
	case c.why != nil:
		c.follow(by, addr)
	}
}

// rotate switches to the next candidate address, and reports whether there was one.
func (c *contact) next() bool {
	if c.moved {
		c.follow(Itself, c.words[Itself])
		return true
	}
	why := c.why
	for k := Source(1); k < sources; k++ {
		by := (c.by + sources - k) % sources
		if addr := c.words[by]; addr != "" && addr != c.address() {
			c.follow(by, addr)
			c.why = why // the peer is still unreachable
			return true
		}
	}
	return false
}

// Book is a server's address book for its peers. Servers gossip addresses when they connect, and
// any of these may be wrong or outdated. The Book therefore stores one candidate per source, and
// fails over between candidates until a connection succeeds. It is safe for concurrent use.
type Book struct {
	own     raft.NodeID
	log     *slog.Logger
	changed func() // called, without holding mu, when an address in use changes

	mu    sync.Mutex
	pages map[raft.NodeID]*contact

	levels  map[raft.NodeID]uint32 // announced feature levels; see Level
	bare    map[raft.NodeID]bool   // peers that do not support HMAC authentication
	unsaved bool                   // there may be changes that are not on disk yet

	saving sync.Mutex // serializes writes of the file; acquired before mu
	notes  notebook
}

// MostServers is the capacity of a Book. It allows for the largest configuration plus the same
// number of former members.
const MostServers = 2 * raft.MaxMembers

// New returns a Book for the server with ID self, initialized with the addresses from its flags.
// The Book calls onChange when a peer's address changes. It is persisted in dir, unless fs is nil.
func New(own raft.NodeID, log *slog.Logger, fs store.FS, dir string, changed func(),
	settings ...map[raft.NodeID]string) *Book {
	b := &Book{own: own, log: log, changed: changed, pages: map[raft.NodeID]*contact{},
		levels: map[raft.NodeID]uint32{}, bare: map[raft.NodeID]bool{},
		notes: notebook{fs: fs, dir: dir}}
	for _, known := range settings {
		for id, addr := range known {
			if addr != "" {
				b.pages[id] = &contact{by: settled}
				b.pages[id].words[settled] = addr
			}
		}
	}
	return b
}

// Learn records candidate addresses from the given source. It ignores invalid addresses.
func (b *Book) Learn(addresses map[raft.NodeID]string, by Source) {
	b.mu.Lock()
	news := false
	for id, addr := range addresses {
		c := b.pages[id]
		if id == b.own || CheckServer(id, addr) != nil || !Dialable(addr) ||
			c == nil && len(b.pages) >= MostServers {
			continue
		}
		if c == nil {
			c = &contact{}
			b.pages[id] = c
		}
		old := c.address()
		c.hear(by, addr)
		news = news || old != c.address()
	}
	b.mu.Unlock()
	if news {
		b.changed()
	}
}

// MarkReached records a successful connection to a peer. It logs a warning if the peer previously
// had a different address.
func (b *Book) Reached(id raft.NodeID, addr string) {
	b.mu.Lock()
	c := b.pages[id]
	if c == nil || c.address() != addr {
		b.mu.Unlock()
		return
	}
	c.works, c.failing, c.why, b.unsaved = true, time.Time{}, nil, true
	before, why := cmp.Or(c.told, c.words[settled]), sourceNames[c.by]
	c.told = addr
	b.mu.Unlock()
	if before != "" && before != addr {
		b.log.Warn("a server is reached at a different address than before", "node", b.own.String(),
			"server", id.String(), "address", addr, "why", why, "before", before)
	}
}

// MarkFailed records a connection error for a peer's address. If the address keeps failing, the
// Book switches to the peer's next candidate address.
func (b *Book) Failed(id raft.NodeID, addr string, why error) {
	b.mu.Lock()
	c := b.pages[id]
	if c == nil || c.address() != addr {
		b.mu.Unlock()
		return
	}
	c.why = why
	if c.failing.IsZero() {
		c.failing = time.Now()
	}
	most := tryNew
	if c.works {
		most = tryKnown
	}
	elsewhere := false
	if c.moved || time.Since(c.failing) >= most {
		c.failing = time.Now()
		elsewhere = c.next()
	}
	b.mu.Unlock()
	if elsewhere {
		b.changed()
	}
}

// Address returns the address in use for a peer, or "" if none is known.
func (b *Book) Address(id raft.NodeID) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	if c := b.pages[id]; c != nil {
		return c.address()
	}
	return ""
}

// LastError returns the most recent connection error for a peer. It returns nil if the peer is
// connected or has not been dialed yet.
func (b *Book) Trouble(id raft.NodeID) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if c := b.pages[id]; c != nil {
		return c.why
	}
	return nil
}

// All returns the address in use for every known server.
func (b *Book) All() map[raft.NodeID]string {
	b.mu.Lock()
	defer b.mu.Unlock()
	all := map[raft.NodeID]string{}
	for id, c := range b.pages {
		all[id] = c.address()
	}
	return all
}
