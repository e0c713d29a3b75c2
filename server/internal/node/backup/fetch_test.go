package backup

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
)

var (
	oldCluster   = uuid.MustParse("5b0f9a4e-6a59-4a0c-9a57-0d8b0c7a4a11")
	otherCluster = uuid.MustParse("0c7a4a11-6a59-4a0c-9a57-0d8b5b0f9a4e")
)

const testTimeout = 9 * time.Second

// kvGroup returns what a server sends for a key-value group after some puts.
func kvGroup(cluster uuid.UUID, name string, puts ...machine.Command) *memorySink {
	kv := machine.NewKV()
	for i, put := range puts {
		put.Op = machine.OpPut
		kv.Apply(raft.Entry{Index: raft.Index(i + 1), Kind: raft.EntryCommand, Data: put.Encode()})
	}
	last := raft.Index(len(puts))
	k := &memorySink{header: HeaderOf(raft.Mark{Index: last, Term: 2}, last), state: kv.Snapshot()}
	k.header.Cluster, k.header.Machine = catalog.ID(cluster, name), "kv"
	k.header.Time = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	return k
}

// threeGroups returns the three Raft groups of a cluster: the first group, a ledger group, and a
// key-value group in which one key has a TTL.
func threeGroups(cluster uuid.UUID) map[string]*memorySink {
	log := example()
	log.header.Cluster = catalog.ID(cluster, "log")
	log.state = machine.LedgerBehind(log.header.After.mark()).Snapshot()
	return map[string]*memorySink{
		"first": kvGroup(cluster, "first", machine.Command{Key: "colour", Value: "blue"},
			machine.Command{Key: catalog.Key(cluster, "log"), Value: "{}"},
			machine.Command{Key: catalog.Key(cluster, "orders"), Value: "{}"}),
		"log": log,
		"orders": kvGroup(cluster, "orders", machine.Command{Key: "o", Value: "42"},
			machine.Command{Key: "lock", Value: "me", TTL: 60 * raft.Second}),
	}
}

// fakeCluster serves a Fetcher's requests from memory. Its servers have started only the first
// group, so the Fetcher must find the others in the first group's keys.
type fakeCluster struct {
	t      *testing.T
	groups map[string]*memorySink
	// fault may replace the response to a request for a group's backup.
	fault func(ctx context.Context, address, group string, b []byte) (io.Reader, error)
}

func (c *fakeCluster) get(ctx context.Context, address, path string) (io.ReadCloser, error) {
	var response any
	switch {
	case path == "/v1/status":
		response = wire.Metadata{Cluster: oldCluster.String(), Machine: "kv"}
	case path == "/v1/groups":
		response = wire.Groups{Groups: []wire.GroupStatus{{Name: "first"}}}
	case strings.HasPrefix(path, "/v1/kv?"):
		var keys []map[string]string
		for name := range c.groups {
			keys = append(keys, map[string]string{"key": catalog.Key(oldCluster, name)})
		}
		response = map[string]any{"keys": keys}
	default:
		name := "first"
		if parts := strings.Split(path, "/"); parts[2] == "groups" {
			name = parts[3]
		}
		b := c.groups[name].bytes(c.t)
		if c.fault != nil {
			if r, err := c.fault(ctx, address, name, b); r != nil || err != nil {
				return io.NopCloser(r), err
			}
		}
		return io.NopCloser(bytes.NewReader(b)), nil
	}
	b, err := json.Marshal(response)
	return io.NopCloser(bytes.NewReader(b)), err
}

func (c *fakeCluster) fetcher(addresses ...string) *Fetcher {
	return &Fetcher{Addresses: addresses, Open: c.get,
		Timeout: testTimeout}
}

