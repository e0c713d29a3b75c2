package backup

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
)

// getJSON requests a path, with failover, and decodes the first successful response.
func getJSON[T any](ctx context.Context, f *Fetcher, path string) (v T, err error) {
	err = f.Do(ctx, path, func(_ string, body io.Reader) error {
		v = *new(T)
		return endpoint.DecodeJSON(body, &v)
	})
	return v, err
}

// discover returns the cluster's UUID and the names of the groups to back up. If the only argument
// names a group, just that group is returned. If the argument is empty, all groups are returned.
func (f *Fetcher) discover(ctx context.Context, only string) (*contents, error) {
	status, err := getJSON[wire.Metadata](ctx, f, "/v1/status")
	if err != nil {
		return nil, err
	}

	c := &contents{Groups: []string{only}}
	if c.Cluster, err = uuid.Parse(status.Cluster); err != nil {
		return nil, fmt.Errorf("%s does not name its cluster, so it is not a Raftarium server",
			f.Addresses[0])
	}
	if only != "" {
		return c, nil
	}

	c.Groups = append([]string{wire.FirstGroup}, f.Known...)
	if status.Machine == "kv" {
		listed, err := f.listedGroups(ctx, c.Cluster)
		if err != nil {
			return nil, err
		}
		c.Groups = append(c.Groups, listed...)
	}

	c.Groups = slices.DeleteFunc(c.Groups, func(name string) bool {
		return catalog.CheckName(name) != nil // servers ignore such entries too
	})
	slices.SortFunc(c.Groups, compareGroups)
	c.Groups = slices.Compact(c.Groups)
	return c, nil
}

// listedGroups reads the list of groups, which is stored as keys in the cluster's first Raft group.
// The read is linearizable, so it includes every group that was added before the backup began.
// Fetcher.Known is not enough, because the reachable servers may be lagging.
func (f *Fetcher) listedGroups(ctx context.Context, cluster uuid.UUID) (names []string, err error) {
	type page struct {
		Keys []struct{ Key string }
		Next string
	}
	prefix := catalog.Key(cluster, "")
	for path := "/v1/kv?prefix=" + url.QueryEscape(prefix); strings.HasPrefix(path, "/v1/kv?"); {
		p, err := getJSON[page](ctx, f, path)
		if err != nil {
			return nil, err
		}
		for _, k := range p.Keys {
			names = append(names, strings.TrimPrefix(k.Key, prefix))
		}
		path = p.Next
	}
	return names, nil
}
