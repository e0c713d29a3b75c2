package api

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/raftarium/raftarium/server/wire"
)

// groupsPath is where the groups of a server are listed. All that can be asked of a group is below
// it: /v1/groups/a/kv/x has the key x of the group a.
const groupsPath = "/v1/groups"

// path returns where other servers take what this one takes at a path of the API.
func (s *Service) path(path string) string { return wire.GroupPath(s.Group, path) }

// OfGroup takes the name of a group out of the path of a request. The request that it returns is
// the one to that group's own API. The name is empty for all other paths.
func OfGroup(r *http.Request) (name string, inner *http.Request) {
	path, found := strings.CutPrefix(r.URL.EscapedPath(), groupsPath+"/")
	name, rest, more := strings.Cut(path, "/")
	if !found || !more || name == "" {
		return "", r
	}
	u := *r.URL
	u.RawPath = "/v1/" + rest
	var err error
	if u.Path, err = url.PathUnescape(u.RawPath); err != nil {
		return "", r // a URL that was parsed has no such path
	}
	copied := *r
	copied.URL = &u
	return name, &copied
}
