package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/raftarium/raftarium/server"
)

const (
	// probeGrace is how long the other endpoints may take once one has responded. It is the delay
	// that a frozen endpoint causes.
	probeGrace = 300 * time.Millisecond
	// silentGrace replaces the grace period for a server that has timed out before.
	silentGrace = 100 * time.Millisecond
	// startupTime is how long refused connections are retried, in case a server is just starting.
	startupTime = time.Second
)

// addresses parses --endpoints. Commas or white space separate the addresses, and a port without a
// host is on this machine.
func (a *access) addresses() (all []string, err error) {
	text := strings.TrimSuffix(strings.TrimSpace(a.endpoints), ",")
	for between := range strings.SplitSeq(text, ",") {
		parts := strings.Fields(between)
		if len(parts) == 0 {
			parts = []string{""} // refused below
		}
		for _, part := range parts {
			addr, encrypted := strings.CutPrefix(part, "https://")
			if encrypted && !a.secure { // later calls may be concurrent, and must not write
				a.secure = true
			}
			addr = strings.TrimSuffix(strings.TrimPrefix(addr, "http://"), "/")
			port := strings.TrimPrefix(addr, ":")
			if _, err := strconv.ParseUint(port, 10, 16); err == nil {
				addr = "127.0.0.1:" + port
			}
			if err := server.CheckAddress(addr); err != nil {
				return nil, usagef("--endpoints: the address %q %w", part, err)
			}
			all = append(all, addr)
		}
	}
	return all, nil
}

// checked returns the addresses after it has validated all flags that say how to reach them.
func (a *access) checked() ([]string, error) {
	addresses, err := a.addresses()
	if err == nil {
		_, err = a.token()
	}
	if err == nil {
		_, err = a.link()
	}
	return addresses, err
}

// responsive probes all endpoints at once and returns those that responded, the leader first. It
// fails if none responds within --timeout, or if they do not all belong to one cluster. Later
// requests of the command are pinned to that cluster.
func (a *access) responsive(ctx context.Context) ([]string, error) {
	addresses, err := a.checked()
	if err != nil {
		return nil, err
	}
	views := a.probe(ctx, addresses)
	if interrupted(ctx) {
		return nil, errInterrupted
	}
	if err := a.pin(addresses, views); err != nil {
		return nil, err
	}
	newest, err := a.newest(addresses, views)
	if err != nil {
		return nil, err
	}
	var up []string
	for i := range views {
		switch v := &views[i]; {
		case v == newest:
			up = slices.Insert(up, 0, addresses[i])
		case v.err == nil:
			up = append(up, addresses[i])
		}
	}
	return up, nil
}

// probe requests the status of all addresses, and repeats that for startupTime while no connection
// can be established to any of them.
func (a *access) probe(ctx context.Context, addresses []string) []view {
	ctx, cancel := context.WithTimeout(ctx, a.patience())
	defer cancel()
	connected := func(v view) bool { return !isDialError(v.err) }
	for end := time.Now().Add(min(startupTime, a.patience()/2)); ; {
		views := a.askAll(ctx, addresses, probeGrace, false, a.metadata)
		if slices.ContainsFunc(views, connected) || time.Now().After(end) ||
			!rest(ctx, 50*time.Millisecond) {
			return views
		}
	}
}

// metadata requests the status of one server.
func (a *access) metadata(ctx context.Context, address string) (v view) {
	b, err := a.ask(ctx, http.MethodGet, address, "/v1/status", nil)
	if err == nil && json.Unmarshal(b, &v.Metadata) != nil {
		r := &refusal{status: http.StatusOK}
		r.ErrorBody.Error = address + " answered, but not as a server of a Raftarium cluster does"
		err = r
	}
	v.err = err
	return v
}

// askAll calls ask for all addresses at once. It waits up to --timeout for the first response of a
// cluster, unless reached says that there was one before. The others then have the grace period,
// plus twice the time that the first one took, which allows for slow links and busy machines.
func (a *access) askAll(ctx context.Context, addresses []string, grace time.Duration, reached bool,
	ask func(context.Context, string) view) []view {
	ctx, cancel := context.WithTimeout(ctx, a.patience())
	defer cancel()
	grace = min(grace, a.patience()/4) // the command needs the rest of --timeout
	begun, took, first := time.Now(), time.Duration(0), make(chan struct{})
	responded := sync.OnceFunc(func() { took = time.Since(begun); close(first) })
	if reached {
		responded()
	}
	all := make([]view, len(addresses))
	var wait sync.WaitGroup
	for i, address := range addresses {
		limit := grace
		if a.known.isSilent(address) {
			limit = min(grace, silentGrace)
		}
		ctx, giveUp := context.WithCancel(ctx)
		wait.Go(func() {
			select {
			case <-first:
				rest(ctx, limit+2*took)
			case <-ctx.Done():
			}
			giveUp()
		})
		wait.Go(func() {
			defer giveUp()
			v := ask(ctx, address)
			silent := v.err != nil && ctx.Err() != nil
			var r *refusal
			switch {
			case silent:
				v.err = context.DeadlineExceeded
			case v.err == nil,
				errors.As(v.err, &r) && (r.status == http.StatusUnauthorized || r.noGroup()):
				responded()
			}
			a.known.setSilent(address, silent)
			all[i] = v
		})
	}
	wait.Wait()
	return all
}

// isDialError reports whether no connection was established, so that nothing was sent.
func isDialError(err error) bool {
	var dial *net.OpError
	return errors.As(err, &dial) && dial.Op == "dial"
}

// isTLSError reports whether a server was reached, but the two sides disagree about TLS.
func isTLSError(err error) bool {
	var alert *net.OpError
	return errors.Is(err, errEncrypted) || tlsReason(err) != nil ||
		errors.As(err, new(*tls.CertificateVerificationError)) ||
		errors.As(err, &alert) && alert.Op == "remote error"
}

// endpointErrors collects why each of several servers could not be used.
type endpointErrors struct {
	errs []error
	tls  bool // one of the servers runs, but TLS failed
}

func (e *endpointErrors) add(address string, err error) {
	var r *refusal
	switch {
	case errors.As(err, &r):
		err = r
	case isTLSError(err):
		err, e.tls = fmt.Errorf("connecting to %s: %w", address, reason(err)), true
	default:
		err = fmt.Errorf("%s does not answer: %w", address, reason(err))
	}
	e.errs = append(e.errs, err)
}

// err returns all errors as one. It advises to start the cluster only if that could help.
func (e *endpointErrors) err() error {
	if e.tls {
		return errors.Join(e.errs...)
	}
	return fmt.Errorf("%w; start the cluster, or name running servers with --endpoints",
		errors.Join(e.errs...))
}
