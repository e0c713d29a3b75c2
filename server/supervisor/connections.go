package supervisor

import (
	"net"
	"net/http"

	"github.com/raftarium/raftarium/server/internal/transport/connlimit"
)

// File descriptors that clients must leave free, so that the supervisor can restart nodes and write
// cluster.json.
const (
	filesPerSupervisor = 24
	// filesPerNode covers its process handle and standard input, its event stream, and requests for
	// metrics and faults.
	filesPerNode = 6
)

// limitConnections divides the remaining descriptors between clients and the connections over which
// their requests are forwarded. Each client needs at most one of those.
func (f *front) limitConnections() {
	files := connlimit.FileLimit() - connlimit.FilesInUse() - filesPerSupervisor
	limits := func() connlimit.Limits {
		return connlimit.Split((files-len(f.super.roster.ids())*filesPerNode)/2, 0)
	}
	f.accepted = connlimit.New(limits, f.super.cfg.Log)
	transport := f.proxy.Transport.(*http.Transport)
	forwards := &connlimit.Dialer{Limit: func() int { return limits().Total },
		Reclaim: transport.CloseIdleConnections}
	transport.DialContext = forwards.Wrap((&net.Dialer{}).DialContext)
}
