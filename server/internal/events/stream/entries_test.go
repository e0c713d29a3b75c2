package stream

import (
	"errors"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestRestoreReadsNoMoreOfALongerLog(t *testing.T) {
	readsOf := func(length int) (reads int) {
		log := make([]raft.Entry, length)
		for i := range log {
			log[i] = raft.Entry{Index: raft.Index(i + 1), Term: 1, Away: 1008}
		}
		err := new(Recorder).Restore(log, func(e raft.Entry) (raft.Entry, error) {
			reads++
			return e, nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return reads
	}
	if short, long := readsOf(2000), readsOf(200_000); short != 1023 || long != short {
		t.Errorf("it reads %d entries of a short log and %d of a long one, want 1023", short, long)
	}
}

func TestRestoreReportsAReadError(t *testing.T) {
	damaged := errors.New("damaged")
	err := new(Recorder).Restore([]raft.Entry{{Index: 1, Term: 1, Away: 1}},
		func(e raft.Entry) (raft.Entry, error) { return e, damaged })
	if !errors.Is(err, damaged) {
		t.Errorf("got the error %v", err)
	}
}
