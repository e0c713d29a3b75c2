package endpoint

import (
	"testing"
	"time"
)

func TestAChangeIsNotAbandonedBecauseTheSupervisorIsSlow(t *testing.T) {
	slow := &server{silent: time.Now().Add(-time.Second)}
	p := &Pool{}
	p.seeds, p.leader, p.supervised = []string{"front"}, "leader", true
	p.servers = map[string]*server{"front": slow, "member": slow}
	if p.superseded("front", false, time.Now()) {
		t.Error("the request to the supervisor was abandoned")
	}
	if !p.superseded("member", false, time.Now()) || !p.superseded("front", true, time.Now()) {
		t.Error("a request to a deposed member, or one that the leader can answer, keeps waiting")
	}
}
