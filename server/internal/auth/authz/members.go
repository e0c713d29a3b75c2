package authz

import (
	"crypto/x509"
	"io"
	"net/http"
	"slices"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/auth/connlimit"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// fromMember reports whether a request is authenticated with the cluster secret, either by an HMAC
// signature or as a bearer token. Scripts use the bearer token.
func (g *Guard) fromMember(r *http.Request) bool {
	if g.checker.Accepted(r) {
		return true
	}
	token := bearer(r)
	return slices.ContainsFunc(g.secrets(), func(s string) bool { return equalSecret(token, s) })
}

// hasVerifiedCert reports whether the client presented a verified TLS certificate.
func (g *Guard) hasVerifiedCert(r *http.Request) bool {
	if r.TLS == nil {
		return false
	}
	return len(r.TLS.VerifiedChains) > 0 || (g.Verified && len(r.TLS.PeerCertificates) > 0)
}

// allowsClientAuth reports whether the client presented a certificate whose extended key usage
// permits client authentication.
func allowsClientAuth(r *http.Request) bool {
	if r.TLS == nil || len(r.TLS.PeerCertificates) == 0 {
		return false
	}
	uses := r.TLS.PeerCertificates[0].ExtKeyUsage
	return len(uses) == 0 || slices.Contains(uses, x509.ExtKeyUsageClientAuth) ||
		slices.Contains(uses, x509.ExtKeyUsageAny)
}

// authenticate verifies the HMAC signature of r, and returns a copy of r that is marked as
// authenticated. If verification fails, it responds with status 401 and a challenge, and returns
// nil.
func (g *Guard) authenticate(w http.ResponseWriter, r *http.Request) *http.Request {
	verified := g.checkSignature(r)
	if verified == nil && g.Credentials != nil {
		_ = g.Credentials.Secret.Reload() // the secret may have been rotated; Reload logs errors
		verified = g.checkSignature(r)
	}
	if verified != nil {
		return verified
	}
	if r.Body != nil {
		// Drain the body, because the sender reads the response only after it has finished writing.
		_, _ = io.Copy(io.Discard, http.MaxBytesReader(w, r.Body, 2*machine.MaxBatchBytes))
	}
	w.Header().Set("WWW-Authenticate", g.checker.Challenge())
	respond.WriteProblem(w, &respond.Problem{Status: http.StatusUnauthorized,
		Text: "this request " +
			"needs a proof of the secret for the challenge in WWW-Authenticate"})
	return nil
}

// checkSignature returns r marked as authenticated if it is signed with any valid secret, and
// otherwise nil.
func (g *Guard) checkSignature(r *http.Request) *http.Request {
	for _, secret := range g.secrets() {
		if verified := g.checker.Check(secret, r); verified != nil {
			return verified
		}
	}
	return nil
}

// track registers a signed request with CloseRevoked, until done is called.
func (g *Guard) track(r *http.Request) (done func()) {
	return g.checker.Track(r, func() {
		if conn := connlimit.Of(r); conn != nil {
			_ = conn.Close() // the handler will see a read or write error
		}
	})
}

// CloseRevoked closes the connections of the requests in progress that were signed with a secret
// that is no longer valid. It does not wait. See MatchTokens for a secret that was sent as a token.
func CloseRevoked(g *Guard) { g.checker.CloseRevoked(g.secrets) }

// Reauthenticate returns the handler for hmacauth.ReauthenticatePath.
func Reauthenticate(g *Guard) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !g.checker.Reauthenticate(r) {
			respond.WriteProblem(w, respond.BadRequest("this request must be signed with the "+
				"secret; a bearer token cannot reauthenticate a connection"))
			return
		}
		w.WriteHeader(http.StatusNoContent)
	}
}
