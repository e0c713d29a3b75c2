//go:build wasip1 && go1.21

package tester

// Persister holds the state that survives a restart. It has the methods of all versions of the MIT
// 6.5840 labs. After each step, 'raftarium lab' reads both fields from the WebAssembly memory.
type Persister struct {
	raftstate []byte
	snapshot  []byte
}

// MakePersister returns an empty persister.
func MakePersister() *Persister { return new(Persister) }

// Save replaces the Raft state and the snapshot.
func (p *Persister) Save(state, snapshot []byte) {
	p.SaveRaftState(state)
	p.SaveSnapshot(snapshot)
}

// SaveStateAndSnapshot is the name of Save in earlier years of the course.
func (p *Persister) SaveStateAndSnapshot(state, snapshot []byte) { p.Save(state, snapshot) }

// SaveRaftState replaces only the Raft state.
func (p *Persister) SaveRaftState(state []byte) { p.raftstate = append(p.raftstate[:0], state...) }

// SaveSnapshot replaces only the snapshot.
func (p *Persister) SaveSnapshot(snapshot []byte) {
	p.snapshot = append(p.snapshot[:0], snapshot...)
}

// ReadRaftState returns a copy of the Raft state, which is never nil.
func (p *Persister) ReadRaftState() []byte { return append([]byte{}, p.raftstate...) }

// ReadSnapshot returns a copy of the snapshot, which is never nil.
func (p *Persister) ReadSnapshot() []byte { return append([]byte{}, p.snapshot...) }

// RaftStateSize returns the size of the Raft state in bytes.
func (p *Persister) RaftStateSize() int { return len(p.raftstate) }

// SnapshotSize returns the size of the snapshot in bytes.
func (p *Persister) SnapshotSize() int { return len(p.snapshot) }

// Copy returns another persister with the same contents.
func (p *Persister) Copy() *Persister { return &Persister{p.ReadRaftState(), p.ReadSnapshot()} }

// Checkpoint is the name of Copy in later years of the course.
func (p *Persister) Checkpoint() *Persister { return p.Copy() }
