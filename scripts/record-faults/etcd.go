//go:build unix

package main

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
)

// etcd is a cluster of three members, which are numbered from 1.
type etcd struct {
	*session
	hidden bool // the members 2 and 3 announce client URLs on which nobody listens
	ids    [4]string
}

func clientURL(member int) string { return "http://" + address(member) }
func peerURL(member int) string   { return "http://" + address(member+5) }

func startEtcd(s *session, hidden bool) *etcd {
	e := &etcd{session: s, hidden: hidden}
	s.leader = e.findLeader
	s.startMembers(e.run)
	until("all members", func() bool {
		id, _ := e.findLeader()
		return id != 0 && !slices.Contains(e.ids[1:], "")
	})
	return e
}

func (e *etcd) run(member int) *exec.Cmd {
	name, announced := fmt.Sprint("m", member), clientURL(member)
	if e.hidden && member > 1 {
		announced = clientURL(member + 10)
	}
	return e.start(*etcdBin, "--name", name, "--data-dir", filepath.Join(e.dir, name),
		"--listen-client-urls", clientURL(member), "--advertise-client-urls", announced,
		"--listen-peer-urls", peerURL(member), "--initial-advertise-peer-urls", peerURL(member),
		"--initial-cluster", fmt.Sprintf("m1=%s,m2=%s,m3=%s", peerURL(1), peerURL(2), peerURL(3)))
}

func (e *etcd) findLeader() (id int, term uint64) {
	for member := 1; member <= 3; member++ {
		var status struct {
			Header struct {
				ID string `json:"member_id"`
			}
			Leader   string
			RaftTerm uint64 `json:",string"`
		}
		if post(clientURL(member)+"/v3/maintenance/status", "{}", &status) {
			e.ids[member] = status.Header.ID
			if status.Leader == status.Header.ID {
				id, term = member, status.RaftTerm
			}
		}
	}
	return id, term
}

func (e *etcd) transfer(to int) {
	until("a leadership transfer", func() bool {
		leader, _ := e.findLeader()
		if leader != 0 && leader != to {
			post(clientURL(leader)+"/v3/maintenance/transfer-leadership",
				`{"targetID":"`+e.ids[to]+`"}`, new(any))
		}
		return leader == to
	})
}
