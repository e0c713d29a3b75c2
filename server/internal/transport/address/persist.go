package address

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/metafile"
	"github.com/raftarium/raftarium/store"
)

// fileName is the file in the data directory that stores the peers' working addresses and feature
// levels. Without it, a server that had moved could be unreachable after the whole cluster
// restarts. 'raftarium restore --from-node' also reads it to find the other servers. The file is
// safe to delete.
const fileName = "addresses"

// maxFileSize is the maximum size of the addresses file, in bytes.
const maxFileSize = MaxServers * (2*maxLength + 100)

// savedPeer is one entry of the addresses file. Address is normally the last working address of the
// peer; see contact.addressToSave. The field Peers is the address that --peers or --joined
// specified at the time of saving. Both are empty if only the feature level (Level) is saved.
type savedPeer struct {
	Address string `json:"address"`
	Peers   string `json:"peers,omitempty"`
	Level   uint32 `json:"level,omitempty"`
	// Proof means that the peer supports HMAC authentication. It is always saved as true, because
	// after a downgrade, release 0.12 would otherwise send the cluster secret in plain text.
	Proof bool `json:"proof,omitempty"`
}

// bookFile is the location of a Book's file. The zero value disables persistence.
type bookFile struct {
	fs      store.FS
	dir     string
	written string // current contents of the file
}

// Load loads the saved addresses into the Book. If the --peers flag has changed since an address
// was saved, the flag takes precedence.
func (b *Book) Load() {
	text, err := b.file.read()
	all := map[raft.NodeID]savedPeer{}
	if err == nil && len(text) > 0 {
		err = json.Unmarshal(text, &all)
	}
	if err != nil {
		b.log.Warn("could not read the saved addresses of other servers; they will be learned "+
			"again", "node", b.self.String(), "err", err.Error())
		return
	}
	b.file.written = string(text)

	b.mu.Lock()
	defer b.mu.Unlock()
	for id, n := range all {
		if n.Level > 0 && len(b.levels) < MaxServers {
			b.levels[id] = n.Level
		}
		if !n.Proof {
			b.requestSave()
		}

		if id == b.self || CheckKnown(id, n.Address) != nil || len(b.contacts) >= MaxServers {
			continue
		}
		c := b.contacts[id]
		if c == nil {
			c = &contact{}
			b.contacts[id] = c
		}
		c.candidates[fromFile] = n.Address
		if c.candidates[fromFlags] == n.Peers {
			c.source = fromFile
		}
	}
}

// Unsaved returns a channel that is signalled when the Book has an address that may not be on the
// disk. The receiver should call Save at once: after a crash, a server that knows only the
// addresses of removed servers could not find its cluster.
func (b *Book) Unsaved() <-chan struct{} { return b.unsaved }

// requestSave signals Unsaved. The caller must hold b.mu.
func (b *Book) requestSave() {
	b.dirty = true
	select {
	case b.unsaved <- struct{}{}:
	default:
	}
}

// Save writes the Book to disk if it has changed. It blocks on disk I/O, so the goroutines that
// send messages must not call it. The Raft groups of a server share one Book and may save it
// concurrently.
func (b *Book) Save() {
	b.saving.Lock()
	defer b.saving.Unlock()

	b.mu.Lock()
	if !b.dirty || b.file.fs == nil {
		b.mu.Unlock()
		return
	}
	b.dirty = false

	all := map[raft.NodeID]savedPeer{}
	for id, c := range b.contacts {
		n := savedPeer{Address: c.addressToSave(), Peers: c.candidates[fromFlags]}
		if n.Address != "" && id != b.self {
			all[id] = n
		}
	}

	for id, level := range b.levels {
		if n := all[id]; level > 0 {
			n.Level = level
			all[id] = n
		}
	}
	for id, n := range all {
		n.Proof = true
		all[id] = n
	}
	b.mu.Unlock()

	encoded, err := json.Marshal(all)
	if err != nil {
		panic(err) // the entries contain only numbers and strings
	}
	text := string(encoded) + "\n"
	if text == b.file.written || (len(all) == 0 && b.file.written == "") {
		return
	}

	err = metafile.Replace(b.file.fs, filepath.Join(b.file.dir, fileName), []byte(text))
	if err != nil {
		b.log.Warn("could not save the addresses of other servers; the next start will use "+
			"--peers and --joined", "node", b.self.String(), "err", err.Error())
		return
	}
	b.file.written = text
}

// addressToSave returns the value of savedPeer.Address for a peer. While the peer is down, the
// address in use rotates through the candidates, so the last working address takes precedence.
func (c *contact) addressToSave() string {
	if c.reached {
		return c.address()
	}

	known := cmp.Or(c.lastWorking, c.candidates[fromFile])
	if known == "" && c.candidates[fromFlags] == "" {
		return c.address()
	}
	return known
}

// ReadSaved returns the peer addresses that are saved in a data directory.
func ReadSaved(fs store.FS, dir string) (map[raft.NodeID]string, error) {
	all, kept := map[raft.NodeID]savedPeer{}, map[raft.NodeID]string{}
	text, err := (&bookFile{fs: fs, dir: dir}).read()
	if err == nil && len(text) > 0 {
		err = json.Unmarshal(text, &all)
	}
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", filepath.Join(dir, fileName), err)
	}
	for id, n := range all {
		if CheckKnown(id, n.Address) == nil {
			kept[id] = n.Address
		}
	}
	return kept, nil
}

func (n *bookFile) read() ([]byte, error) {
	if n.fs == nil {
		return nil, nil
	}
	return metafile.Read(n.fs, filepath.Join(n.dir, fileName), maxFileSize)
}
