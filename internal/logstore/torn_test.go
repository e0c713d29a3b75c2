package logstore_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft"
)

const (
	filler = 0xa5
	sector = 512
)

func openSmall(disk *crashfs.FS) (*logstore.File, error) {
	return logstore.OpenFileWith(home, self(), disk, logstore.FileOptions{Ahead: 4000})
}

// reopened opens a store twice and returns its contents. The Doubtful and Forgot flags must be the
// same the second time, when the damaged bytes are no longer read.
func reopened(t *testing.T, disk *crashfs.FS) raft.Image {
	t.Helper()
	var images [2]raft.Image
	for i := range images {
		f, err := openSmall(disk)
		if err != nil {
			t.Fatal(err)
		}
		if images[i], err = f.Load(); err != nil {
			t.Fatal(err)
		}
		disk = disk.Restart(crashfs.KeepNone)
	}
	if a, b := images[0], images[1]; a.Doubtful != b.Doubtful || a.Forgot != b.Forgot {
		t.Fatalf("doubtful and forgot are %v and %v, but %v and %v after a restart", a.Doubtful,
			a.Forgot, b.Doubtful, b.Forgot)
	}
	return images[0]
}

// lastWrite creates a store in term 1 and appends the given batches. It returns the disk, and the
// segment and byte range of those batches.
func lastWrite(t *testing.T, batches ...raft.Write) (disk *crashfs.FS, seg string, from, to int) {
	t.Helper()
	return lastWriteIn(t, [16]byte{1}, batches...)
}

// lastWriteIn is like lastWrite, for a directory with the given ID. The ID seeds all checksums, so
// a random one would give different bytes in each run.
func lastWriteIn(t *testing.T, data [16]byte,
	batches ...raft.Write) (disk *crashfs.FS, seg string, from, to int) {
	t.Helper()
	disk = crashfs.New(1)
	id := self()
	id.Data = data
	f, err := logstore.OpenFileWith(home, id, disk, logstore.FileOptions{Ahead: 4000})
	if err != nil {
		t.Fatal(err)
	}
	for i, w := range append([]raft.Write{{HardState: true, Term: 1}}, batches...) {
		if err := f.Write([]raft.Write{w}); err != nil {
			t.Fatal(err)
		}
		path, end := f.Newest()
		if seg, to = path, int(end); i == 0 {
			from = to
		}
	}
	return disk.Restart(crashfs.KeepNone), seg, from, to
}

// A power loss leaves any subset of the sectors of a write on the disk, or any prefix of it.
func TestATornWriteIsOnlyDoubtful(t *testing.T) {
	for _, vote := range []bool{false, true} {
		whole, seg, from, to := lastWrite(t, raft.Write{HardState: vote, Term: 2, Vote: 3,
			Entries: commands(raft.Mark{}, 20, 70)})
		tear := func(unwritten func(at int) bool) raft.Image {
			disk, b := whole.Clone(1), whole.Bytes(seg)
			for at := from; at < to; at++ {
				if unwritten(at) {
					b[at] = filler
				}
			}
			disk.SetBytes(seg, b)
			return reopened(t, disk)
		}
		sectors := (to-1)/sector - from/sector + 1
		for lost := 1; lost < 1<<sectors-1; lost++ {
			im := tear(func(at int) bool { return lost>>(at/sector-from/sector)&1 != 0 })
			if !im.Doubtful || im.Forgot {
				t.Errorf("vote %v, sectors %b lost: doubtful %v, forgot %v", vote, lost,
					im.Doubtful, im.Forgot)
			}
		}
		for end := from + 8; end < to; end += 8 {
			if im := tear(func(at int) bool { return at >= end }); !im.Doubtful || im.Forgot {
				t.Errorf("vote %v, %d bytes written: doubtful %v, forgot %v", vote, end-from,
					im.Doubtful, im.Forgot)
			}
		}
	}
}

// The first eight bytes of a batch end with a checksum, whose bytes can equal the filler. If only
// those eight were written, fewer than eight bytes may then differ from unwritten space, and the
// store opens without doubt. That is safe, because the batch was never acknowledged.
func TestATornHeadCanLookUnwritten(t *testing.T) {
	testenv.WithoutRace(t)
	unwritten := 0
	for n := range 512 {
		disk, seg, from, to := lastWriteIn(t, [16]byte{1, byte(n), byte(n >> 8)},
			raft.Write{HardState: true, Term: 2, Vote: 3})
		b := disk.Bytes(seg)
		copy(b[from+8:to], bytes.Repeat([]byte{filler}, to-from))
		disk.SetBytes(seg, b)
		visible := bytes.IndexByte(b[from:from+8], filler) < 0
		if !visible {
			unwritten++
		}
		if im := reopened(t, disk); im.Doubtful != visible || im.Forgot || im.Term != 1 {
			t.Errorf("head % x: %+v", b[from:from+8], im)
		}
	}
	if unwritten == 0 {
		t.Error("no checksum contained a filler byte")
	}
}

