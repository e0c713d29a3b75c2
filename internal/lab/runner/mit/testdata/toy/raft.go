// Package raft has the interface of the lab, but is not Raft: Start does whatever its command
// says. Tests find lines by their final comments.
package raft

import (
	"bytes"
	"fmt"
	"math/rand"
	"sync"
	"time"

	"6.5840/labgob"
	"6.5840/labrpc"
	"6.5840/raftapi"
	"6.5840/tester1"
)

type Entry struct {
	Term    int
	Command interface{}
}

type CopyArgs struct {
	Entries []Entry
	hidden  int // hidden
}

type CopyReply struct{ Count, Hidden int }

type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd
	me        int
	persister *tester.Persister
	applyCh   chan raftapi.ApplyMsg
	log       []Entry
	snapshot  []byte
}

func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister,
	applyCh chan raftapi.ApplyMsg) *Raft {
	rand.Seed(1)
	rf := &Raft{peers: peers, me: me, persister: persister, applyCh: applyCh,
		snapshot: persister.ReadSnapshot()}
	labgob.NewDecoder(bytes.NewBuffer(persister.ReadRaftState())).Decode(&rf.log)
	return rf
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return len(rf.log), len(rf.log) > 0
}

func (rf *Raft) persist() {
	var state bytes.Buffer
	labgob.NewEncoder(&state).Encode(rf.log)
	rf.persister.Save(state.Bytes(), rf.snapshot)
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.snapshot = snapshot
	rf.persist()
}

func (rf *Raft) CondInstallSnapshot(term, index int, snapshot []byte) bool { return index > 0 }

func (rf *Raft) Copy(args *CopyArgs, reply *CopyReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.log = args.Entries
	rf.persist()
	reply.Count, reply.Hidden = len(args.Entries), args.hidden
}

func (rf *Raft) WithResult(*CopyArgs, *CopyReply) error { return nil }

func (rf *Raft) call(peer int) {
	reply := CopyReply{Hidden: 9}
	ok := rf.peers[peer].Call("Raft.Copy", &CopyArgs{rf.log, 1}, &reply) // call
	fmt.Println(ok, reply)
}

func (rf *Raft) apply(index int, command interface{}) {
	m := raftapi.ApplyMsg{CommandValid: true, Command: command, CommandIndex: index}
	rf.applyCh <- m // apply
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	switch command {
	case 1:
		go rf.call(1)
	case 2:
		go rf.call(rf.me)
	case 3:
		fmt.Println(`{"src":"n0","dest":"lab","body":{"type":"applied","index":1}}`)
		tester.Annotate("n0", "note", helper())
		fmt.Println(rand.Int63())
	case 4:
		go func() {
			rf.applyCh <- raftapi.ApplyMsg{SnapshotValid: true, Snapshot: []byte("garbage")}
			rf.applyCh <- raftapi.ApplyMsg{SnapshotValid: true, Snapshot: []byte("garbage"), SnapshotIndex: 1}
			rf.applyCh <- raftapi.ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotIndex: 2}
		}()
	case 5:
		rf.apply(2, nil)
		rf.apply(3, nil)
	case 6:
		go func() { rf.mu.Lock() }()
		go func() {
			time.Sleep(time.Millisecond)
			rf.mu.Lock() // leak
		}()
	case 7:
		rf.call(1)
		rf.call(1)
		rf.call(1)
	case 8:
		time.Sleep(2 * time.Second)
	case 9:
		rf.peers[1].Call("Raft.Missing", &CopyArgs{}, &CopyReply{}) // missing
	case 11:
		rf.peers[1].Call("Server.Copy", &CopyArgs{}, &CopyReply{}) // service
	case 12:
		rf.peers[1].Call("Raft.WithResult", &CopyArgs{}, &CopyReply{}) // result
	case 13:
		go rf.apply(1, 100)
	case 10:
		for rf.me >= 0 { // spin
			time.Now()
		}
	default:
		rf.log = append(rf.log, Entry{1, command})
		rf.persist()
		go rf.apply(len(rf.log), command)
	}
	return len(rf.log), 1, true
}
