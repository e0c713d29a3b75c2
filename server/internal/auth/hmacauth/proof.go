// Package hmacauth lets a server show others of its cluster that it knows their secret, without
// sending it. The server that is asked offers a challenge in the header WWW-Authenticate:
//
//	Raftarium challenge=C
//
// Each request then has a message authentication code of the challenge, of the method and path, and
// of a number that this client has not used before:
//
//	Authorization: Raftarium challenge=C, client=NAME, n=1, mac=M
//
// So what is seen on the network can be used neither to learn the secret nor to send a request
// again. Bodies are not protected: against those who can change packets there is TLS.
package hmacauth

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"strconv"
	"strings"
)

// scheme is the name of this authentication in headers.
const scheme = "Raftarium"

// longest bounds a challenge and the name of a client, in bytes.
const longest = 64

// claim is what the header Authorization says.
type claim struct {
	challenge string
	client    string
	n         uint64
	mac       string
}

// sign completes the claim for a request.
func (c *claim) sign(secret, method, uri string) {
	b := make([]byte, 0, 512)
	for _, part := range []string{c.challenge, c.client, method, uri} {
		b = append(append(b, part...), '\n') // none of them has a line break
	}
	h := hmac.New(sha256.New, []byte(secret))
	_, _ = h.Write(strconv.AppendUint(b, c.n, 10)) // a hash takes everything
	c.mac = base64.RawURLEncoding.EncodeToString(h.Sum(b[:0]))
}

// header returns the claim as the value of Authorization. Without a challenge it asks for one.
func (c *claim) header() string {
	if c.challenge == "" {
		return scheme
	}
	return scheme + " challenge=" + c.challenge + ", client=" + c.client + ", n=" +
		strconv.FormatUint(c.n, 10) + ", mac=" + c.mac
}

// parameters returns what follows the scheme in a header; ok is false for another scheme.
func parameters(header string) (rest string, ok bool) {
	name, rest, _ := strings.Cut(header, " ")
	return rest, strings.EqualFold(name, scheme)
}

// readClaim reads what header wrote. What is malformed proves nothing.
func readClaim(text string) (c claim) {
	for part := range strings.SplitSeq(text, ",") {
		name, value, _ := strings.Cut(strings.TrimSpace(part), "=")
		switch name {
		case "challenge":
			c.challenge = value
		case "client":
			c.client = value
		case "n":
			c.n, _ = strconv.ParseUint(value, 10, 64) // 0 is never used
		case "mac":
			c.mac = value
		}
	}
	return c
}

// Offered returns the challenge in the header of an answer; empty if there is none, as from servers
// of older versions.
func Offered(h http.Header) string {
	for _, line := range h.Values("WWW-Authenticate") {
		if text, ok := parameters(line); ok {
			if c := readClaim(text).challenge; len(c) <= longest {
				return c
			}
		}
	}
	return ""
}

// Tried reports whether a request has a proof, right or wrong, or asks for a challenge.
func Tried(r *http.Request) bool {
	_, ok := parameters(r.Header.Get("Authorization"))
	return ok
}
