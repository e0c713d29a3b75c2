package etcd

import (
	"bytes"
	"context"
	"encoding/json"
	"mime"
	"net/http"

	"github.com/raftarium/raftarium/server/internal/foreign/probe"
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
	var no refusal
	switch {
	case err != nil:
		return err
	case res.StatusCode != http.StatusOK:
		if json.Unmarshal(body, &no) == nil && no.Code != 0 && no.Message != "" {
			return &no
		}
	case r.response == nil && json.Valid(body):
		return nil
	case r.response != nil && json.Unmarshal(body, r.response) == nil && r.response.valid():
		return nil
	}
	return strange(res, body)
}

// get returns the body of a successful response to a GET request.
func (c *Client) get(ctx context.Context, url string) (*http.Response, []byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, nil, err
	}
	res, body, err := roundTrip(c.conns.http1, req)
	if err == nil && res.StatusCode != http.StatusOK {
		err = strange(res, body)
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
		return nil, strange(res, body)
	}
	return res.Header, nil
}

// strange returns the error for a response that an etcd would not send.
func strange(res *http.Response, body []byte) error {
	kind, _, _ := mime.ParseMediaType(res.Header.Get("Content-Type")) // empty if there is none
	return &probe.Strange{Status: res.Status, Code: res.StatusCode, Kind: kind, Body: body}
}
