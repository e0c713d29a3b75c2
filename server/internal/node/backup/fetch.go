package backup

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
)

// Fetcher takes a backup of a running cluster. It downloads the groups one after another, so each
// group is consistent in itself, but different groups are captured at different times.
type Fetcher struct {
	endpoint.Failover
	// Group is the only group to save. If it is empty, all groups are saved.
	Group string
	// Known are the groups that any reachable server knows to have had data. Unless Group is set,
	// they are saved in addition to the first group and those in its catalog.
	Known []string
	// TLS states that the endpoints are reached over TLS. The servers behind the port of
	// 'raftarium run' do not record that in their headers.
	TLS bool
	// Progress, if not nil, is called with the number of bytes that have been written.
	Progress func(written int64)
	// Restarted, if not nil, is called when a group is downloaded again after a failure.
	Restarted func(group string, why error)
}

// WriteError wraps an error from writing the backup's output. Fetch does not fail over after it.
type WriteError struct{ error }

// Unwrap returns the underlying write error.
func (e WriteError) Unwrap() error { return e.error }

// Fetch writes a backup and returns a summary of each group. The backup has
// format 1 if it holds one group. Every block is checked before it is written, and memory use does
// not depend on the amount of data. If a server fails in mid-transfer, a *File is truncated to the
// beginning of the group, and any other output gets a restart block.
func (f *Fetcher) Fetch(ctx context.Context, to io.Writer) ([]*Summary, error) {
	c, err := f.discover(ctx, f.Group)
	if err != nil {
		return nil, err
	}

	d := &download{Fetcher: f, cluster: c.Cluster, to: to}
	d.file, _ = to.(*File)
	if d.file == nil {
		d.to = interruptibleWriter{ctx, to}
	}
	d.out = NewWriter(d)
	if len(c.Groups) > 1 {
		if err := d.out.writeContents(c); err != nil {
			return nil, err
		}
	}

	var groups []*Summary
	for _, name := range c.Groups {
		s, err := d.group(ctx, name)
		if err != nil && len(c.Groups) > 1 {
			err = fmt.Errorf("the group %s: %w", name, err)
		}
		if err != nil && len(groups) > 0 && !errors.As(err, new(endpoint.FatalError)) {
			err = fmt.Errorf("%w\nCheck that the group has a leader, and that --endpoints has a "+
				"server that runs it; to save the other groups without it, back up each with "+
				"--group NAME", err)
		}
		if err != nil {
			return nil, err
		}
		groups = append(groups, s)
	}
	return groups, nil
}

// download is the state of one call to Fetch.
type download struct {
	*Fetcher
	cluster uuid.UUID
	to      io.Writer
	file    *File // the output if it is a file; nil if it is a stream
	out     *Writer
	written int64
}

// Write writes to the output and reports progress. It marks errors as fatal, so that they are not
// blamed on a server.
func (d *download) Write(b []byte) (int, error) {
	n, err := d.to.Write(b)
	d.written += int64(n)
	if d.Progress != nil {
		d.Progress(d.written)
	}
	return n, outputError(err)
}

func outputError(err error) error {
	if err == nil {
		return nil
	}
	return endpoint.Fatal(WriteError{err})
}

// group appends one group to the backup.
func (d *download) group(ctx context.Context, name string) (s *Summary, err error) {
	path := "/v1/backup"
	if name != wire.FirstGroup {
		path = wire.GroupPath(name, path)
	}

	if d.file != nil {
		if err := d.file.mark(); err != nil {
			return nil, outputError(err)
		}
	}

	r := &relay{download: d, name: name, start: d.out.position}
	err = d.Do(ctx, path, func(address string, body io.Reader) error {
		r.address = address
		groups, err := Check(func(check Sink) error {
			r.check = check
			return Read(body, r)
		})
		if err == nil {
			s = groups[0]
		} else if r.begun {
			r.failure = fmt.Errorf("%s failed in mid-transfer", address)
		}
		r.begun = false
		return err
	})
	if err != nil {
		return nil, err
	}

	return s, d.out.End()
}

// relay is a Sink that copies a server's response to the output, and also to Check for
// verification.
type relay struct {
	*download
	name    string
	start   position // the Writer's position before this group
	failure error    // set if the output ends with an incomplete copy of this group

	address string // the server of the current attempt
	check   Sink
	begun   bool // the current attempt has written a header
}

// Begin implements Sink.
func (r *relay) Begin(h *Header) error {
	if r.begun || h.Cluster != catalog.ID(r.cluster, r.name) {
		return endpoint.Fatal(fmt.Errorf("%s does not belong to the cluster %s, so the endpoints "+
			"lead to different clusters; name the servers of one cluster in --endpoints", r.address,
			r.cluster))
	}
	if r.failure != nil {
		if err := r.restart(); err != nil {
			return err
		}
	}
	h.Group, r.begun = r.name, true
	h.TLS = h.TLS || r.TLS
	if err := r.out.Begin(h); err != nil {
		return err
	}
	return r.check.Begin(h)
}

// restart abandons the incomplete copy of the group.
func (r *relay) restart() error {
	if r.Restarted != nil {
		r.Restarted(r.name, r.failure)
	}
	if r.file == nil {
		return r.out.block(kindRestart, nil)
	}
	r.out.position = r.start
	return outputError(r.file.rewind())
}

// State implements Sink.
func (r *relay) State(piece []byte) error {
	if err := r.out.State(piece); err != nil {
		return err
	}
	return r.check.State(piece)
}

// Entries implements Sink.
func (r *relay) Entries(es []raft.Entry) error {
	if err := r.out.Entries(es); err != nil {
		return err
	}
	return r.check.Entries(es)
}
