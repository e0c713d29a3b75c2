package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/writeparams"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// The list of Raft groups is stored under reserved keys in the first group's key-value store. It is
// therefore replicated to every server. Clients can neither write nor list these keys.

// listPrefix and listEnd delimit the range of keys that hold the list of groups. Each key includes
// the cluster's UUID, so a cluster restored from a backup ignores the original cluster's groups.
const (
	listPrefix = catalog.KeyPrefix
	listEnd    = "\x00groups0"
)

// checkWritableKey returns an error if key is reserved for the list of groups.
func checkWritableKey(key string) error {
	if strings.HasPrefix(key, listPrefix) {
		return respond.BadRequest(
			"keys that begin with " + respond.Quote(listPrefix) + " hold the " +
				"list of groups; to add a group, use POST " + groupsPath)
	}
	return nil
}

// hideGroups adjusts a range read to start after the reserved keys that hold the list of groups.
func hideGroups(l machine.List) machine.List {
	if !strings.HasPrefix(l.Prefix, listPrefix) && l.From < listEnd &&
		strings.HasPrefix(listPrefix, l.Prefix) {
		l.From = listEnd
	}
	return l
}

// HoldsGroups reports whether the first group's state machine can store the list of groups.
func (s *Service) HoldsGroups() bool { return s.Node.MachineType.Name == "kv" }

// KnownGroups returns the list of groups from this server's state machine. The result may be stale.
func (s *Service) KnownGroups(ctx context.Context) (map[string]*catalog.Founding, error) {
	query := machine.List{Prefix: s.groupKey("")}.Encode()
	_, b, err := s.readLocal(ctx, query)
	if err != nil {
		return nil, err
	}
	page, err := machine.DecodePage(b) // one page can hold wire.MaxGroups entries
	if err != nil {
		return nil, err
	}
	all := map[string]*catalog.Founding{}
	for _, e := range page.Entries {
		f := &catalog.Founding{}
		if err := json.Unmarshal([]byte(e.Value), f); err != nil {
			return nil, fmt.Errorf("the entry of the group %s: %w", respond.Quote(e.Key), err)
		}
		all[strings.TrimPrefix(e.Key, s.groupKey(""))] = f
	}
	return all, nil
}

func (s *Service) groupKey(name string) string {
	return catalog.Key(s.Node.Peers.Self.Cluster, name)
}

// AddGroup adds a group to the list, forwarding the request to the leader if necessary. It succeeds
// if the group already exists with the same state machine.
func (s *Service) AddGroup(ctx context.Context, g wire.GroupRequest) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, groupsPath, nil)
	if err != nil {
		return err
	}
	body, err := json.Marshal(g)
	if err != nil {
		return err
	}
	return s.withLeader(ctx, func(ctx context.Context) error { return s.addGroup(ctx, r, body, g) })
}

func (s *Service) addGroup(ctx context.Context, r *http.Request, body []byte,
	g wire.GroupRequest) error {
	remote, err := s.doOrForward(ctx, r, body, func(ctx context.Context) error {
		return s.addGroupLocal(ctx, g)
	})
	if err != nil || remote == nil || remote.StatusCode == http.StatusOK {
		return err
	}
	return remote.problem()
}

// addGroupLocal implements AddGroup on the leader.
func (s *Service) addGroupLocal(ctx context.Context, g wire.GroupRequest) error {
	st := s.Node.Status()
	if st.Role != raft.Leader {
		return respond.Refused(raft.WhyNotLeader, st.Leader)
	}
	if !s.HoldsGroups() {
		return &respond.Problem{Status: http.StatusConflict, Text: "groups can be added only if " +
			"the first one runs --machine kv; here, name them with --groups at all servers"}
	}

	if _, _, err := s.read(ctx, &loop.Request{Kind: raft.InputRead, Op: opList,
		// The result is unused. This linearizable read ensures that KnownGroups is up to date.
		Command: machine.List{Prefix: listPrefix}.Encode()}); err != nil {
		return err
	}
	known, err := s.KnownGroups(ctx)
	if err != nil {
		return err
	}

	f := catalog.Founding{Machine: g.Machine}
	if was := known[g.Name]; was != nil {
		return checkSameMachine(g.Name, was, &f)
	}
	// Add 1 for wire.FirstGroup, which counts toward the limit but is not listed in known.
	if len(known)+1 >= wire.MaxGroups {
		return &respond.Problem{Status: http.StatusConflict, Text: fmt.Sprintf("the cluster has "+
			"%d groups already, which is the most", len(known)+1)}
	}

	conf, err := s.Node.Status().Config.Unpack()
	if err != nil {
		return err
	}

	f.Members, f.Boots = conf.Voters, s.Node.Peers.Boots()
	value, err := json.Marshal(f)
	if err != nil {
		return err
	}
	command := machine.Command{Op: machine.OpCreate, Key: s.groupKey(g.Name), Value: string(value)}
	_, out, err := s.proposeLocal(ctx, command.Encode())
	if err != nil {
		return err
	}

	res, err := resultOf(nil, out)
	if err != nil || res.Done {
		return err
	}
	was := &catalog.Founding{} // a concurrent request created the group first
	return errors.Join(json.Unmarshal([]byte(res.Value), was), checkSameMachine(g.Name, was, &f))
}

// checkSameMachine returns an error if an existing group has a different state machine than the one
// requested.
func checkSameMachine(name string, was, want *catalog.Founding) error {
	if was.Machine == want.Machine {
		return nil
	}
	return &respond.Problem{Status: http.StatusConflict, Text: fmt.Sprintf("there is a group %s "+
		"already, with the state machine %s", name, was.Machine)}
}

// ServeAddGroup returns the handler for POST /v1/groups. The callback check validates the request
// and fills in defaults. The callback confirm handles GroupRequest.New, and reports whether this
// server already runs the group. The callback added waits until the group is usable on this server,
// and returns the response body.
func (s *Service) ServeAddGroup(check func(*wire.GroupRequest) error, confirm func(string) bool,
	added func(context.Context, string) any) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var g wire.GroupRequest
		body, err := ReadJSON(r, "the group", &g)
		if err == nil {
			err = writeparams.Plain.Check(r)
		}
		if err == nil {
			err = check(&g)
		}
		if err != nil {
			s.Meter.WriteError(w, err)
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), s.timeout(r))
		defer cancel()
		if !g.New || !confirm(g.Name) {
			err = s.addGroup(ctx, r, body, g)
		}
		if err != nil {
			s.Meter.WriteError(w, err)
			return
		}
		respond.WriteJSON(w, http.StatusOK, added(ctx, g.Name))
	}
}
