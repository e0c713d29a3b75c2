package survey

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/raftarium/raftarium/server/wire"
)

// Only S2 runs the group orders. It never responds to a direct status request, so the request that
// S1 forwards always returns first.
func TestInventoryHasTheGroupsOfAMemberWhoseStatusWasForwarded(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(wire.HeaderCluster, "c")
		forwarded := r.FormValue("member") == "2"
		switch path := r.URL.Path; {
		case path == "/1/v1/status":
			m := statusOf(1, 1, 2, 20, 1, 2)
			if forwarded {
				m = statusOf(2, 1, 2, 20, 1, 2)
			}
			m.Members = []wire.MemberStatus{{ID: 1, Address: r.Host + "/1"}, {ID: 2, Address: r.Host + "/2"}}
			_ = json.NewEncoder(w).Encode(m)
		case path == "/1/metrics" && forwarded:
			fmt.Fprintln(w, `raftarium_term{group="orders"} 7`)
		case path == "/2/v1/status":
			<-r.Context().Done()
		case path == "/2/v1/groups":
			fmt.Fprint(w, `{"groups":[{"name":"orders","machine":"ledger","term":7}]}`)
		default:
			fmt.Fprint(w, "{}")
		}
	}))
	defer s.Close()
	all, err := TakeInventory(t.Context(), connectTo(s.Listener.Addr().String()+"/1"))
	if err != nil {
		t.Fatal(err)
	}
	if len(all.Groups) != 2 || all.Groups[1].Machine != "ledger" || all.Groups[1].Term != 7 {
		t.Errorf("got %+v, want the first group, and orders as a ledger in term 7", all.Groups)
	}
}
