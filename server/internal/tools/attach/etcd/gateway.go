package etcd

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"

	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
)

// gateway sends a request to etcd's JSON gateway.
func (c *Client) gateway(ctx context.Context, at, token string, r *request) error {
	body, err := json.Marshal(r.json)
	if err != nil {
		return err
	}

	req, err := http.NewRequestWithContext(ctx, http.MethodPost, at+"/v3/"+r.path,
		bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	if token != "" {
		req.Header.Set("Authorization", token)
	}
	if r.needsLeader {
		req.Header.Set("Grpc-Metadata-Hasleader", "true")
	}

	res, body, err := roundTrip(c.conns.http1, req)
	var apiErr apiError
	switch {
	case err != nil:
		return err
	case res.StatusCode != http.StatusOK:
		if json.Unmarshal(body, &apiErr) == nil && apiErr.Code != 0 && apiErr.Message != "" {
			return &apiErr
		}
	case r.response == nil && json.Valid(body):
		return nil
	case r.response != nil && json.Unmarshal(body, r.response) == nil && r.response.valid():
		return nil
	}
	return probe.Unexpected(res, body)
}

// get returns the body of a successful response to a GET request.
func (c *Client) get(ctx context.Context, url string) (*http.Response, []byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, nil, err
	}
	res, body, err := roundTrip(c.conns.anonymous, req)
	if err == nil && res.StatusCode != http.StatusOK {
		err = probe.Unexpected(res, body)
	}
	return res, body, err
}

// getJSON unmarshals the response to a GET request, and returns its header.
func (c *Client) getJSON(ctx context.Context, url string, into any) (http.Header, error) {
	res, body, err := c.get(ctx, url)
	if err != nil {
		return nil, err
	}
	if json.Unmarshal(body, into) != nil {
		return nil, probe.Unexpected(res, body)
	}
	return res.Header, nil
}
