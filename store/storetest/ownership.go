package storetest

import (
	"bytes"
	"errors"
	"io"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

// This file checks the rules for memory in the comment of store.Store.

// ownership is a harness that watches all memory that it shares with the store.
type ownership struct {
	*harness
	shared sharedMemory
}

// keepsSharedMemory holds on to all arguments and results while it gives the store many reasons to
// reuse their memory: reads, writes, truncation, compaction, new snapshots and Close.
func keepsSharedMemory(h *harness) {
	const randomSteps, appends = 400, 700
	o := &ownership{harness: h}

	large := bytes.Repeat([]byte("large "), 20_000) // databases keep such values on their own pages
	config := raft.Configuration{Voters: []raft.NodeID{1, 2, 4}}
	bodies := [][]byte{[]byte(config.Pack()), large, []byte("small")}
	entries := Entries(raft.Mark{}, 1, len(bodies), func(i int) []byte { return bodies[i] })
	entries[0].Kind = raft.EntryConfig
	entries[1].Kind, entries[2].Kind = raft.EntryCommand, raft.EntryCommand
	o.do(Step{Writes: []raft.Write{{Term: 1, HardState: true, Entries: entries}}})
	ref := Ref(h.model.Mark(1), large)
	o.do(Step{Save: &ref, Data: large})

	o.read()
	if h.st.Kind() != store.KindMemory {
		h.reopen() // a store may answer from a cache until then
		o.verify("after Close")
		o.read()
	}

	g := NewGenerator(1, h.model)
	for n := 0; n < randomSteps || len(g.queue) > 0; n++ {
		o.do(g.Next())
		if n%20 == 0 {
			o.read()
		}
	}
	o.read()

	for range appends {
		o.do(Step{Writes: []raft.Write{{Entries: h.next(h.model.Term, 1)}}})
	}
	o.verify("after later writes")

	h.close()
	o.verify("after Close")
}

// do is like harness.do, but passes a watched copy of the step to the store.
func (o *ownership) do(s Step) {
	o.Helper()
	for i := range s.Writes {
		o.id++
		s.Writes[i].ID = o.id
	}
	lent := o.shared.lendStep(s)
	var err error
	if s.Save != nil {
		err = o.st.SaveSnapshot(*lent.Save, lent.Data)
	} else {
		err = o.st.Write(lent.Writes)
	}
	if err != nil {
		o.Fatalf("%s: %v", &s, err)
	}
	o.model.Apply(&s)
}

// read watches the results of every method that returns memory.
func (o *ownership) read() {
	o.Helper()
	o.verify("after later writes")

	im, err := o.st.Load()
	if err != nil {
		o.Fatalf("Load: %v", err)
	}
	o.shared.watchEntries("returned by Load", im.Entries)
	o.shared.watchConfig("Snapshot.Config returned by Load", im.Snapshot.Config)

	for i := o.model.Base.Index + 1; i <= o.model.Last(); i += 4 {
		entries, err := o.st.Entries(i, i+3, 1<<20)
		if err != nil {
			o.Fatalf("Entries: %v", err)
		}
		o.shared.watchEntries("returned by Entries", entries)
	}

	for _, s := range o.model.Snaps {
		data, err := o.st.Snapshot(s.Ref)
		if err != nil {
			o.Fatalf("Snapshot: %v", err)
		}
		o.shared.watchBytes("the data returned by Snapshot", data)
		for _, offset := range []uint64{0, s.Ref.Size / 2} {
			ref := raft.ChunkRef{Snapshot: s.Ref, Offset: offset, Size: s.Ref.Size/2 + 1}
			c, err := o.st.Chunk(ref)
			if err != nil {
				o.Fatalf("Chunk: %v", err)
			}
			o.shared.watchBytes("the data returned by Chunk", c.Data)
			o.shared.watchConfig("Snapshot.Config returned by Chunk", c.Snapshot.Config)
		}
	}

	o.same("")
	o.verify("after later reads")
}

func (o *ownership) verify(when string) {
	o.Helper()
	if what := o.shared.changed(); what != "" {
		o.Fatalf("%s %s. A server still uses that memory, so the store must not modify or reuse "+
			"it. Copy what you read from a transaction, a memory map or a pool, and encode into a "+
			"buffer of your own.", what, when)
	}
}

// copiesStreamedData writes a snapshot through one reused buffer, as bufio.Writer does.
func copiesStreamedData(h *harness) {
	st := h.st.(store.Streamer)
	h.grow(1, 2)

	for i, size := range []int{100, 100_000} {
		var data []byte
		buffer := make([]byte, size)
		want := Ref(h.model.Mark(raft.Index(i+1)), nil)
		ref, err := st.WriteSnapshot(want.Mark, want.Config, func(to io.Writer) error {
			defer clear(buffer)
			for _, letter := range []byte("abc") {
				piece := bytes.Repeat([]byte{letter}, size)
				data = append(data, piece...)
				copy(buffer, piece)
				if _, err := to.Write(buffer); err != nil {
					return err
				}
				if !bytes.Equal(buffer, piece) {
					return errors.New("the writer modified its argument, which io.Writer forbids")
				}
			}
			return nil
		})

		want = Ref(want.Mark, data)
		if err != nil || ref != want {
			h.Fatalf("WriteSnapshot from a reused buffer returned %+v, %v, want %+v", ref, err,
				want)
		}

		h.model.Apply(&Step{Save: &ref, Data: data})
		h.same(" after a snapshot was written from a reused buffer")
	}
}

// keepsOpenSnapshot replaces a snapshot while it is being read, as a server does if its machine
// restores slowly.
func keepsOpenSnapshot(h *harness) {
	st := h.st.(store.Streamer)
	h.grow(1, 5)
	text := func(i raft.Index) []byte { return bytes.Repeat([]byte{byte(i)}, 100_000) }
	r, err := st.OpenSnapshot(h.save(1, string(text(1))))
	if err != nil {
		h.Fatalf("OpenSnapshot: %v", err)
	}
	h.readDuring("OpenSnapshot", r, text(1), func() (err error) {
		for i := raft.Index(2); i <= 5 && err == nil; i++ {
			ref := Ref(h.model.Mark(i), text(i))
			if err = (&Step{Save: &ref, Data: text(i)}).Do(st); err == nil {
				_, err = streamed(st, ref)
			}
		}
		return err
	})
}

// keepsOpenIncoming receives further snapshots while the chunks of one are being read.
func keepsOpenIncoming(h *harness) {
	st := h.st.(store.Receiver)
	const half = 50_000
	receive := func(i raft.Index) (raft.SnapshotRef, []raft.Chunk) {
		ref, data := h.come(i, string(bytes.Repeat([]byte{byte(i)}, 2*half)))
		return ref, pieces(ref, data, 0, half)
	}

	ref, chunks := receive(1)
	h.write(raft.Write{Chunk: &chunks[0]})
	r, err := st.OpenIncoming(ref, half)
	if err != nil {
		h.Fatalf("OpenIncoming: %v", err)
	}

	h.readDuring("OpenIncoming", r, bytes.Clone(chunks[0].Data), func() (err error) {
		for i := raft.Index(1); i <= 4 && err == nil; i++ {
			ref, chunks := receive(i)
			writes := []raft.Write{{Chunk: &chunks[0]}, {Chunk: &chunks[1]},
				{Finish: &raft.FinishedSave{Snapshot: ref}}}
			if i == 1 {
				writes = writes[1:]
			}
			for k := range writes {
				h.id++
				writes[k].ID = h.id
			}
			err = st.Write(writes)
		}
		return err
	})
}

// readDuring reads the start of r, calls change, and reads the rest. The reader may fail after the
// change, but must not return other bytes than want.
func (h *harness) readDuring(method string, r io.ReadCloser, want []byte, change func() error) {
	got := make([]byte, 10)
	if _, err := io.ReadFull(r, got); err != nil {
		h.Fatalf("reading from %s: %v", method, errors.Join(err, r.Close()))
	}

	var changeErr error
	done := make(chan struct{})
	go func() {
		defer close(done)
		changeErr = change()
	}()
	select {
	case <-done:
	case <-time.After(time.Second): // a store may block writes until the reader is closed
	}

	rest, readErr := io.ReadAll(r)
	_ = r.Close() // it may fail like the read
	<-done
	if changeErr != nil {
		h.Errorf("writing while a reader from %s is open: %v", method, changeErr)
	}

	got = append(got, rest...)
	if !bytes.HasPrefix(want, got) ||
		(readErr == nil && len(got) < len(want)) {
		h.Errorf("the reader from %s returned wrong or too few bytes after later writes. It must "+
			"keep its data until it is closed, or return an error.", method)
	}
}
