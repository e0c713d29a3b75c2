package logstore

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"path/filepath"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
)

// Identity names the server and the cluster that a data directory belongs to.
type Identity struct {
	Cluster [16]byte    // the cluster's UUID
	Node    raft.NodeID // which of its servers
	// Data is the directory's own UUID, made when it is formatted: a wiped node is another one.
	// When a directory is opened, zero stands for whatever it is.
	Data [16]byte
}

// String returns the server and the cluster as text.
func (id Identity) String() string {
	return fmt.Sprintf("%v of cluster %s", id.Node, uuid.UUID(id.Cluster))
}

// matches says that a directory of this identity is not the one that a server should start on.
func (id Identity) matches(dir string, want Identity) error {
	switch {
	case id.Cluster != want.Cluster:
		return fmt.Errorf("store: %s belongs to %v, not to %v", dir, id, want)
	case id.Node != want.Node:
		return fmt.Errorf("store: %s belongs to %v, not to %v: each server needs its own directory",
			dir, id.Node, want.Node)
	case id.Data != want.Data:
		return fmt.Errorf("store: %s contains data %s of %v, but %s was expected", dir,
			uuid.UUID(id.Data), id.Node, uuid.UUID(want.Data))
	}
	return nil
}

// CheckOwner returns an error if a directory belongs to another server. An empty one belongs to
// none.
func CheckOwner(dir string, id Identity, fsys FS) error {
	m, found, err := openMeta(fsys, dir, &Report{})
	if err != nil || !found {
		return nil // opening it tells more
	}
	id.Data = m.id.Data
	return m.id.matches(dir, id)
}

// The identity is kept twice, in meta.a and meta.b, so that one of them may tear or rot. Both are
// written, one after the other, at each change.
const (
	metaMagic = "RFTMETA1"
	metaSize  = 512
	metaUsed  = 72
)

func metaNames() [2]string { return [2]string{"meta.a", "meta.b"} }

// meta is what those files hold.
type meta struct {
	format     uint32 // of the whole directory
	generation uint64 // the higher one counts
	id         Identity
	boot       uint32 // the highest that was given out
	from       int    // which of the two files this was read from
	// keepsCause says that tornBit in the log is reliable. A release that does not know tornBit
	// clears this flag whenever it opens the directory, because it writes zero in its place.
	keepsCause bool
}

func (m *meta) encode() []byte { return m.encodeAs(format) }

func (m *meta) encodeAs(format uint32) []byte {
	b := make([]byte, 0, metaSize)
	b = append(b, metaMagic...)
	b = le.AppendUint32(b, format)
	flags := uint32(0)
	if m.keepsCause {
		flags = 1
	}
	b = le.AppendUint32(b, flags)
	b = le.AppendUint64(b, m.generation)
	b = append(b, m.id.Cluster[:]...)
	b = append(b, m.id.Data[:]...)
	b = le.AppendUint32(b, uint32(m.id.Node))
	b = le.AppendUint32(b, m.boot)
	b = append(b, make([]byte, metaUsed-4-len(b))...)
	b = le.AppendUint32(b, mask(crc32.Checksum(b, castagnoli)))
	return append(b, make([]byte, metaSize-len(b))...)
}

// readMeta reads one of the files' bytes. why says what is wrong with them.
func readMeta(b []byte) (m meta, why string) {
	switch {
	case len(b) < metaUsed:
		return m, fmt.Sprintf("the file has %d bytes, too few for an identity", len(b))
	case string(b[:8]) != metaMagic:
		return m, fmt.Sprintf("it begins with %q, but an identity begins with %q", b[:8], metaMagic)
	case le.Uint32(b[metaUsed-4:]) != mask(crc32.Checksum(b[:metaUsed-4], castagnoli)):
		return m, "the identity has a wrong checksum"
	}
	m.format, m.keepsCause = le.Uint32(b[8:]), le.Uint32(b[12:])&1 != 0
	m.generation, m.id.Node, m.boot = le.Uint64(b[16:]), raft.NodeID(le.Uint32(b[56:])),
		le.Uint32(b[60:])
	copy(m.id.Cluster[:], b[24:])
	copy(m.id.Data[:], b[40:])
	return m, ""
}

// write makes the identity durable, twice. The copy that was read is written last: the other may
// be no good.
func (m *meta) write(fsys FS, dir string) error {
	m.generation++
	for i := range 2 {
		path := filepath.Join(dir, metaNames()[(m.from+1+i)%2])
		if err := writeMeta(fsys, path, m.encode()); err != nil {
			return fmt.Errorf("writing %s: %w", path, err)
		}
	}
	if err := fsys.SyncDir(dir); err != nil {
		return fmt.Errorf("syncing directory %s: %w", dir, err)
	}
	return nil
}

// again makes an identity durable that was read: whoever wrote it may have been killed, or told
// that its sync failed. The copy that was read comes first, as it is: if the disk does not have it,
// the other one is all there is.
func (m *meta) again(fsys FS, dir string) error {
	path := filepath.Join(dir, metaNames()[m.from])
	if err := writeMeta(fsys, path, m.encode()); err != nil {
		return fmt.Errorf("writing %s again: %w", path, err)
	}
	return m.write(fsys, dir)
}

// writeMeta writes one of the files in place: emptying it first would lose it if power goes.
func writeMeta(fsys FS, path string, b []byte) error {
	f, err := fsys.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		f, err = fsys.Create(path)
	}
	if err != nil {
		return err
	}
	if err := fill(f, b, 0); err != nil {
		_ = f.Close() // the first error is the one to tell
		return err
	}
	return f.Close()
}

// openMeta reads the identity. found is false in a directory that has none yet.
func openMeta(fsys FS, dir string, rep *Report) (m meta, found bool, err error) {
	var bad *DamageError
	defer func() {
		if found && bad != nil {
			rep.Spoilt = true
			rep.note("%v; the other copy is used", bad)
		}
	}()
	for i, name := range metaNames() {
		path := filepath.Join(dir, name)
		b, err := readFile(fsys, path, metaSize, nil)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil && !errors.As(err, &bad) {
			return m, false, err
		}
		got, why := readMeta(b)
		switch {
		case why != "":
			bad = &DamageError{File: path, Found: why}
		case !found || got.generation > m.generation:
			m, found = got, true
			m.from = i
		}
	}
	if !found && bad != nil {
		return m, false, bad
	}
	if found && m.format == unfinishedFormat {
		return m, false, fmt.Errorf("store: %s %w: repeat it", dir, ErrUnfinished)
	}
	if found && m.format != format {
		return m, false, &FormatError{Dir: dir, Format: m.format}
	}
	return m, found, nil
}
