package authz

// This file recognizes the credentials that clients send as bearer tokens.

import (
	"crypto/subtle"
	"net/http"
	"slices"
	"strings"
)

// lookUp returns the rights of a credential. An unknown one triggers a reload of the credential
// files, so that a new token works as soon as it is on disk.
func (g *Guard) lookUp(token string) Rights {
	if token == "" {
		return NoRights
	}

	known := g.knownRights(token)
	if known == NoRights && g.Credentials != nil {
		_ = g.Credentials.Reload() // Reload logs errors
		return g.knownRights(token)
	}
	return known
}

func (g *Guard) knownRights(token string) Rights {
	switch {
	case isAmong(token, g.tokens()), isAmong(token, g.secrets()):
		return FullRights
	case g.Credentials != nil && g.Credentials.ReadToken.Accepts(token):
		return ReadRights
	case g.isKey(token, ownerRole):
		return FullRights
	case g.isKey(token, viewerRole):
		return ReadRights
	}
	return NoRights
}

// hasToken reports whether the program has a token for clients, full or read-only. The cluster
// secret does not count, because every server has one.
func (g *Guard) hasToken() bool {
	return len(g.tokens()) > 0 || (g.Credentials != nil && g.Credentials.ReadToken.Current() != "")
}

// tokens returns the full tokens that are valid now, the newest first.
func (g *Guard) tokens() []string {
	switch {
	case g.Credentials != nil:
		return g.Credentials.Token.Values()
	case g.Token != "":
		return []string{g.Token}
	}
	return nil
}

// secrets returns the cluster secrets that are valid now.
func (g *Guard) secrets() []string {
	switch {
	case g.Credentials != nil:
		return g.Credentials.Secret.Values()
	case g.Secret != "":
		return []string{g.Secret}
	}
	return nil
}

// MatchTokens returns a predicate that reports whether an Authorization header contains any of the
// given bearer tokens, or a key that is derived from one.
func MatchTokens(tokens []string) func(header string) bool {
	all := slices.Clone(tokens)
	for _, token := range tokens {
		all = append(all, deriveKey(token, ownerRole), deriveKey(token, viewerRole))
	}
	return func(header string) bool { return slices.Contains(all, bearerIn(header)) }
}

func bearer(r *http.Request) string { return bearerIn(r.Header.Get("Authorization")) }

func bearerIn(header string) string {
	const scheme = "Bearer "
	if len(header) < len(scheme) || !strings.EqualFold(header[:len(scheme)], scheme) {
		return ""
	}
	return header[len(scheme):]
}

func isAmong(given string, valid []string) bool {
	return slices.ContainsFunc(valid, func(want string) bool { return equalSecret(given, want) })
}

func equalSecret(given, want string) bool {
	return want != "" && subtle.ConstantTimeCompare([]byte(given), []byte(want)) == 1
}
