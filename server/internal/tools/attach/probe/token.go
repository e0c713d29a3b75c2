package probe

import (
	"cmp"
	"net/http"
	"sync"
)

// Token is an access token that can be rotated. It is safe for concurrent use.
type Token struct {
	fetch func() string
	mu    sync.Mutex
	value string
}

// NewToken returns the token that fetch supplies, or nil if fetch returns "". fetch is called again
// only after a server has rejected the token.
func NewToken(fetch func() string) *Token {
	if value := fetch(); value != "" {
		return &Token{fetch: fetch, value: value}
	}
	return nil
}

// current returns the token to send.
func (t *Token) current() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.value
}

// replace fetches the token again, and reports whether it now differs from the rejected one.
func (t *Token) replace(rejected string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.value == rejected {
		t.value = cmp.Or(t.fetch(), t.value)
	}
	return t.value != rejected
}

// UseToken makes the client send t in the given header. Call it before the first request.
func (c *Client) UseToken(header string, t *Token) {
	c.token = t
	c.Authorize = func(r *http.Request) { r.Header.Set(header, t.current()) }
}
