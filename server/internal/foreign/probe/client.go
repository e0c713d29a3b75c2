package probe

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"mime"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"
)

// mostAnswer bounds an answer, in bytes. The status of a server has less than 100 KB.
const mostAnswer = 4 << 20

// Client asks servers of one program. Several goroutines may use it at once.
type Client struct {
	// Program is what people call the program, as Consul.
	Program string
	// Login says what to do when a server wants a login, and Right which right is missing when it
	// refuses the one that it got.
	Login, Right string
	// Sign adds the login to a request; nil for none.
	Sign func(*http.Request)
	// Identify returns nil if the program answers at a URL. It gets a client without the login. The
	// login is sent to a URL only after this has succeeded there.
	Identify func(ctx context.Context, anonymous *Client, at string) error

	http       *http.Client
	identified sync.Map // the set of URLs at which Identify has succeeded
}

// NewClient returns a client that connects when it is first used. A proxy or a redirection would
// receive the login, so there are none.
func NewClient(program string, conf *tls.Config) *Client {
	return &Client{Program: program, http: &http.Client{
		Transport: &http.Transport{TLSClientConfig: conf, MaxIdleConnsPerHost: 2,
			IdleConnTimeout: time.Minute, TLSHandshakeTimeout: 5 * time.Second},
		CheckRedirect: func(*http.Request, []*http.Request) error {
			return http.ErrUseLastResponse
		}}}
}

// Close closes the connections that are idle.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// Get reads the answer to a path into a value. Some programs answer well with a status that is no
// success; also names those. The error is one sentence.
func (c *Client) Get(ctx context.Context, at, path string, answer any, also ...int) error {
	if err := c.identify(ctx, at); err != nil {
		return err
	}
	err := c.get(ctx, at, path, answer, also)
	var odd *Strange
	if err != nil && !errors.As(err, &odd) && ctx.Err() == nil {
		c.identified.Delete(at) // the server is down, and another program may take its port
	}
	return c.explain(at, err)
}

// identify makes sure that the program answers at a URL, if there is a login to protect.
func (c *Client) identify(ctx context.Context, at string) error {
	if _, done := c.identified.Load(at); done || c.Sign == nil {
		return nil
	}
	anonymous := &Client{Program: c.Program, Login: c.Login, http: c.http}
	err := c.Identify(ctx, anonymous, at)
	if Refused(err) { // a program that needs a login for this cannot be told from any other
		return &Explained{Text: at + " does not answer as " + c.Program + " does, so the login " +
			"is not sent there", Err: errors.New("the program is not recognised")}
	}
	if err == nil {
		c.identified.Store(at, true)
	}
	return err
}

// NotRecognised returns the error for a URL that answers with valid JSON, but is not the program.
func (c *Client) NotRecognised(at string) error {
	return c.explain(at, &Strange{Status: "200 OK", Code: http.StatusOK})
}

func (c *Client) get(ctx context.Context, at, path string, answer any, also []int) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, at+path, nil)
	if err != nil {
		return err
	}
	if c.Sign != nil {
		c.Sign(r)
	}
	res, err := c.http.Do(r)
	if err != nil {
		var outer *url.Error // it repeats the URL, which is said already
		if errors.As(err, &outer) {
			err = outer.Err
		}
		return err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(io.LimitReader(res.Body, mostAnswer+1))
	switch {
	case err != nil:
		return err
	case len(body) > mostAnswer:
		return errors.New("the answer is longer than 4 MB")
	case (res.StatusCode == http.StatusOK || slices.Contains(also, res.StatusCode)) &&
		json.Unmarshal(body, answer) == nil:
		return nil
	}
	kind, _, _ := mime.ParseMediaType(res.Header.Get("Content-Type")) // empty if there is none
	return &Strange{Status: res.Status, Code: res.StatusCode, Kind: kind, Body: body,
		Header: res.Header}
}
