package api

import (
	"errors"
	"net/http"
	"strings"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// errOtherCluster is the error of a forwarded request that reached a server of another cluster,
// for example one that was restored from a backup at the leader's address.
var errOtherCluster = errors.New("the server at the leader's address belongs to another cluster")

// RequireCluster wraps next so that API responses carry the cluster's ID, and requests that name a
// different cluster are rejected.
func RequireCluster(cluster uuid.UUID, next http.Handler) http.Handler {
	own := cluster.String()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/v1/") {
			w.Header().Set(wire.HeaderCluster, own)
		}
		for _, named := range r.Header.Values(wire.HeaderCluster) {
			switch id, err := uuid.Parse(named); {
			case err != nil:
				respond.WriteProblem(w, respond.BadRequest(wire.HeaderCluster+" is not a UUID"))
				return
			case id != cluster:
				respond.WriteProblem(w, &respond.Problem{Status: http.StatusConflict,
					Code: wire.WhyWrongCluster, Text: "the request is for the cluster " +
						id.String() + ", but this server belongs to the cluster " + own})
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}
