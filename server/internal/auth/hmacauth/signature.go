// Package hmacauth implements HMAC challenge-response authentication between cluster members, so
// that the cluster secret is never sent over the network. The server issues a challenge in the
// WWW-Authenticate header:
//
//	Raftarium challenge=C
//
// The client then signs each request with an HMAC-SHA256 over the challenge, its own random name,
// the method, the URI and a sequence number that it has not used before:
//
//	Authorization: Raftarium challenge=C, client=NAME, n=1, mac=M
//
// An eavesdropper can therefore neither learn the secret nor replay a request. The body is not
// signed, so protection against tampering requires TLS.
//
// All clients get the same challenge, and the server tracks the sequence numbers of authenticated
// clients only. A request therefore needs no extra round trip, and an unauthenticated client uses
// no memory on the server.
//
// When a secret is revoked, both ends close the open requests that it has signed (grants.go). A
// client that has a newer secret keeps its websockets by reauthenticating them (reauthenticate.go).
package hmacauth

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"strconv"
	"strings"
)

// scheme is the HTTP authentication scheme name.
const scheme = "Raftarium"

// maxFieldLength is the maximum length of a challenge or a client name, in bytes.
const maxFieldLength = 64

// signature holds the parameters of an Authorization header.
type signature struct {
	challenge string
	client    string
	n         uint64
	mac       string
}

// sign computes the MAC for a request and stores it in c.mac.
func (c *signature) sign(secret, method, uri string) {
	b := make([]byte, 0, 512)
	for _, part := range []string{c.challenge, c.client, method, uri} {
		// no part can contain a newline, so the encoding is unambiguous
		b = append(append(b, part...), '\n')
	}
	h := hmac.New(sha256.New, []byte(secret))
	_, _ = h.Write(strconv.AppendUint(b, c.n, 10)) // hash writes never fail
	c.mac = base64.RawURLEncoding.EncodeToString(h.Sum(b[:0]))
}

// header returns the Authorization header value. If c has no challenge, the value is just the
// scheme name, which asks the server for a challenge.
func (c *signature) header() string {
	if c.challenge == "" {
		return scheme
	}
	return scheme + " challenge=" + c.challenge + ", client=" + c.client + ", n=" +
		strconv.FormatUint(c.n, 10) + ", mac=" + c.mac
}

// parameters returns the part of a header value after the scheme name. ok is false if the header
// uses a different scheme.
func parameters(header string) (rest string, ok bool) {
	name, rest, _ := strings.Cut(header, " ")
	return rest, strings.EqualFold(name, scheme)
}

// parseSignature parses the parameters of an authentication header. Malformed input yields a
// signature that fails verification.
func parseSignature(text string) (c signature) {
	for part := range strings.SplitSeq(text, ",") {
		name, value, _ := strings.Cut(strings.TrimSpace(part), "=")
		switch name {
		case "challenge":
			c.challenge = value
		case "client":
			c.client = value
		case "n":
			c.n, _ = strconv.ParseUint(value, 10, 64) // 0 is never accepted
		case "mac":
			c.mac = value
		}
	}
	return c
}

// ChallengeIn returns the challenge in a response's headers. It returns "" if there is none.
func ChallengeIn(h http.Header) string {
	for _, line := range h.Values("WWW-Authenticate") {
		if text, ok := parameters(line); ok {
			if c := parseSignature(text).challenge; len(c) <= maxFieldLength {
				return c
			}
		}
	}
	return ""
}

// UsesScheme reports whether r's Authorization header uses this package's scheme. It does not
// verify the signature.
func UsesScheme(r *http.Request) bool {
	_, ok := parameters(r.Header.Get("Authorization"))
	return ok
}
