package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/store"
)

func checked(t *testing.T, name string, b []byte) *Checked {
	t.Helper()
	groups, err := Check(sourceOf(b))
	if err != nil {
		t.Fatal(err)
	}
	return &Checked{Name: name, Source: sourceOf(b), Groups: groups}
}

// TestFilesAreCombined plans restores from current backups, and from backups of release 0.2,
// which do not record the names of their groups.
func TestFilesAreCombined(t *testing.T) {
	groups := threeGroups(oldCluster)
	c := &fakeCluster{t: t, groups: groups}
	ledgerFirst := threeGroups(oldCluster)["log"]
	ledgerFirst.header.Cluster = oldCluster
	put := machine.Command{Key: "x"}
	files := map[string][]byte{
		"1": groups["first"].bytes(t), "2": groups["log"].bytes(t), "3": groups["orders"].bytes(t),
		"all": c.backup(""), "named": c.backup("orders"), "named2": c.backup("log"),
		"ledger": ledgerFirst.bytes(t), "Mon-Orders.backup": groups["orders"].bytes(t),
		"newer":   kvGroup(oldCluster, "orders", put, put, put).bytes(t),
		"foreign": threeGroups(otherCluster)["orders"].bytes(t),
		"other":   threeGroups(otherCluster)["first"].bytes(t),
	}
	for _, c := range []struct{ files, hint, want string }{
		{"1 2 3", "", "first:1 log:2 orders:3"},
		{"3 2 1", "", "first:1 log:2 orders:3"},
		{"1", "", "first:1 -log -orders"},
		{"3 1", "", "first:1 orders:3 -log"},
		{"3", "", "first:3"},
		{"named", "", "first:named"},
		{"all", "", "first:all log:all orders:all"},
		{"all newer", "", "first:all log:all orders:newer !all"},
		{"newer all", "", "first:all log:all orders:newer !all"},
		{"ledger named", "", "first:ledger orders:named"},
		{"Mon-Orders.backup ledger", "", "first:ledger orders:Mon-Orders.backup"},
		{"3 ledger", "orders", "first:ledger orders:3"},
		{"ledger 3", "", "name the others with --groups"},
		{"1 foreign", "orders", "1 and foreign are backups of different clusters"},
		{"other all", "", "all and other are backups of different clusters"},
		{"other named", "", "other and named are backups of different clusters"},
		{"named named2", "", "none of the files holds the first group"},
	} {
		var inputs []*Checked
		for name := range strings.FieldsSeq(c.files) {
			inputs = append(inputs, checked(t, name, files[name]))
		}
		plan, err := NewPlan(inputs, []string{c.hint})
		if err != nil {
			if !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: %v", c.files, err)
			}
			continue
		}
		var got []string
		for _, p := range plan.Parts {
			got = append(got, p.Name+":"+p.From.Name)
		}
		for _, name := range plan.Missing {
			got = append(got, "-"+name)
		}
		for _, p := range plan.Superseded {
			got = append(got, "!"+p.From.Name)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %v, want %s", c.files, got, c.want)
		}
	}
}

func targetOf(dirs ...string) *Target {
	return &Target{Cluster: uuid.New(), Servers: []raft.NodeID{1, 2}[:len(dirs)], Dirs: dirs,
		FS: store.OS(), Finish: func() error { return nil },
		Disown: func(string, uuid.UUID) error { return nil }}
}

func planOf(t *testing.T, b []byte) *Plan {
	t.Helper()
	plan, err := NewPlan([]*Checked{checked(t, "b", b)}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// TestAllGroupsAreRestored restores a stream in which the transfer of each group was restarted, and
// checks the resulting stores.
func TestAllGroupsAreRestored(t *testing.T) {
	t.Parallel()
	groups, cut := threeGroups(oldCluster), map[string]bool{}
	c := &fakeCluster{t: t, groups: groups}
	c.fault = func(_ context.Context, _, group string, _ []byte) (io.Reader, error) {
		if cut[group] {
			return nil, nil
		}
		cut[group] = true
		b := kvGroup(oldCluster, group, machine.Command{Key: "stale"}).bytes(t)
		return bytes.NewReader(b[:len(b)-5]), nil
	}
	plan := planOf(t, fetchTo(t, c.fetcher("a", "b"), "stream"))
	target := targetOf(filepath.Join(t.TempDir(), "new"))
	if err := plan.Restore(t.Context(), target); err != nil {
		t.Fatal(err)
	}
	got := map[string]*memorySink{}
	for name, want := range groups {
		saved, err := logstore.OpenSaved(catalog.Dir(target.Dirs[0], name), logstore.ReadOnly())
		if err != nil {
			t.Fatal(err)
		}
		got[name] = &memorySink{}
		source, err := Saved(saved, name, want.header.Machine)
		if err == nil {
			err = source(got[name])
		}
		if err = errors.Join(err, saved.Close()); err != nil {
			t.Fatal(err)
		}
		if got[name].header.Cluster != catalog.ID(target.Cluster, name) ||
			!bytes.Equal(got[name].state, want.state) {
			t.Errorf("%s has the header %+v and the state %q", name, got[name].header,
				got[name].state)
		}
	}
	if es := got["log"].entries; len(es) != 5 || string(es[1].Data) != "body" ||
		es[4].Kind != raft.EntryConfig {
		t.Errorf("the ledger has %+v", es)
	}
	kv := machine.NewKV()
	for _, e := range got["first"].entries {
		kv.Apply(e)
	}
	const founding = `{"machine":"ledger","members":[1]}`
	listed, _ := kv.Get(catalog.Key(target.Cluster, "log"))
	file := readFile(t, catalog.Dir(target.Dirs[0], "log")+".json")
	if listed != founding || string(file) != founding+"\n" {
		t.Errorf("the ledger is listed as %q, and its file has %q", listed, file)
	}
}

func TestAFailedRestoreLeavesEverythingAsItWas(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	fresh, mounted := filepath.Join(root, "a", "b", "fresh"), filepath.Join(root, "mounted")
	used := filepath.Join(root, "used")
	for _, dir := range []string{filepath.Join(mounted, "lost+found"),
		filepath.Join(used, catalog.Folder, "orders")} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	tree := func() (paths []string) {
		if err := fs.WalkDir(os.DirFS(root), ".", func(path string, _ fs.DirEntry,
			err error) error {
			paths = append(paths, path)
			return err
		}); err != nil {
			t.Fatal(err)
		}
		return paths
	}
	before, b := tree(), readFile(t, filepath.Join("testdata", "format2.backup"))
	for says, c := range map[string]struct {
		second []byte // what the second read returns
		dirs   []string
	}{
		"the last step fails": {b, []string{fresh, mounted}},
		"cut short":           {b[:len(b)-20], []string{mounted}},
		"was changed while":   {threeGroups(otherCluster)["first"].bytes(t), []string{fresh}},
		"holds other files":   {b, []string{fresh, used}},
		"overlap":             {b, []string{fresh, filepath.Join(fresh, "inner")}},
	} {
		plan := planOf(t, b)
		plan.Parts[0].From.Source = sourceOf(c.second)
		target := targetOf(c.dirs...)
		target.Finish = func() error { return errors.New("the last step fails") }
		err := plan.Restore(t.Context(), target)
		if after := tree(); !strings.Contains(fmt.Sprint(err), says) || !slices.Equal(after,
			before) {
			t.Errorf("%s: %v; there is now %v", says, err, after)
		}
	}
}
