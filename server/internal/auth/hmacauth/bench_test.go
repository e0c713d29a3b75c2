package hmacauth

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

// BenchmarkProof measures the cost of signing a request and verifying its signature.
func BenchmarkProof(b *testing.B) {
	const secret = "known to all members"
	c, s := &Checker{}, &Signer{Secret: secret}
	r := httptest.NewRequest(http.MethodPost, "http://10.0.0.2:7001/v1/propose", nil)
	s.updateChallenge(r.URL.Host, "", ChallengeIn(http.Header{"Www-Authenticate": {c.Challenge()}}))
	r.RequestURI = r.URL.RequestURI()
	b.Run("sign", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			claim := s.sign(r, secret)
			withAuthorization(r, claim.header())
		}
	})
	b.Run("sign and check", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			claim := s.sign(r, secret)
			if c.Check(secret, withAuthorization(r, claim.header())) == nil {
				b.Fatal("a proof was refused")
			}
		}
	})
}
