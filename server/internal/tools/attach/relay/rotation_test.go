package relay

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv/apitest"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/hub"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
	"github.com/raftarium/raftarium/server/internal/tools/attach"
)

func TestTheStreamOutlastsARotationOfTheToken(t *testing.T) {
	t.Parallel()
	const rotated = "the-next-token-of-the-cluster"
	file := filepath.Join(t.TempDir(), "token")
	must(t, os.WriteFile(file, []byte(token), 0o600))
	s := startServers(t, 1, func(s *server.Server) (err error) {
		s.Guard().Bind = ":0" // require the token, as on a public address
		s.Guard().Credentials.Token, err = credential.Open("token", file, "", time.Millisecond, quiet)
		must(t, err)
		return hub.Mount(s)
	})[0]
	url, api := fmt.Sprint("http://", s.Addr()), apitest.New(t)
	r, err := Start(t.Context(), Config{Token: token, TokenFile: file,
		Target: attach.Config{URLs: []string{url}, Log: quiet, Tell: func(string) {}},
		Access: attach.Access{Listen: "127.0.0.1:0"}})
	must(t, err)
	defer r.Close()
	b := watch(t, r)
	api.Must("PUT", url+"/v1/kv/x", "first-value", "Authorization", "Bearer "+token)
	b.await("first-value")

	must(t, os.WriteFile(file, []byte(rotated), 0o600))
	for end := time.Now().Add(40 * time.Second); ; time.Sleep(10 * time.Millisecond) {
		old := api.Once("GET", url+"/v1/status", "", "Authorization", "Bearer "+token)
		if old.Status == http.StatusUnauthorized {
			break
		}
		if time.Now().After(end) {
			t.Fatal("the first token was not revoked")
		}
	}
	api.Must("PUT", url+"/v1/kv/x", "second-value", "Authorization", "Bearer "+rotated)
	b.await("second-value")
}
