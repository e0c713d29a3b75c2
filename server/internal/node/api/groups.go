package api

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/raftarium/raftarium/server/wire"
)

// groupsPath lists a server's Raft groups. Each group's API is mounted below it; for example,
// /v1/groups/a/kv/x is the key x in group a.
const groupsPath = "/v1/groups"

// path converts an API path such as /v1/kv into the path for this Service's group.
func (s *Service) path(path string) string { return wire.GroupPath(s.Group, path) }

// SplitGroup splits a request for /v1/groups/NAME/... into the group name and a copy of the request
// whose path is /v1/.... For any other path, it returns "" and r.
func SplitGroup(r *http.Request) (name string, inner *http.Request) {
	path, found := strings.CutPrefix(r.URL.EscapedPath(), groupsPath+"/")
	name, rest, more := strings.Cut(path, "/")
	if !found || !more || name == "" {
		return "", r
	}
	u := *r.URL
	u.RawPath = "/v1/" + rest
	var err error
	if u.Path, err = url.PathUnescape(u.RawPath); err != nil {
		return "", r // cannot happen for a parsed URL
	}
	copied := *r
	copied.URL = &u
	return name, &copied
}
