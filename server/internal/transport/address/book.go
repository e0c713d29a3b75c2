package address

import (
	"cmp"
	"log/slog"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

// Source says where an address of a server comes from. The highest is tried first.
type Source uint8

const (
	Hearsay       Source = iota // another server told it
	settled                     // --peers and --joined of this server
	kept                        // it was reached there before this server started again
	Itself                      // it says so when it connects
	Administrator               // POST /v1/admin/change
	sources                     // how many there are
)

var sourceNames = [sources]string{"another server reports it", "--peers or --joined names it",
	"it worked before this server restarted", "the server itself reports it",
	"an administrator set it"}

// How long an address is tried in vain before another one is: not long, unless there was a
// connection to it.
const (
	tryNew   = time.Second
	tryKnown = 10 * time.Second
)

// contact is where a server may be reached.
type contact struct {
	words   [sources]string // what each source says; empty for nothing
	by      Source          // whose word is used
	moved   bool            // it has named another address since there was a connection to this one
	works   bool            // there was a connection to this address
	failing time.Time       // since when there is none; zero while there is one, or none was tried
	why     error           // the last error since then
	told    string          // the address of which the log spoke last
}

func (c *contact) address() string { return c.words[c.by] }

// follow takes an address and uses it from now on.
func (c *contact) follow(by Source, addr string) {
	if addr != c.address() {
		c.works, c.failing, c.why = false, time.Time{}, nil
	}
	c.words[by], c.by, c.moved = addr, by, false
}

// hear takes an address, and uses it if it is better than the one in use.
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

// next turns to the address that is the next best, if there is another one.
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
			c.why = why // there is still no connection
			return true
		}
	}
	return false
}

// Book knows where the servers of the cluster are reached. Each tells its address to those that it
// connects to, and the addresses of others with it. As any word may be wrong or outdated, all are
// kept, and the one that leads to the server is used.
type Book struct {
	own     raft.NodeID
	log     *slog.Logger
	changed func() // a server has another address than before; called without the lock

	mu    sync.Mutex
	pages map[raft.NodeID]*contact

	levels  map[raft.NodeID]uint32 // of the servers that were heard, see Level
	bare    map[raft.NodeID]bool   // servers without proofs of the secret, see LearnProof
	unsaved bool                   // keep may have something to write

	saving sync.Mutex // held while Keep runs; locked before mu
	notes  notebook
}

// MostServers bounds the servers in a book: those of a configuration, and as many that are gone.
const MostServers = 2 * raft.MaxMembers

// New makes the book of a server, which begins with what its settings say. changed is called when
// another server has a new address. The addresses are kept in dir; a nil fs keeps none.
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

// Learn takes a word on where servers are reached.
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

// Reached takes note that a server is reached at an address, and tells people when that is another
// one than before.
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

// Failed takes note of why there is no connection to a server at an address. After a while another
// Address is tried, if one is known.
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

// Address returns where a server is reached; empty when it is not known.
func (b *Book) Address(id raft.NodeID) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	if c := b.pages[id]; c != nil {
		return c.address()
	}
	return ""
}

// Trouble says why there is no connection to a server; nil if there is one, or none was tried.
func (b *Book) Trouble(id raft.NodeID) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if c := b.pages[id]; c != nil {
		return c.why
	}
	return nil
}

// All returns the whole book.
func (b *Book) All() map[raft.NodeID]string {
	b.mu.Lock()
	defer b.mu.Unlock()
	all := map[raft.NodeID]string{}
	for id, c := range b.pages {
		all[id] = c.address()
	}
	return all
}
