package host

import (
	"io"

	"github.com/raftarium/raftarium/raft/machine"
)

// This file calls the optional snapshot methods of a state machine, with or without a release
// function.

// TakeView calls ViewWithRelease or View, if m has one of them. If release is not nil, the caller
// must call it exactly once. It is always nil when snapshot is nil.
func TakeView(m machine.StateMachine) (snapshot func() []byte, release func()) {
	switch v := m.(type) {
	case machine.ReleasingViewer:
		snapshot, release = v.ViewWithRelease()
	case machine.Viewer:
		snapshot = v.View()
	}
	return snapshot, keepIf(snapshot != nil, release)
}

// TakeStream is like TakeView for StreamWithRelease and Stream.
func TakeStream(m machine.StateMachine) (write func(to io.Writer) error, release func()) {
	switch s := m.(type) {
	case machine.ReleasingStreamer:
		write, release = s.StreamWithRelease()
	case machine.Streamer:
		write = s.Stream()
	}
	return write, keepIf(write != nil, release)
}

// PrepareRestore is like TakeView for PrepareWithRelease and Prepare. After an error, both
// functions are nil.
func PrepareRestore(m machine.StateMachine, snapshot io.Reader) (restore, release func(),
	err error) {
	switch p := m.(type) {
	case machine.ReleasingPreparer:
		restore, release, err = p.PrepareWithRelease(snapshot)
	case machine.Preparer:
		restore, err = p.Prepare(snapshot)
	}
	if err != nil {
		restore = nil
	}
	return restore, keepIf(restore != nil, release), err
}

// keepIf returns release if its resource can be used. Otherwise it calls release and returns nil.
func keepIf(usable bool, release func()) func() {
	if !usable && release != nil {
		release()
		return nil
	}
	return release
}
