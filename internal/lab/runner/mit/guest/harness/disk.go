//go:build wasip1 && go1.21

package harness

import (
	"bytes"
	"errors"
	"reflect"
	"unsafe"

	"github.com/raftarium/raftarium/internal/lab/runner/mit/guest/adapt"
	hooks "github.com/raftarium/raftarium/internal/lab/runner/wasi/guest"
)

// disk connects the student's persister to the lab, which keeps its contents across restarts.
type disk struct {
	persister any
	// state and snapshot point to the two variables that the lab reads at the end of each step.
	// They are the fields of the course's persister, or copies that mirror updates.
	state, snapshot *[]byte
	storage         *adapt.Storage // nil unless the variables are copies
	savedSnapshot   []byte         // the persisted snapshot when it was last reported to the lab
}

// newPersister returns an empty persister.
func (s *server) newPersister() any {
	if s.MakePersister != nil {
		return s.MakePersister()
	}
	function := reflect.TypeOf(s.Make)
	for i := 0; i < function.NumIn(); i++ {
		if t := function.In(i); t.Kind() == reflect.Pointer && t.Elem().Name() == "Persister" {
			return reflect.New(t.Elem()).Interface()
		}
	}
	s.require(errors.New("the function Make has no parameter of type *Persister"))
	return nil
}

// restore loads the saved state into a new persister, and its snapshot into the state machine.
func (s *server) restore() {
	hooks.BeginProbe()
	defer hooks.EndProbe()
	state, snapshot := loadPart(0), loadPart(1)
	s.persister = s.newPersister()
	s.state, s.snapshot = adapt.CourseFields(s.persister)
	if s.state != nil {
		*s.state, *s.snapshot = state, snapshot
	} else if err := s.restoreOwn(state, snapshot); err != nil {
		s.note("noRestarts", err.Error())
		s.note("noSnapshots", "the lab cannot read the persister")
		s.snapshotEvery = 0
	}
	hostWatch(unsafe.Pointer(s.state), unsafe.Pointer(s.snapshot))
	s.savedSnapshot = bytes.Clone(snapshot)
	if len(snapshot) > 0 {
		s.send(appendInt(s.begin(lab, "restored"), "holds", s.load(snapshot)), true)
	}
}

// restoreOwn restores a persister that does not have the course's fields.
func (s *server) restoreOwn(state, snapshot []byte) error {
	defer func() { s.state, s.snapshot = &state, &snapshot }()
	if s.OtherSave != "" {
		return errors.New("the persister has the unknown method " + s.OtherSave)
	}
	storage, err := adapt.Probe(s.newPersister())
	if err == nil && len(state)+len(snapshot) > 0 {
		adapt.Save(s.persister, bytes.Clone(state), bytes.Clone(snapshot))
	}
	s.storage = storage
	return err
}

func loadPart(part int32) []byte {
	size := hostLoad(part, nil, 0)
	if size == 0 {
		return nil
	}
	data := make([]byte, size)
	hostLoad(part, unsafe.Pointer(&data[0]), size)
	return data
}

// mirror updates the variables that the lab reads, unless they are the persister's own fields.
func (d *disk) mirror() {
	if d.storage != nil {
		hooks.BeginProbe()
		*d.state, *d.snapshot = d.storage.Read(d.persister)
		hooks.EndProbe()
	}
}

// currentSnapshot returns the snapshot in the persister.
func (d *disk) currentSnapshot() []byte {
	d.mirror()
	return *d.snapshot
}
