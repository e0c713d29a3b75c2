package client

import (
	"net/http"
	"testing"

	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/wire"
)

func TestAnErrorStatesItsOutcomeOnce(t *testing.T) {
	timeout := func(text string) error {
		return outcomeOf(&endpoint.StatusError{Status: http.StatusGatewayTimeout,
			ErrorBody: wire.ErrorBody{Error: text}}, &request{}, "")
	}
	for _, test := range []struct {
		err  error
		want string
	}{
		{timeout("the outcome is unknown: late"), "client: the outcome is unknown: late"},
		{timeout("add: the outcome is unknown: late"), "client: the outcome is unknown: add: late"},
		{new(watcher).notConnected(timeout("late")),
			"client: refused: no server accepted the watch: late"},
		{(&ConditionError{Key: "k"}).Unwrap(),
			`client: refused: nothing was written: the condition on the key "k" does not hold`},
	} {
		if got := test.err.Error(); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}
