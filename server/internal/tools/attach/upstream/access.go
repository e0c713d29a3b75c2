package upstream

// This file decides whether a viewer may send commands. The page recognizes a reason that names
// --allow-control, and does not ask for a token then; see denial.NeedsControl.

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/tools/control"
)

// readOnlyReason returns why a viewer may only watch, or "" if it may act.
func (c *Cluster) readOnlyReason(v authz.Viewer) string {
	switch {
	case c.cfg.Typed:
		return "a cluster whose address was typed into the page can only be watched; to act on " +
			"it, run 'raftarium attach' with --allow-control"
	case !c.cfg.AllowControl:
		return "'raftarium attach' forwards no commands unless it is started with " +
			"--allow-control; cuts, elections and snapshots also need --allow-faults on the servers"
	case !v.MayControl():
		return "to act on this cluster, open the full URL that 'raftarium attach' printed " +
			"when it was started with --allow-control"
	}
	return ""
}

// checkFullToken returns an error unless the server at address accepts the token for
// administration. It sends a malformed transfer, which every release rejects with status 400, but
// only after it has checked the token.
func (c *Cluster) checkFullToken(ctx context.Context, address string) error {
	if c.cfg.Token == "" {
		return errors.New("--allow-control needs the cluster's token: name its file with " +
			"--token-file, the same as for the servers")
	}
	body, err := c.pool.Open(ctx, address, &endpoint.Request{Method: http.MethodPost,
		Path: control.TransferPath, Body: []byte("not a transfer")})
	if err == nil {
		return body.Close()
	}
	switch rejected, responded := errors.AsType[*endpoint.StatusError](err); {
	case !responded:
		return fmt.Errorf("checking the token at %s: %w", address, err)
	case rejected.Status == http.StatusUnauthorized, rejected.Status == http.StatusForbidden:
		problem := "does not accept it"
		if rejected.Status == http.StatusForbidden {
			problem = "responds: " + rejected.Error()
		}
		return fmt.Errorf("--allow-control needs the cluster's full token, but for the token in "+
			"%s, %s %s. Use a copy of the servers' --token-file, or leave out --allow-control "+
			"to only watch", c.cfg.TokenFile, address, problem)
	}
	return nil
}
