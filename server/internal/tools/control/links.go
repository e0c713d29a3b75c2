package control

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/wire"
)

// Links returns the directions that a cut, heal, healAll or partition command cuts and heals in a
// cluster of the given servers. A partition heals the links within each of its sides.
func Links(cmd *trace.Command, servers []raft.NodeID) (cut, heal []wire.Direction, err error) {
	if cmd.Kind == trace.CommandCut || cmd.Kind == trace.CommandHeal {
		if cmd.From == cmd.To || !slices.Contains(servers, cmd.From) ||
			!slices.Contains(servers, cmd.To) {
			return nil, nil, fmt.Errorf("there is no link from server %d to server %d", cmd.From,
				cmd.To)
		}

		named := []wire.Direction{{From: cmd.From, To: cmd.To}}
		if cmd.Both {
			named = append(named, wire.Direction{From: cmd.To, To: cmd.From})
		}
		if cmd.Kind == trace.CommandCut {
			return named, nil, nil
		}
		return nil, named, nil
	}

	side, err := sideNumbers(cmd.Groups, servers)
	if err != nil {
		return nil, nil, err
	}

	for _, from := range servers {
		for _, to := range servers {
			switch d := (wire.Direction{From: from, To: to}); {
			case from == to:
			case cmd.Kind == trace.CommandHealAll || (side[from] != 0 && side[from] == side[to]):
				heal = append(heal, d)
			default:
				cut = append(cut, d)
			}
		}
	}
	return cut, heal, nil
}

// sideNumbers maps each server to its side of a network partition, numbered from 1.
func sideNumbers(sides [][]raft.NodeID, servers []raft.NodeID) (map[raft.NodeID]int, error) {
	numbers := map[raft.NodeID]int{}
	for i, ids := range sides {
		for _, id := range ids {
			if !slices.Contains(servers, id) {
				return nil, Unknown(id, servers)
			}
			if numbers[id] != 0 {
				return nil, fmt.Errorf("%v is on two sides of the partition", id)
			}
			numbers[id] = i + 1
		}
	}
	return numbers, nil
}

// Unknown returns the error for a command that names a server outside the cluster. The error lists
// servers, which must be sorted.
func Unknown(id raft.NodeID, servers []raft.NodeID) error {
	names := make([]string, len(servers))
	for i, server := range servers {
		names[i] = server.String()
	}
	list := strings.Join(names, ", ")
	if last := len(servers) - 1; last > 0 && int(servers[last]-servers[0]) == last {
		list = names[0] + " to " + names[last]
	}
	return fmt.Errorf("there is no server %d; the servers are %s", id, list)
}
