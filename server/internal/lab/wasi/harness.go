package wasi

import (
	"bytes"
	"encoding/binary"
)

// labCalls are the functions of the import module "raftarium". The hooks use loop and report. The
// others are for the harness of a program with the Course interface.
var labCalls = map[string]hostFunction{
	"loop":   (*process).loop,
	"report": (*process).report,
	"send":   (*process).send,
	"load":   (*process).load,
	"watch":  (*process).watch,
}

// harness is the host's side of the harness around a program with the Course interface.
//
// The harness reads messages from standard input. An empty line tells it that all goroutines are
// waiting, at the end of a step in which something was sent, received or saved.
type harness struct {
	// disk is the persistent state: the length of the Raft state in 4 bytes, the Raft state, and
	// the snapshot.
	disk []byte
	// state and snapshot are the addresses of the persister's two slices, or 0 before watch.
	state, snapshot uint64
	active          bool // whether the harness is due an empty line in this step
}

// send(message, size, notify) emits one message. If notify is not 0, an empty line becomes due.
func (p *process) send(args []uint64) uint64 {
	if message := p.memory.slice(args[0], args[1]); p.account(len(message)) {
		p.result.Messages = append(p.result.Messages, bytes.Clone(message))
		p.harness.active = p.harness.active || uint32(args[2]) != 0
	}
	return 0
}

// load(part, buffer, size) copies the saved Raft state (part 0) or snapshot (part 1) to the buffer,
// and returns its full size.
func (p *process) load(args []uint64) uint64 {
	part, snapshot := splitDisk(p.harness.disk)
	if uint32(args[0]) == 1 {
		part = snapshot
	}
	copy(p.memory.slice(args[1], args[2]), part)
	return uint64(len(part))
}

// watch(state, snapshot) names two []byte variables on the heap. Their contents at the end of each
// step are the persistent state. This works with any persister, however the student has changed
// its methods, and the comparison is much faster in the host than in the module.
func (p *process) watch(args []uint64) uint64 {
	p.harness.state, p.harness.snapshot = uint64(uint32(args[0])), uint64(uint32(args[1]))
	return 0
}

func splitDisk(disk []byte) (state, snapshot []byte) {
	if len(disk) < 4 {
		return nil, nil
	}
	size := min(int(binary.LittleEndian.Uint32(disk)), len(disk)-4)
	return disk[4 : 4+size], disk[4+size:]
}

// saveDisk sets the Disk of the result, and reports true, if the persister has changed.
func (p *process) saveDisk() bool {
	h := &p.harness
	if h.state == 0 {
		return false
	}
	state, snapshot := p.memory.goSlice(h.state), p.memory.goSlice(h.snapshot)
	oldState, oldSnapshot := splitDisk(h.disk)
	if bytes.Equal(state, oldState) && bytes.Equal(snapshot, oldSnapshot) {
		return false
	}
	h.disk = binary.LittleEndian.AppendUint32(h.disk[:0], uint32(len(state)))
	h.disk = append(append(h.disk, state...), snapshot...)
	p.result.Disk = append(p.result.Disk[:0], h.disk...)
	return true
}

// notifyIdle gives the harness an empty line if one is due, and reports whether it did.
func (p *process) notifyIdle() bool {
	if saved := p.saveDisk(); !saved && !p.harness.active {
		return false
	}
	p.harness.active = false
	p.input = append(p.input, '\n')
	return true
}
