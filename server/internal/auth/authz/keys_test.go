package authz_test

import (
	"log/slog"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
)

func TestKeysAreRevokedWithTheirToken(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "token")
	setToken := func(token string) {
		if err := os.WriteFile(file, []byte(token), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	setToken("the-first-token-of-this-test")
	set, err := credential.OpenSet(credential.Config{TokenFile: file, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	g := &authz.Guard{Bind: "0.0.0.0:1", Credentials: set, Keys: true}
	owner, viewer := authz.OwnerKey(g), authz.ViewerKey(g)
	check := func(when string, want map[string]authz.Rights) {
		t.Helper()
		for key, rights := range want {
			if got := authz.RightsOf(g, httptest.NewRequest("GET", "/", nil), key); got != rights {
				t.Errorf("%s, %s has the rights %d, not %d", when, key, got, rights)
			}
		}
	}

	promoted := "owner" + viewer[len("watch"):]
	check("at first", map[string]authz.Rights{owner: authz.FullRights, viewer: authz.ReadRights, promoted: authz.NoRights})

	setToken("the-second-token-of-this-test")
	set.Poll(time.Now())
	check("in the grace period", map[string]authz.Rights{owner: authz.FullRights, viewer: authz.ReadRights})

	isRevoked := authz.MatchTokens(set.Poll(time.Now().Add(credential.DefaultGrace)))
	check("after it", map[string]authz.Rights{owner: authz.NoRights, viewer: authz.NoRights,
		authz.OwnerKey(g): authz.FullRights, authz.ViewerKey(g): authz.ReadRights})
	if !isRevoked("Bearer "+owner) || !isRevoked("Bearer "+viewer) || isRevoked("Bearer "+authz.OwnerKey(g)) {
		t.Error("the connections of exactly the old keys must be closed")
	}

	current := authz.OwnerKey(g)
	g.Keys = false
	check("for a program that has printed no keys", map[string]authz.Rights{current: authz.NoRights})
}
