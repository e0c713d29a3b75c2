package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"

	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/wire"
)

// outcome classifies the result of a request for the linearizability check.
type outcome uint8

const (
	done    outcome = iota // succeeded; includes a read of a missing key
	refused                // definitely had no effect
	unknown                // may have taken effect, or may do so later
)

// outcomeOf classifies an error returned by the Go client or by rawRequest.
func outcomeOf(err error) outcome {
	var refusal *client.RefusedError
	switch {
	case err == nil || errors.Is(err, client.ErrNotFound):
		return done
	case errors.As(err, &refusal):
		return refused
	}
	return unknown
}

// rawClient is the HTTP client for requests that bypass the Go client.
var rawClient = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}}

// rawRequest sends one HTTP request to one server, with no client session and no retries. It
// returns the same error types as the Go client.
func rawRequest(ctx context.Context, method, address, path string, body []byte) ([]byte, error) {
	var sent atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { sent.Store(true) }})
	req, err := http.NewRequestWithContext(ctx, method, "http://"+address+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Authorization", "Bearer "+token)

	resp, err := rawClient.Do(req)
	// Without a connection nothing was sent, so the request cannot have had an effect.
	if err != nil && !sent.Load() {
		return nil, &client.RefusedError{Text: err.Error()}
	}
	if err != nil {
		return nil, &client.UnknownError{Err: err}
	}
	defer resp.Body.Close()

	b, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, &client.UnknownError{Err: err}
	}
	if resp.StatusCode < 300 {
		return b, nil
	}

	var why wire.ErrorBody
	if json.Unmarshal(b, &why) != nil {
		why.Error = fmt.Sprintf("%s: %.200s", resp.Status, b)
	}
	switch {
	case resp.StatusCode == http.StatusNotFound && method != http.MethodPost:
		return nil, client.ErrNotFound
	case why.Outcome == "unknown" || (why.Outcome == "" && resp.StatusCode >= 500):
		return nil, &client.UnknownError{Err: errors.New(why.Error)}
	}
	return nil, &client.RefusedError{Status: resp.StatusCode, Why: why.Why, Text: why.Error}
}
