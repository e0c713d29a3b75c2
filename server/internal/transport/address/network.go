package address

import (
	"maps"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// FirstOnNetwork returns the first of a server's addresses that is not a loopback address, or "" if
// its traffic stays on its machine. listen is where the server listens, and servers are the lists
// of the cluster's servers.
//
// The addresses of the servers count even if listen is on loopback, as it is behind a port
// forwarder: the server sends its log to the other addresses, and is reached at its own.
func FirstOnNetwork(listen string, servers ...map[raft.NodeID]string) string {
	if !Loopback(listen) {
		return listen
	}
	for _, list := range servers {
		for _, id := range slices.Sorted(maps.Keys(list)) {
			// A server that was removed permanently has no address.
			if addr := list[id]; addr != "" && !Loopback(addr) {
				return addr
			}
		}
	}
	return ""
}
