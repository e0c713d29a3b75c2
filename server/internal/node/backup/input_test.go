package backup

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
)

func gzipped(t *testing.T, b []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	_, err := z.Write(b)
	if err = errors.Join(err, z.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func wantDamage(t *testing.T, b []byte, says string) {
	t.Helper()
	_, err := Check(sourceOf(b))
	if !errors.As(err, new(*DamageError)) || !strings.Contains(err.Error(), says) {
		t.Errorf("%d bytes: %v; want damage with %q", len(b), err, says)
	}
}

// TestDamageToFormat2AndToGzipIsFound truncates a backup at every byte, including the group
// boundaries, and corrupts every byte.
func TestDamageToFormat2AndToGzipIsFound(t *testing.T) {
	b := readFile(t, filepath.Join("testdata", "format2.backup"))
	for i := 1; i < len(b); i++ {
		wantDamage(t, b[:i], "cut short")
		changed := bytes.Clone(b)
		changed[i] ^= 0x10
		wantDamage(t, changed, "")
	}
	z := gzipped(t, b)
	for _, whole := range [][]byte{z, gzipped(t, z)} {
		if got := describe(whole); got != allThree {
			t.Errorf("gzipped: %s", got)
		}
	}
	for i := len(gzipMagic); i < len(z); i++ {
		wantDamage(t, z[:i], "the gzip data is truncated")
	}
	z[len(z)-6]++ // corrupt the gzip checksum
	wantDamage(t, z, "gzip data is damaged")
	wantDamage(t, gzipped(t, []byte("colour: blue\n")), "not a backup")
	wantDamage(t, []byte("\xff\xfeR\x00F\x00T\x00B\x00"), "converted to text")
}

func TestValidChecksumsAreNotEnough(t *testing.T) {
	k := threeGroups(oldCluster)["orders"]
	k.state = k.state[:len(k.state)-1]
	wantDamage(t, k.bytes(t), "its state does not load")
	// The example backup claims to be a ledger, but its snapshot is not a valid ledger snapshot.
	wantDamage(t, example().bytes(t), "its state does not load")

	k = threeGroups(oldCluster)["orders"]
	k.header.Group = "../outside"
	wantDamage(t, k.bytes(t), "the name of a group")

	var b bytes.Buffer
	w := NewWriter(&b)
	k.header.Group, k.header.Cluster = "orders", catalog.ID(otherCluster, "orders")
	if err := errors.Join(w.writeContents(&contents{oldCluster, []string{"orders"}}), w.Begin(&k.header),
		w.State(k.state), w.End()); err != nil {
		t.Fatal(err)
	}
	wantDamage(t, b.Bytes(), "another group or cluster")
}

func TestOtherCompressorsAreNamed(t *testing.T) {
	tar := append(make([]byte, 257), "ustar\x0000"...)
	for command, b := range map[string][]byte{"zstd -dc": []byte("\x28\xb5\x2f\xfd\x04\x58"),
		"xz -dc": []byte("\xfd7zXZ\x00\x00\x04"), "bzip2 -dc": []byte("BZh91AY&SY"),
		"tar -xOf": gzipped(t, tar)} {
		var wrapped *WrappedError
		if _, err := Check(sourceOf(b)); !errors.As(err, &wrapped) || wrapped.Command != command {
			t.Errorf("%s: %v", command, err)
		}
	}
}

func TestAPipeIsReadTwiceAndLeavesNothing(t *testing.T) {
	dir, b := t.TempDir(), gzipped(t, readFile(t, filepath.Join("testdata", "format2.backup")))
	in, err := Open(t.Context(), Stdin, bytes.NewBuffer(b))
	if err == nil {
		err = in.Spool(filepath.Join(dir, "new", "S1"))
	}
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if groups, err := Check(in.Read); err != nil || len(groups) != 3 {
			t.Errorf("%d groups, %v", len(groups), err)
		}
	}
	in.Close()
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}

func TestReadingASilentPipeIsInterrupted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		silent, w := io.Pipe()
		defer w.Close()
		in, err := Open(ctx, Stdin, silent)
		if err == nil {
			_, err = Check(in.Read)
		}
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Error(err)
		}
	})
}
