package hub

import (
	"context"
	"log/slog"
	"testing"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
)

func TestTheGuardRefusesCommandsWithTheReadOnlyToken(t *testing.T) {
	tokens, err := credential.OpenSet(credential.Config{Token: "full", ReadToken: "read",
		Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	f, _, _ := two(t, Config{Guard: &authz.Guard{Bind: "0.0.0.0:0", Credentials: tokens},
		May: func(Visitor) string { return "" },
		Act: func(context.Context, trace.Command) error { return nil }})
	for token, want := range map[string]trace.Kind{"full": trace.KindAccepted, "read": trace.KindRefused} {
		v := f.watchWith(token)
		if err := v.remote.Do(trace.Command{ID: 1, Kind: trace.CommandKill, Node: 1}); err != nil {
			t.Fatal(err)
		}
		v.await(want.String()+" for the token "+token, ofKind(want))
	}
}