// If zeroing or truncating any range of the last batches destroys a durable vote, the store must
// report more than a torn batch.
func TestALostVoteIsNeverOnlyDoubtful(t *testing.T) {
	entries := commands(raft.Mark{}, 2, 150)
	whole, seg, from, to := lastWrite(t, raft.Write{Entries: entries[:1]},
		raft.Write{HardState: true, Term: 2, Vote: 3}, raft.Write{Entries: entries[1:]})
	lostVotes := 0
	check := func(what string, start, end int, b []byte) {
		disk := whole.Clone(1)
		disk.SetBytes(seg, b)
		if in, err := logstore.Inspect(home, disk); err != nil || in.Damage != nil || in.Vote == 3 {
			return // the store refuses to open, or still has the vote
		}
		if lostVotes++; !reopened(t, disk).Forgot {
			t.Errorf("bytes %d to %d %s: the vote is lost, but Forgot is not set", start, end, what)
		}
	}
	for start := from; start < to; start += 8 {
		check("cut off", start, to, whole.Bytes(seg)[:start])
		for end := to; end > start; end -= 56 {
			b := whole.Bytes(seg)
			clear(b[start:end])
			check("zeroed", start, end, b)
		}
	}
	if lostVotes == 0 {
		t.Error("no damage destroyed the vote")
	}
}

// Both copies of the state can be damaged while all record heads are intact.
func TestDamageToBothCopiesOfTheVote(t *testing.T) {
	disk, seg, from, to := lastWrite(t, raft.Write{HardState: true, Term: 2, Vote: 3})
	disk.Flip(seg, from+16, 0)
	if im := reopened(t, disk.Clone(1)); im.Vote != 3 || !im.Doubtful || im.Forgot {
		t.Errorf("with one damaged copy: %+v", im)
	}
	disk.Flip(seg, to-48-16, 0)
	if im := reopened(t, disk); im.Vote != 0 || !im.Forgot {
		t.Errorf("with two damaged copies: %+v", im)
	}
}

// The store records the most severe cause of possible data loss: a torn batch never replaces a
// worse cause, but is replaced by one.
func TestTheWorstCauseOfDoubtIsKept(t *testing.T) {
	garbage := func(disk *crashfs.FS, seg string, at int) *crashfs.FS {
		b := disk.Bytes(seg)
		copy(b[at:], bytes.Repeat([]byte{7}, 40))
		disk.SetBytes(seg, b)
		return disk
	}
	forgot := raft.Write{HardState: true, Term: 1, Doubtful: true, Forgot: true}
	disk, seg, from, to := lastWrite(t, forgot)
	if !reopened(t, garbage(disk.Clone(1), seg, to)).Forgot {
		t.Error("a torn batch has replaced Forgot")
	}
	if disk.Flip(seg, from+16, 0); !reopened(t, disk).Forgot {
		t.Error("Forgot was lost with the batch that set it")
	}

	disk, seg, _, to = lastWrite(t)
	f, err := openSmall(garbage(disk, seg, to))
	if err != nil {
		t.Fatal(err)
	}
	if im := reopened(t, disk.Clone(1)); !im.Doubtful || im.Forgot {
		t.Fatalf("after 40 bytes of garbage: %+v", im)
	}
	seg, end := f.Newest()
	shortened := disk.Clone(1)
	if shortened.SetBytes(seg, shortened.Bytes(seg)[:end]); !reopened(t, shortened).Forgot {
		t.Error("a truncated segment was not noticed after a torn batch")
	}
	if err := f.Write([]raft.Write{forgot}); err != nil {
		t.Fatal(err)
	}
	if !reopened(t, disk.Restart(crashfs.KeepNone)).Forgot {
		t.Error("a write of Forgot has not replaced the torn batch")
	}
}

// testdata/doubt-ce07934 has a torn write and was then opened by release 0.2, which marks a
// store as possibly incomplete without recording the cause. In testdata/doubt-downgraded a newer
// release recorded the cause, but 0.2 has opened the directory since.
func TestDoubtOfAnEarlierReleaseIsForgot(t *testing.T) {
	for _, name := range []string{"doubt-ce07934", "doubt-downgraded"} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS(filepath.Join("testdata", name))); err != nil {
			t.Fatal(err)
		}
		for start := range 2 {
			f, err := logstore.OpenFile(dir, self(), logstore.OS())
			if err != nil {
				t.Fatal(err)
			}
			im, err := f.Load()
			if err != nil || im.Term != 3 || im.Vote != 2 || len(im.Entries) != 1 || !im.Forgot {
				t.Errorf("%s, start %d: %+v, %v", name, start+1, im, err)
			}
			if err := f.Close(); err != nil {
				t.Fatal(err)
			}
		}
	}
}
