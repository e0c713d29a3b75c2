package authz

// An access key is the credential in a URL that run, attach or tap prints, after "#key=". In this
// package, "key" has only that meaning, except in "keys and values".
//
// A key consists of its role and an HMAC of that role under the program's token. It therefore needs
// no storage, every server with the token can verify it, and it is revoked with the token. It does
// not reveal the token or the other key.

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base32"
	"slices"
	"strings"
)

// The roles of keys. The web UI relies on these prefixes.
const (
	ownerRole  = "owner"
	viewerRole = "watch"
)

// keyChars is the length of a key after its role. It corresponds to 130 bits.
const keyChars = 26

// NeedsKeys reports whether a program that serves the web UI must require a credential from
// everyone. It must if other machines or other sites may reach it, because a proxy can then look
// like a local client. It also must if its user has given it a credential.
func NeedsKeys(g *Guard, hasCredential bool) bool {
	return hasCredential || AdmitsOthers(g)
}

// AdmitsOthers reports whether a program listens elsewhere than on loopback, or allows further host
// names or origins.
func AdmitsOthers(g *Guard) bool {
	return !g.Loopback() || len(g.Hosts) > 0 || len(g.Origins) > 0
}

// OwnerKey returns the key that has FullRights, or "" if g accepts no keys.
func OwnerKey(g *Guard) string { return g.currentKey(ownerRole) }

// ViewerKey returns the key that has ReadRights, or "" if g accepts no keys.
func ViewerKey(g *Guard) string { return g.currentKey(viewerRole) }

func (g *Guard) currentKey(role string) string {
	tokens := g.tokens()
	if !g.Keys || len(tokens) == 0 {
		return ""
	}
	return deriveKey(tokens[0], role)
}

// isKey reports whether text is the key of a role for any token that is valid now.
func (g *Guard) isKey(text, role string) bool {
	if !g.Keys || !strings.HasPrefix(text, role) {
		return false
	}
	return slices.ContainsFunc(g.tokens(), func(token string) bool {
		return equalSecret(text, deriveKey(token, role))
	})
}

func deriveKey(token, role string) string {
	mac := hmac.New(sha256.New, []byte(token))
	mac.Write([]byte("raftarium key " + role))
	return role + base32.StdEncoding.EncodeToString(mac.Sum(nil))[:keyChars]
}