// backup returns a backup of one group, or of all.
func (c *fakeCluster) backup(group string) []byte {
	c.t.Helper()
	var b bytes.Buffer
	f := c.fetcher("a")
	f.Group = group
	if _, err := f.Fetch(c.t.Context(), &b); err != nil {
		c.t.Fatal(err)
	}
	return b.Bytes()
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(b []byte) (int, error) { return f(b) }

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(b []byte) (int, error) { return f(b) }

// freezing returns all of a response except its end mark, and then blocks.
func freezing(ctx context.Context, b []byte) io.Reader {
	return io.MultiReader(bytes.NewReader(b[:len(b)-5]), readerFunc(func([]byte) (int, error) {
		<-ctx.Done()
		return 0, ctx.Err()
	}))
}

func sourceOf(b []byte) Source {
	return func(to Sink) error {
		return Read(bytes.NewReader(b),
			to)
	}
}

// describe checks a backup and returns what it holds, as text.
func describe(b []byte) string {
	groups, err := Check(sourceOf(b))
	if err != nil {
		return err.Error()
	}
	var all []string
	for _, s := range groups {
		all = append(all, fmt.Sprintf("%s@%d keys=%d ttl=%d bodies=%d", s.Group, s.Last, s.Keys,
			s.Expiring, s.Commands))
	}
	return strings.Join(all, ", ")
}

const allThree = "first@3 keys=1 ttl=0 bodies=0, log@11 keys=0 ttl=0 bodies=2, " +
	"orders@2 keys=2 ttl=1 bodies=0"

// TestOneBackupHoldsAllGroups backs up a cluster with several groups. It also reads the format 2
// backup in testdata, which all future versions must support.
func TestOneBackupHoldsAllGroups(t *testing.T) {
	c := &fakeCluster{t: t, groups: threeGroups(oldCluster)}
	b, sample := c.backup(""), filepath.Join("testdata", "format2.backup")
	if *rewrite {
		if err := os.WriteFile(sample, b, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for name, b := range map[string][]byte{"now": b, "sample": readFile(t, sample)} {
		if got := describe(b); got != allThree || !bytes.HasPrefix(b, []byte(magicMany)) {
			t.Errorf("%s begins with %q and holds %s", name, b[:8], got)
		}
	}
	one := c.backup("orders")
	delete(c.groups, "log")
	delete(c.groups, "orders")
	for want, b := range map[string][]byte{"orders@2": one, "first@3": c.backup("")} {
		if got := describe(b); !strings.HasPrefix(got, want) || !bytes.HasPrefix(b,
			[]byte(magicOne)) {
			t.Errorf("a backup of one group begins with %q and holds %s", b[:8], got)
		}
	}
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// TestAServerFreezesInMidTransfer makes a server stop responding during the transfer of each group,
// for each kind of output. The two servers hold different data, so the test detects a backup that
// mixes data from both.
func TestAServerFreezesInMidTransfer(t *testing.T) {
	for _, frozen := range []string{"first", "log", "orders", "only orders"} {
		for _, output := range []string{"stream", "plain", "b.gz"} {
			synctest.Test(t, func(t *testing.T) {
				c := &fakeCluster{t: t, groups: threeGroups(oldCluster)}
				f, want := c.fetcher("a", "b"), allThree
				group, only := strings.CutPrefix(frozen, "only ")
				if only {
					f.Group, want = group, "orders@2 keys=2 ttl=1 bodies=0"
				}
				clean := c.backup(f.Group)
				c.fault = func(ctx context.Context, address, name string, _ []byte) (io.Reader,
					error) {
					if address != "a" || name != group {
						return nil, nil
					}
					large := machine.Command{Key: "x", Value: strings.Repeat("stale", 1000)}
					return freezing(ctx, kvGroup(oldCluster, name, large).bytes(t)), nil
				}
				begun := time.Now()
				b := fetchTo(t, f, output)
				if got := describe(b); got != want || time.Since(begun) != testTimeout/3 {
					t.Errorf("%s, %s: after %v: %s", frozen, output, time.Since(begun), got)
				}
				if output == "plain" && !bytes.Equal(b, clean) {
					t.Errorf("%s: the file has traces of the failed transfer", frozen)
				}
				if gzipped := bytes.HasPrefix(b, []byte(gzipMagic)); gzipped != (output == "b.gz") {
					t.Errorf("%s is gzipped: %v", output, gzipped)
				}
			})
		}
	}
}

// fetchTo returns a backup that was written to a stream, or else to a file with the given name.
func fetchTo(t *testing.T, f *Fetcher, output string) []byte {
	t.Helper()
	if output == "stream" {
		var b bytes.Buffer
		if _, err := f.Fetch(t.Context(), &b); err != nil {
			t.Fatal(err)
		}
		return b.Bytes()
	}
	path := filepath.Join(t.TempDir(), output)
	file, err := Create(path)
	if err == nil {
		_, err = f.Fetch(t.Context(), file)
	}
	if err == nil {
		_, err = file.Commit()
	}
	if err != nil {
		t.Fatal(err)
	}
	return readFile(t, path)
}

func TestTheTimeoutLimitsTimeWithoutProgress(t *testing.T) {
	type fault = func(ctx context.Context, address, group string, b []byte) (io.Reader, error)
	busyUntil := func(d time.Duration) fault {
		var end time.Time
		return func(context.Context, string, string, []byte) (io.Reader, error) {
			if end.IsZero() {
				end = time.Now().Add(d)
			}
			if time.Now().Before(end) {
				return nil, endpoint.Busy(errors.New("there is no leader"))
			}
			return nil, nil
		}
	}
	for name, c := range map[string]struct {
		fault    fault
		err      string // empty for success
		from, to time.Duration
	}{
		"a slow server is not cut off": {
			fault: func(_ context.Context, _, _ string, b []byte) (io.Reader, error) {
				r := bytes.NewReader(b)
				return readerFunc(func(p []byte) (int, error) {
					time.Sleep(time.Second)
					return r.Read(p[:1])
				}), nil
			}, from: 10 * testTimeout, to: time.Hour},
		"an election is waited for": {fault: busyUntil(2 * time.Second), from: 2 * time.Second,
			to: 3 * time.Second},
		"no leader": {fault: busyUntil(time.Hour), err: "b: there is no leader", from: testTimeout,
			to: testTimeout + endpoint.RetryPause},
		"all are frozen": {fault: func(ctx context.Context, _, _ string, _ []byte) (io.Reader,
			error) {
			<-ctx.Done()
			return nil, ctx.Err()
		}, err: "a: it has sent nothing for 3s", from: testTimeout, to: testTimeout + endpoint.RetryPause},
		"all freeze in mid-transfer": {
			fault: func(ctx context.Context, _, _ string, b []byte) (io.Reader, error) {
				return freezing(ctx, b), nil
			}, err: "b: it has sent nothing for 9s", from: testTimeout, to: testTimeout * 4 / 3},
		"all are down": {fault: func(context.Context, string, string, []byte) (io.Reader, error) {
			return nil, errors.New("connection refused")
		}, err: "b: connection refused"},
		"a part comes from another cluster": {
			fault: func(_ context.Context, address, group string, _ []byte) (io.Reader, error) {
				if address != "a" || group != "orders" {
					return nil, nil
				}
				return bytes.NewReader(threeGroups(otherCluster)[group].bytes(t)), nil
			}, err: "the group orders: a does not belong to the cluster " + oldCluster.String()},
	} {
		synctest.Test(t, func(t *testing.T) {
			cluster := &fakeCluster{t: t, groups: threeGroups(oldCluster), fault: c.fault}
			begun := time.Now()
			_, err := cluster.fetcher("a", "b").Fetch(t.Context(), io.Discard)
			if took := time.Since(begun); took < c.from || took > c.to ||
				(err == nil) != (c.err == "") || !strings.Contains(fmt.Sprint(err), c.err) {
				t.Errorf("%s: after %v: %v", name, took, err)
			}
		})
	}
}

func TestTheOutputIsNotMistakenForAServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &fakeCluster{t: t, groups: threeGroups(oldCluster)}
		c.fault = func(ctx context.Context, _, _ string, b []byte) (io.Reader, error) {
			r := bytes.NewReader(b)
			return readerFunc(func(p []byte) (int, error) {
				if err := ctx.Err(); err != nil {
					return 0, err
				}
				return r.Read(p[:16])
			}), nil
		}
		slow := writerFunc(func(b []byte) (int, error) {
			time.Sleep(2 * testTimeout)
			return len(b), nil
		})
		if _, err := c.fetcher("a", "b").Fetch(t.Context(), slow); err != nil {
			t.Errorf("a slow output: %v", err)
		}

		f, writes := c.fetcher("a", "b"), 0
		f.Group = "orders"
		_, err := f.Fetch(t.Context(), writerFunc(func([]byte) (int, error) {
			writes++
			return 0, io.ErrClosedPipe
		}))
		if !errors.As(err, new(WriteError)) || writes != 1 {
			t.Errorf("a closed output: %v after %d writes", err, writes)
		}

		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		r, blocked := io.Pipe()
		defer r.Close()
		if _, err := f.Fetch(ctx, blocked); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a blocked output: %v", err)
		}
	})
}
