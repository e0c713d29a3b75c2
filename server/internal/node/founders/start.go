package founders

// This file derives a Gate's first state from the directory and the settings.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
)

// Settings are those of one Raft group on one server.
type Settings struct {
	Raft           raft.Config // its Members are the configured initial voters
	Dir            string      // "" for the memory store, which persists nothing
	Machine, Wraps string      // as in wire.Record
	// Wrapped is true unless the machine is a built-in one itself. A wrapper may have commands of
	// its own, even if it has the name and the snapshots of a built-in machine.
	Wrapped bool
	// Marker is the path of the server's data marker if that file exists, and otherwise "". Only
	// the first group has one.
	Marker string

	Name        string // of the group
	Additional  bool   // this is not the server's first group
	FromCatalog bool   // all servers have the group's settings from the first group's log
}

// Start is what a Raft group has when its server starts.
type Start struct {
	Settings
	File  File // as it was read from Dir
	Image *raft.Image
	// Whole returns an entry of Image with its body. Only Open calls it.
	Whole func(raft.Entry) (raft.Entry, error)
}

// HasData reports whether the group has a log entry or a snapshot.
func (s *Start) HasData() bool { return s.Image.Base.Index > 0 || len(s.Image.Entries) > 0 }

// Open returns the group's Gate, and warnings for the log. It returns an error if the machine could
// destroy the data.
func (s *Start) Open() (g *Gate, warnings []string, err error) {
	f := s.File // rule 1
	if warnings, err = s.resolveMachine(&f); err != nil {
		return nil, nil, err
	}

	saved := s.File
	switch {
	case s.FromCatalog: // the catalog has the record, so the file is needed only for a wait
		f.Voters, f.Configured = s.Raft.Members, s.Raft.Members
		saved = f
	case s.HasData():
		s.resolveWithData(&f)
	default:
		s.resolveEmpty(&f)
	}

	if voters := f.initialVoters(); !s.Additional && !slices.Equal(voters, s.Raft.Members) &&
		(f.Voters != nil || s.neverChangedMembers()) {
		warnings = append(warnings, fmt.Sprintf("the cluster started with %s, but Config.Members "+
			"or --peers lists %s. The server uses the recorded initial voters, and the later "+
			"changes in its log. Editing that list adds and removes no member: list later servers "+
			"in Config.Joined or --joined, and add them with 'raftarium members add' or "+
			"Client.AddMember", humanize.List(voters), humanize.List(s.Raft.Members)))
	}

	g = &Gate{id: s.Raft.ID, settings: s.Settings, file: f, disk: disk{saved: saved}}
	return g, warnings, nil
}

// neverChangedMembers reports whether the store has no snapshot, and no membership change in its
// log. A snapshot may have replaced log entries that changed the membership.
func (s *Start) neverChangedMembers() bool { return s.Image.Snapshot.Index == 0 && !s.hasChange() }

func (s *Start) resolveEmpty(f *File) {
	// Release 0.7 records that it has met a server with data, but not which one.
	adopted := len(f.Configured) > 0 && !f.Unconfirmed && !slices.Equal(f.Voters, f.Configured)
	if len(f.Holders) == 0 && (f.Waiting || adopted) {
		f.Holders = without(f.Configured, s.Raft.ID)
		if len(f.Holders) == 0 {
			f.Holders = []raft.NodeID{s.Raft.ID}
		}
	}
	f.Mismatched = f.Mismatched && slices.Equal(f.Configured, s.Raft.Members)
	f.Voters, f.Configured, f.Unconfirmed = s.Raft.Members, s.Raft.Members, true // rule 2
}

func (s *Start) resolveWithData(f *File) {
	if len(f.Configured) == 0 { // release 0.6 and earlier never compared their lists
		f.Configured, f.Unconfirmed = f.Voters, true
		if len(f.Voters) == 0 {
			f.Configured = s.Raft.Members
		}
	}
	if f.Unconfirmed { // rule 3
		f.Voters = nil
	}
	if f.Voters == nil && len(f.Holders) == 0 && s.provesVoters(f.Configured) { // rule 4
		f.Voters = f.Configured
	}
}

// provesVoters reports whether the log shows that this server has been a member under the given
// voters from the beginning. That requires the log from index 1, without a membership change. A
// snapshot proves nothing, because it holds only the latest configuration.
//
// The server must also have caught up, or else the change that added it may still be missing. It
// has caught up if it voted in a term and stores an entry of that term (see checkProgress), or if
// it is no longer in doubt after a start without Config.New. That setting is unknown in general,
// but a file in the format of release 0.6 comes from 'raftarium serve', which sets it only for
// 'raftarium run'.
func (s *Start) provesVoters(voters []raft.NodeID) bool {
	im := s.Image
	if im.Base.Index > 0 || s.hasChange() || (im.Vote != 0 && !slices.Contains(voters, im.Vote)) {
		return false
	}
	fromServe := len(s.File.Configured) == 0 && len(s.File.Voters) > 0
	return (im.Vote != 0 && im.Entries[len(im.Entries)-1].Term == im.Term) ||
		(fromServe && !im.Forgot)
}

// hasChange reports whether the log has a membership change.
func (s *Start) hasChange() bool {
	return slices.ContainsFunc(s.Image.Entries, func(e raft.Entry) bool {
		return e.Kind == raft.EntryConfig
	})
}
