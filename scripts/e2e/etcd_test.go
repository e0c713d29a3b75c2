package e2e

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// etcdMember starts a mock of an etcd 3.7 member with ID 7, and returns its address. status is the
// JSON of its Raft status, and others is the JSON of the other entries in its member list.
func etcdMember(t *testing.T, status, others string) string {
	var member *httptest.Server
	member = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := map[string]string{
			"/debug/vars": `{"raft.status":` + status + `}`,
			"/v3/maintenance/status": `{"header":{"cluster_id":"9","member_id":"7"},` +
				`"version":"3.7.4",` +
				`"dbSize":"20480","leader":"7","raftIndex":"9000","raftTerm":"12"}`,
			"/v3/cluster/member/list": `{"header":{"cluster_id":"9"},"members":[{"ID":"7",` +
				`"name":"infra0","clientURLs":["` + member.URL + `"]}` + others + `]}`,
		}[r.URL.Path]
		if answer == "" {
			w.WriteHeader(http.StatusNotFound)
			answer = `{"code":5, "message":"Not Found"}`
		}
		_, _ = io.WriteString(w, answer)
	}))
	t.Cleanup(member.Close)
	return strings.TrimPrefix(member.URL, "http://")
}

// TestTheAddressOfAnEtcdIsEnough enters the client URL of a mock etcd into the page of a Raftarium
// cluster, and expects the page to show the etcd cluster.
func TestTheAddressOfAnEtcdIsEnough(t *testing.T) {
	member := etcdMember(t, `{"id":"7","term":12,"vote":"7","commit":9000,"lead":"7",`+
		`"raftState":"StateLeader","applied":9000,"progress":{"7":{"match":9000,"next":9001,`+
		`"state":"StateReplicate"}},"leadtransferee":"0"}`, "")
	a := served(t)
	b := open(t, a.url+"/?attach="+member, 1280, 800)
	b.until("its leader", func(s state) bool {
		return len(s.Nodes) == 1 && s.Nodes[0].Role == "leader" && s.Nodes[0].Term == 12
	})
	b.eventually("the header says how it is seen", func() bool {
		return eval[string](b, `document.querySelector("source-note .real").textContent`) ==
			"etcd 3.7.4, sampled 4 times a second"
	})
	b.press("d")
	b.waitFor("the sequence diagram says why it has no arrows",
		`document.querySelector("sequence-view .notices")?.textContent.includes("polled")`)
}

// TestAnEtcdBehindOnePortRaisesNoAlarm attaches to an etcd follower whose two peers are unreachable
// from the observer. It uses German, to check that composed sentences are translated too.
func TestAnEtcdBehindOnePortRaisesNoAlarm(t *testing.T) {
	others := ""
	for _, id := range []string{"8", "9"} {
		closed := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
			panic(http.ErrAbortHandler)
		}))
		t.Cleanup(closed.Close)
		others += `,{"ID":"` + id + `","name":"m` + id + `","clientURLs":["` + closed.URL + `"]}`
	}
	member := etcdMember(t, `{"id":"7","term":12,"vote":"8","commit":9000,"lead":"8",`+
		`"raftState":"StateFollower","applied":9000,"progress":{},"leadtransferee":"0"}`, others)
	b := open(t, served(t).url+"/?lang=de&attach="+member, 1280, 800)
	b.waitFor("the headline names the leader and the flag", `[
		"S2 führt Term 12", "Von hier aus nicht sichtbar: S2 und S3", "den Befehl um --member m8=URL",
	].every(text => document.querySelector("why-line").textContent.includes(text))`)
	b.is("the header shows no outage", `!document.querySelector(".verdict[data-down]")`)
	eval[any](b, `document.querySelector('[data-name="Nodes"]').click()`)
	b.waitFor("the table of servers names the flag",
		`document.querySelector(".not-visible")?.textContent.includes("--member m9=URL")`)
}
