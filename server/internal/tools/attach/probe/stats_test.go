package probe

import (
	"encoding/json"
	"testing"
)

// TestALeaderInAChangeIsNotBelieved parses statistics that were collected while the server was
// being deposed by the leader of term 3. Taken literally, they would show two leaders in that term.
func TestALeaderInAChangeIsNotBelieved(t *testing.T) {
	for _, test := range []struct {
		text  string
		state State
		term  uint64
	}{
		{`{"state":"Leader","term":"2","last_log_index":"9","last_log_term":"2"}`, "Leader", 2},
		{`{"state":"Leader","term":"3","last_log_index":"9","last_log_term":"2"}`, Changing, 0},
		{`{"state":"Follower","term":3,"last_log_index":9,"last_log_term":2}`, "Follower", 3},
		{`{"state":"LEADER","term":3,"last_log_index":9}`, Leader, 3},
		{`{"state":"Observer","term":3,"last_log_index":9}`, "", 3},
		{`{"state":2,"term":null,"last_log_index":9}`, "", 0},
	} {
		var s Stats
		if err := json.Unmarshal([]byte(test.text), &s); err != nil {
			t.Fatal(err)
		}
		if got := s.Server(); got.State != test.state || got.Term != test.term ||
			got.LastIndex != 9 {
			t.Errorf("%s is read as %+v", test.text, got)
		}
	}
}
