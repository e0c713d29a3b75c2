package server

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

func TestReplicationIsLazyOnlyOnRequest(t *testing.T) {
	fast := raft.DefaultConfig()
	fast.Heartbeat = 2000
	for name, c := range map[string]struct {
		given raft.Config
		lazy  bool
		want  raft.Time
	}{
		"default":         {raft.Config{}, false, 0},
		"lazy":            {raft.Config{}, true, 5000},
		"given":           {raft.Config{LazyInterval: 1000}, false, 1000},
		"fast heartbeats": {fast, true, 2000},
	} {
		cfg, err := Config{ID: 1, Members: map[raft.NodeID]string{1: "127.0.0.1:7001"},
			Cluster: uuid.New(), Secret: "a secret", Store: "memory", Raft: c.given,
			LazyReplication: c.lazy}.complete()
		if err != nil || cfg.Raft.LazyInterval != c.want {
			t.Errorf("%s: LazyInterval is %d us, want %d: %v", name, cfg.Raft.LazyInterval, c.want, err)
		}
	}
}

func TestTheMemoryStoreRefusesOnlyADirectoryWithAServersData(t *testing.T) {
	cluster, used, unrelated := uuid.New(), t.TempDir(), t.TempDir()
	f, err := store.OpenFile(used, store.Identity{Cluster: cluster, Node: 1}, store.OS())
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := os.MkdirAll(filepath.Join(unrelated, "log", "app"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{used, unrelated, "", t.TempDir(), filepath.Join(unrelated, "missing"), os.DevNull} {
		_, err := Config{ID: 1, Members: map[raft.NodeID]string{1: "127.0.0.1:7001"},
			Cluster: cluster, Secret: "a secret", Store: "memory", Dir: dir}.complete()
		if (err != nil) != (dir == used) || err != nil && !strings.Contains(err.Error(), used+" holds") {
			t.Errorf("Dir %q: got the error %v", dir, err)
		}
	}
}

func TestANetworkAddressNeedsTLSOrAllowPlaintext(t *testing.T) {
	type servers = map[raft.NodeID]string
	local := servers{1: "127.0.0.1:7001", 2: "localhost:7002", 3: "[::1]:7003", 4: ""}
	for name, c := range map[string]struct {
		listen          string
		members, joined servers
		refused         string
	}{
		"loopback":            {members: local},
		"own address":         {members: servers{1: "10.0.0.1:7001"}, refused: "10.0.0.1:7001"},
		"host name":           {members: servers{1: "db1:7001"}, refused: "db1:7001"},
		"all interfaces":      {listen: ":7001", members: local, refused: ":7001"},
		"behind a forwarder":  {listen: "127.0.0.1:7001", members: servers{1: "db1:7001"}, refused: "db1:7001"},
		"another member":      {members: servers{1: local[1], 2: "db2:7001"}, refused: "db2:7001"},
		"a member that joins": {members: local, joined: servers{5: "db5:7001"}, refused: "db5:7001"},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := Config{ID: 1, Members: c.members, Joined: c.joined, Listen: c.listen,
				Cluster: uuid.New(), Secret: "a secret", Token: "a token", Dir: filepath.Join(t.TempDir(), "d")}
			_, err := New(cfg)
			switch {
			case c.refused == "" && err != nil:
				t.Errorf("got the error %v", err)
			case c.refused != "" && (err == nil || !strings.Contains(err.Error(), " "+c.refused+" is not a loopback")):
				t.Errorf("got the error %v, want one about %s", err, c.refused)
			}
			if _, err := os.Stat(cfg.Dir); err == nil {
				t.Error("the data directory was created")
			}

			allowed, encrypted := cfg, cfg
			allowed.AllowPlaintext = true
			encrypted.TLS = TLSFiles{Cert: "tls.crt", Key: "tls.key"}
			for _, cfg := range []Config{allowed, encrypted} {
				if _, err := cfg.complete(); err != nil {
					t.Error(err)
				}
			}
		})
	}
}
