package supervisor

import (
	"net"
	"net/http"

	"github.com/raftarium/raftarium/server/internal/auth/connlimit"
)

// These file descriptors are reserved, so that clients cannot prevent the supervisor from
// restarting nodes or writing cluster.json.
const (
	filesPerSupervisor = 24
	// filesPerNode covers a node's process handle, standard input and event stream, and the
	// requests that fetch its metrics or inject faults.
	filesPerNode = 6
)

// limitConnections splits the unreserved file descriptors evenly between client connections and the
// connections that forward their requests to nodes. Each client needs at most one forwarding
// connection.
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
