package server

import (
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// validateServers checks that the addresses in Members and Joined are valid and distinct, and that
// the server IDs in the configuration are consistent.
func (c *Config) validateServers() error {
	at := map[string]raft.NodeID{}
	for _, known := range []map[raft.NodeID]string{c.Members, c.Joined} {
		for id, addr := range known {
			if _, member := c.Members[id]; addr == "" && member {
				continue // an initial member that was removed needs no address
			}
			if err := address.CheckServer(id, addr); err != nil {
				return err
			}
			if id != c.ID && !address.Dialable(addr) {
				return fmt.Errorf("the address %s of %v can only be listened on: give one at "+
					"which other servers can reach it", respond.Quote(addr), id)
			}
			key := strings.ToLower(addr)
			if other, twice := at[key]; twice && other != id && address.Dialable(addr) {
				return fmt.Errorf("%v and %v have the same address, %s", min(id, other),
					max(id, other), addr)
			}
			at[key] = id
		}
	}
	return c.validateNames()
}

// normalizeHosts validates and normalizes AllowHosts and AllowOrigins.
func (c *Config) normalizeHosts() (err error) {
	if c.AllowHosts, err = authz.HostNames(c.AllowHosts); err != nil {
		return fmt.Errorf("AllowHosts: %w", err)
	}
	if c.AllowOrigins, err = authz.PageOrigins(c.AllowOrigins); err != nil {
		return fmt.Errorf("AllowOrigins: %w", err)
	}
	return nil
}
