// Command etcdkv is a small replicated key-value store built on go.etcd.io/raft/v3. It runs three
// nodes on ports 8001 to 8003 of this machine. To watch them, run
//
//	raftarium attach http://127.0.0.1:8001
//	curl -X PUT -d blue http://127.0.0.1:8001/colour
//	curl http://127.0.0.1:8003/colour
//
// With a node number as its argument it runs only that node, so that nodes can be stopped and
// restarted individually. They persist their state in the files etcdkv-1 to etcdkv-3 in the
// system's temporary directory.
package main

import (
	"bytes"
	"context"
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

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/raftarium/raftarium/server/adapter"
	"github.com/raftarium/raftarium/server/adapter/etcdraft"
)

// server is one node of the store.
type server struct {
	node   raft.Node
	disk   *disk
	data   sync.Map
	client *http.Client
	queues []chan *raftpb.Message // outgoing messages, indexed by node ID minus 1
	quit   chan struct{}
	done   chan struct{}
	http.ServeMux
}

func main() {
	log.SetFlags(0)
	urls := []string{"http://127.0.0.1:8001", "http://127.0.0.1:8002", "http://127.0.0.1:8003"}
	for i, url := range urls {
		if len(os.Args) == 1 || os.Args[1] == strconv.Itoa(i+1) {
			disk, err := open(filepath.Join(os.TempDir(), "etcdkv-"+strconv.Itoa(i+1)))
			if err != nil {
				log.Fatal(err)
			}
			s := start(i+1, urls, disk, http.DefaultClient)
			go func() { log.Fatal(http.ListenAndServe(strings.TrimPrefix(url, "http://"), s)) }()
		}
	}
	select {}
}

// start starts a node, or restarts it from the state on its disk.
func start(id int, urls []string, disk *disk, client *http.Client) *server {
	s := &server{disk: disk, client: client, quit: make(chan struct{}),
		done: make(chan struct{})}
	c := &raft.Config{ID: uint64(id), ElectionTick: 10, HeartbeatTick: 1, Storage: disk,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256, PreVote: true, CheckQuorum: true,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}}
	var peers []raft.Peer
	for i := range urls {
		peers = append(peers, raft.Peer{ID: uint64(i + 1)})
		queue := make(chan *raftpb.Message, 256)
		s.queues = append(s.queues, queue)
		go s.send(urls[i], queue)
	}
	start := func() raft.Node { return raft.StartNode(c, peers) }
	if last, _ := disk.LastIndex(); last > 0 {
		start = func() raft.Node { return raft.RestartNode(c) }
	}

	node := etcdraft.Watch(start(), c)
	node.Show(func(data []byte) string { return string(data) })
	s.Handle(adapter.Path, etcdraft.Handler(node).Peers(urls...))

	s.node = node
	s.HandleFunc("POST /raft", s.receive)
	s.HandleFunc("PUT /{key}", s.put)
	s.HandleFunc("GET /{key}", s.get)
	go s.run()
	return s
}

// run is the node's main loop: it ticks the node and processes each Ready.
func (s *server) run() {
	defer close(s.done)
	ticks := time.NewTicker(100 * time.Millisecond)
	defer ticks.Stop()
	for {
		select {
		case <-s.quit:
			s.node.Stop()
			s.disk.file.Close()
			return
		case <-ticks.C:
			s.node.Tick()
		case rd := <-s.node.Ready():
			if err := s.disk.save(&rd); err != nil {
				log.Fatal(err)
			}
			if !raft.IsEmptySnap(rd.Snapshot) {
				s.restore(rd.Snapshot.Data)
			}
			for _, m := range rd.Messages {
				select {
				case s.queues[m.GetTo()-1] <- m:
				default: // drop the message if the queue is full; Raft will retry
				}
			}
			for _, e := range rd.CommittedEntries {
				s.apply(e)
			}
			s.node.Advance()
		}
	}
}

// stop stops the node and waits for its main loop to exit.
func (s *server) stop() {
	close(s.quit)
	<-s.done
}

func (s *server) apply(e *raftpb.Entry) {
	if e.GetType() == raftpb.EntryConfChange {
		var cc raftpb.ConfChange
		if proto.Unmarshal(e.GetData(), &cc) == nil {
			s.node.ApplyConfChange(&cc)
		}
	} else if key, value, ok := strings.Cut(string(e.GetData()), "="); ok {
		s.data.Store(key, value)
	}
}

// restore loads the values from a snapshot. This example never creates snapshots itself, so its log
// grows without limit.
func (s *server) restore(snapshot []byte) {
	all := map[string]string{}
	json.Unmarshal(snapshot, &all)
	for key, value := range all {
		s.data.Store(key, value)
	}
}

// send posts the messages in queue to the node at url, in order.
func (s *server) send(url string, queue <-chan *raftpb.Message) {
	for m := range queue {
		b, _ := proto.Marshal(m)
		res, err := s.client.Post(url+"/raft", "application/protobuf", bytes.NewReader(b))
		if err != nil {
			s.node.ReportUnreachable(m.GetTo())
			continue
		}
		res.Body.Close()
	}
}

func (s *server) receive(w http.ResponseWriter, r *http.Request) {
	b, _ := io.ReadAll(r.Body)
	m := &raftpb.Message{}
	if err := proto.Unmarshal(b, m); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	s.node.Step(r.Context(), m)
}

func (s *server) put(w http.ResponseWriter, r *http.Request) {
	value, _ := io.ReadAll(r.Body)
	ctx, cancel := context.WithTimeout(r.Context(), time.Second)
	defer cancel()
	if err := s.node.Propose(ctx, []byte(r.PathValue("key")+"="+string(value))); err != nil {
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
