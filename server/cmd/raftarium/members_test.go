package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/server/internal/cluster/membership"
)

func TestARefusedMembershipChangeNamesTheServerInTheWay(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	foreign := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"id":4,"cluster":"11111111-1111-4111-8111-111111111111"}`)
	}))
	defer foreign.Close()
	s := serveThree(t)
	s.put(2, "x", "1")
	refused := func(want string, args ...string) {
		t.Helper()
		_, _, err := s.operate("", append([]string{"members"}, args...)...)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Fatalf("%q: %v, want %q", args, err, want)
		}
	}
	alias := strings.Replace(s.addrs[1], "127.0.0.1", "localhost", 1)
	refused("address of S2", "add", "4="+s.addrs[1], "--learner")
	refused("address of S2", "add", "4="+alias, "--learner")
	refused("address of S2", "replace", "3", "4="+s.addrs[1])
	refused("another cluster", "add", "4="+foreign.Listener.Addr().String(), "--learner")
	if members := s.must("members", "list"); strings.Contains(members, "S4") {
		t.Fatalf("the learner was added:\n%s", members)
	}
	s.kill(3)
	s.put(1, "x", "2")
	// A leader of a later term has never had a response from S3.
	killedIn := s.status(1).Term
	until(t, "there is a new term", func() bool {
		_, _, _ = s.operate("", "transfer", "1") // one of the two leads already
		_, _, _ = s.operate("", "transfer", "2")
		return s.status(1).Term > killedIn
	})
	s.put(1, "x", "3")
	refused("S3 at "+s.addrs[2]+" is unavailable", "remove", "2")
	s.must("members", "add", "4="+s.addrs[2], "--learner")
}

// Promoting the learner would leave the old server of a replacement a voter.
func TestAnUnfinishedChangeAdvisesToRepeatTheCommand(t *testing.T) {
	var m membersOptions
	m.flags(new(cobra.Command))
	err := m.run(command(), nil, func(context.Context, []string) error {
		return &membership.CatchUpError{ID: 5, Err: context.DeadlineExceeded}
	})
	const want = "S5 is running, and repeat this command, or cancel the change with 'raftarium members remove 5'"
	if err == nil || !strings.HasSuffix(err.Error(), want) {
		t.Errorf("the error is %v", err)
	}
}
