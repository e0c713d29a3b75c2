package authz

import (
	"crypto/x509"
	"io"
	"net/http"
	"slices"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
)

// fromMember reports whether a request proves the secret, or carries it, as those of older versions
// and of scripts do.
func (g *Guard) fromMember(r *http.Request) bool {
	if g.proofs.Accepted(r) {
		return true
	}
	token := bearer(r)
	return slices.ContainsFunc(g.secrets(), func(secret string) bool { return same(token, secret) })
}

// certified reports whether a request came with a verified certificate.
func (g *Guard) certified(r *http.Request) bool {
	return r.TLS != nil &&
		(len(r.TLS.VerifiedChains) > 0 || g.Verified && len(r.TLS.PeerCertificates) > 0)
}

// allowsClientAuth reports whether a request came with a certificate that clients may use.
func allowsClientAuth(r *http.Request) bool {
	if r.TLS == nil || len(r.TLS.PeerCertificates) == 0 {
		return false
	}
	uses := r.TLS.PeerCertificates[0].ExtKeyUsage
	return len(uses) == 0 || slices.Contains(uses, x509.ExtKeyUsageClientAuth) ||
		slices.Contains(uses, x509.ExtKeyUsageAny)
}

// proven returns the request for handlers if its proof is right. Otherwise it has answered with a
// challenge, and returns nil.
func (g *Guard) proven(w http.ResponseWriter, r *http.Request) *http.Request {
	known := g.checkProof(r)
	if known == nil && g.Credentials != nil {
		_ = g.Credentials.Secret.Reload() // the sender may have a new one; errors are logged
		known = g.checkProof(r)
	}
	if known != nil {
		return known
	}
	if r.Body != nil {
		// The sender gets the answer only when it has sent everything.
		_, _ = io.Copy(io.Discard, http.MaxBytesReader(w, r.Body, 2*machine.MaxBatchBytes))
	}
	w.Header().Set("WWW-Authenticate", g.proofs.Challenge())
	respond.WriteProblem(w, &respond.Problem{Status: http.StatusUnauthorized,
		Text: "this request " +
			"needs a proof of the secret for the challenge in WWW-Authenticate"})
	return nil
}

// checkProof returns the request for handlers if it proves one of the valid secrets.
func (g *Guard) checkProof(r *http.Request) *http.Request {
	for _, secret := range g.secrets() {
		if known := g.proofs.Check(secret, r); known != nil {
			return known
		}
	}
	return nil
}
