package probe

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/raftarium/raftarium/server/internal/transport/tcpdial"
	"github.com/raftarium/raftarium/server/internal/transport/tlscheck"
)

// maxResponse limits the size of a response in bytes. A server's status is smaller than 100 KB.
const maxResponse = 4 << 20

// Client sends GET requests to the servers of one product, such as Consul. It is safe for
// concurrent use.
type Client struct {
	// Program is the product's name in error messages, such as "Consul".
	Program string
	// LoginHint is appended to the error when a server requires credentials and none are
	// configured. PermissionHint names the required permission when a server rejects the
	// credentials.
	LoginHint, PermissionHint string
	// Authorize adds the credentials to a request. It is nil if there are no credentials.
	Authorize func(*http.Request)
	// Identify returns nil if the expected product responds at a URL. It is called with a client
	// that has no credentials. Credentials are sent to a URL only after Identify has succeeded for
	// it.
	Identify func(ctx context.Context, anonymous *Client, at string) error

	http       *http.Client // for requests without credentials
	checked    *http.Client // for requests with credentials; see package tlscheck
	token      *Token       // nil unless UseToken was called
	identified sync.Map     // the set of URLs at which Identify has succeeded
}

// NewClient returns a client that connects on first use. It uses no HTTP proxy and follows no
// redirects, because either would receive the credentials.
func NewClient(program string, conf *tls.Config) *Client {
	transport := func() *http.Transport {
		t := NewTransport(conf)
		t.IdleConnTimeout = time.Minute
		return t
	}
	// Identify has usually ruled out TLS, but a server may have been restarted with TLS since then.
	// Any response will do for the check, including status 404.
	checked := tlscheck.Wrap(transport(), func(*url.URL) string { return "/healthz" })

	return &Client{Program: program,
		http:    &http.Client{Transport: transport(), CheckRedirect: NoRedirect},
		checked: &http.Client{Transport: checked, CheckRedirect: NoRedirect}}
}

// NewTransport returns a transport without an HTTP proxy. conf may be nil.
func NewTransport(conf *tls.Config) *http.Transport {
	return &http.Transport{
		DialContext:         tcpdial.With(&net.Dialer{}),
		TLSClientConfig:     conf,
		TLSHandshakeTimeout: 5 * time.Second,
		ForceAttemptHTTP2:   conf == nil, // the default, which DialContext would turn off
	}
}

// NoRedirect is an http.Client.CheckRedirect function that returns redirects instead of following
// them.
func NoRedirect(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

// Close closes idle connections. The client remains usable.
func (c *Client) Close() {
	c.http.CloseIdleConnections()
	c.checked.CloseIdleConnections()
}

// Get requests at+path and unmarshals the JSON response into result. It accepts status 200 and any
// status codes passed as the last arguments, because some products send a valid report with an
// error status. Errors are one-sentence messages for the user.
func (c *Client) Get(ctx context.Context, at, path string, result any, also ...int) error {
	if err := c.identify(ctx, at); err != nil {
		return err
	}
	var sent string
	if c.token != nil {
		sent = c.token.current()
	}
	err := c.get(ctx, at, path, result, also)
	if c.token != nil && Unauthorized(err) && c.token.replace(sent) {
		err = c.get(ctx, at, path, result, also)
	}
	var unexpected *ResponseError
	if err != nil && !errors.As(err, &unexpected) && ctx.Err() == nil {
		c.identified.Delete(at) // the server is down, and another program may take its port
	}
	return c.explain(at, err)
}

// identify verifies that the expected product responds at a URL. It does nothing if the client has
// no credentials to protect.
func (c *Client) identify(ctx context.Context, at string) error {
	if _, done := c.identified.Load(at); done || c.Authorize == nil {
		return nil
	}
	anonymous := &Client{Program: c.Program, LoginHint: c.LoginHint, http: c.http}
	err := c.Identify(ctx, anonymous, at)
	// A server that demands credentials here cannot be identified, so it is not trusted.
	if Unauthorized(err) {
		return &ExplainedError{Text: at + " does not answer as " + c.Program + " does, so " +
			"the login is not sent there", Err: errors.New("the program is not recognised")}
	}
	if err == nil {
		c.identified.Store(at, true)
	}
	return err
}

// NotRecognised returns the error for a URL that responds with valid JSON but is not the expected
// product.
func (c *Client) NotRecognised(at string) error {
	return c.explain(at, &ResponseError{Status: "200 OK", Code: http.StatusOK})
}

func (c *Client) get(ctx context.Context, at, path string, result any, also []int) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, at+path, nil)
	if err != nil {
		return err
	}
	client := c.http
	if c.Authorize != nil {
		c.Authorize(r)
		client = c.checked
	}

	res, err := client.Do(r)
	if err != nil {
		if outer, ok := errors.AsType[*url.Error](err); ok {
			err = outer.Err // url.Error repeats the URL, which explain adds itself
		}
		return err
	}
	defer res.Body.Close()

	body, err := io.ReadAll(io.LimitReader(res.Body, maxResponse+1))
	switch {
	case err != nil:
		return err
	case len(body) > maxResponse:
		return errors.New("the answer is longer than 4 MB")
	case (res.StatusCode == http.StatusOK || slices.Contains(also, res.StatusCode)) &&
		json.Unmarshal(body, result) == nil:
		return nil
	}
	return Unexpected(res, body)
}
