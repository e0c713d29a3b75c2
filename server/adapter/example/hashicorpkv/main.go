// Command hashicorpkv is a small replicated key-value store built on github.com/hashicorp/raft. It
// runs three nodes on ports 8001 to 8003 of this machine. To watch them, run
//
//	raftarium attach http://127.0.0.1:8001
//	curl -L -X PUT -d blue http://127.0.0.1:8001/colour
//	curl http://127.0.0.1:8003/colour
//
// With a node number as its argument it runs only that node, so that nodes can be stopped and
// restarted individually. They persist their state in the directories hashicorpkv-1 to
// hashicorpkv-3 in the system's temporary directory.
package main

import (
	"encoding/json"
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/raftarium/raftarium/server/adapter"
	"github.com/raftarium/raftarium/server/adapter/hashicorpraft"
)

// server is one node of the store.
type server struct {
	node *hashicorpraft.Node
	disk *raftboltdb.BoltStore
	data sync.Map
	urls []string // HTTP URLs, indexed by node number minus 1
	http.ServeMux
}

func main() {
	log.SetFlags(0)
	urls := []string{"http://127.0.0.1:8001", "http://127.0.0.1:8002", "http://127.0.0.1:8003"}
	peers := []raft.ServerAddress{"127.0.0.1:9001", "127.0.0.1:9002", "127.0.0.1:9003"}
	for i, url := range urls {
		if len(os.Args) == 1 || os.Args[1] == strconv.Itoa(i+1) {
			trans, err := raft.NewTCPTransport(string(peers[i]), nil, 3, time.Second, io.Discard)
			if err != nil {
				log.Fatal(err)
			}
			s, err := start(i+1, urls, peers, trans,
				filepath.Join(os.TempDir(), "hashicorpkv-"+strconv.Itoa(i+1)))
			if err != nil {
				log.Fatal(err)
			}
			go func() { log.Fatal(http.ListenAndServe(strings.TrimPrefix(url, "http://"), s)) }()
		}
	}
	select {}
}

// start starts a node, or restarts it from the state in dir.
func start(id int, urls []string, peers []raft.ServerAddress, trans raft.Transport,
	dir string) (*server, error) {
	// The library's snapshots are readable by everyone who can enter the directory.
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}

	s := &server{urls: urls}
	snaps, err := raft.NewFileSnapshotStore(dir, 2, io.Discard)
	if err != nil {
		return nil, err
	}
	if s.disk, err = raftboltdb.NewBoltStore(filepath.Join(dir, "log")); err != nil {
		return nil, err
	}
	conf := raft.DefaultConfig()
	conf.LocalID, conf.Logger = name(id), hclog.NewNullLogger()
	if old, err := raft.HasExistingState(s.disk, s.disk, snaps); err == nil && !old {
		var all raft.Configuration
		for i, at := range peers {
			all.Servers = append(all.Servers, raft.Server{ID: name(i + 1), Address: at})
		}
		if err := raft.BootstrapCluster(conf, s.disk, s.disk, snaps, trans, all); err != nil {
			return nil, err
		}
	}

	node, err := hashicorpraft.NewRaft(conf, s, s.disk, s.disk, snaps, trans)
	if err != nil {
		return nil, err
	}
	node.Show(func(data []byte) string { return string(data) })
	s.Handle(adapter.Path, hashicorpraft.Handler(node).Peers(urls...))

	s.node = node
	s.HandleFunc("PUT /{key}", s.put)
	s.HandleFunc("GET /{key}", s.get)
	return s, nil
}

func name(id int) raft.ServerID { return raft.ServerID("node" + strconv.Itoa(id)) }

func (s *server) put(w http.ResponseWriter, r *http.Request) {
	_, leader := s.node.LeaderWithID()
	if at, err := strconv.Atoi(strings.TrimPrefix(string(leader), "node")); err != nil {
		http.Error(w, "no leader", http.StatusServiceUnavailable)
		return
	} else if s.node.State() != raft.Leader {
		http.Redirect(w, r, s.urls[at-1]+r.URL.Path, http.StatusTemporaryRedirect)
		return
	}
	value, _ := io.ReadAll(r.Body)
	err := s.node.Apply([]byte(r.PathValue("key")+"="+string(value)), time.Second).Error()
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

func (s *server) get(w http.ResponseWriter, r *http.Request) {
	value, ok := s.data.Load(r.PathValue("key"))
	if !ok {
		http.NotFound(w, r)
		return
	}
	io.WriteString(w, value.(string)+"\n")
}

// Apply implements raft.FSM.
func (s *server) Apply(l *raft.Log) any {
	key, value, _ := strings.Cut(string(l.Data), "=")
	s.data.Store(key, value)
	return nil
}

// Snapshot implements raft.FSM.
func (s *server) Snapshot() (raft.FSMSnapshot, error) {
	all := snapshot{}
	s.data.Range(func(key, value any) bool {
		all[key.(string)] = value.(string)
		return true
	})
	return all, nil
}

// Restore implements raft.FSM.
func (s *server) Restore(r io.ReadCloser) error {
	defer r.Close()
	all := snapshot{}
	if err := json.NewDecoder(r).Decode(&all); err != nil {
		return err
	}
	s.data.Clear()
	for key, value := range all {
		s.data.Store(key, value)
	}
	return nil
}

type snapshot map[string]string

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(s); err != nil {
		_ = sink.Cancel()
		return err
	}
	return sink.Close()
}

func (s snapshot) Release() {}
