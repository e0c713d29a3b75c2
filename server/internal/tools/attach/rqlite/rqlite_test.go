package rqlite

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe/probetest"
)

// TestAClusterIsRead parses responses that were written from the documentation of rqlite 8.
func TestAClusterIsRead(t *testing.T) {
	c := probetest.Serve(t, 3, probetest.Read(t, "testdata/rqlite.json"))
	if !Recognise(t.Context(), c.URLs[2], nil) {
		t.Error("rqlite is not recognised")
	}
	client := New(nil, "ann", "secret")
	defer client.Close()
	all, err := client.Cluster(t.Context(), c.URLs[1])
	want := fmt.Sprintf("{node3  localhost:40032 %s no false yes 0 0   v8.36.0}", c.URLs[2])
	if err != nil || len(all) != 3 || fmt.Sprint(all[2]) != want || !all[0].Leader {
		t.Errorf("the members are %v, %v; want %s", all, err, want)
	}
	if !strings.HasPrefix(c.Header().Get("Authorization"), "Basic ") {
		t.Error("it got no login")
	}
	s, err := client.Server(t.Context(), c.URLs[0])
	if want := "{node1   Leader 2 9 9 9 2 0 v8.36.0 yes localhost:40012}"; err != nil ||
		fmt.Sprint(s) != want {
		t.Errorf("the leader says %v, %v; want %s", s, err, want)
	}
}

// TestSuffrageIsReadOrUnknown edits recorded responses of rqlite 10.2.7. If /nodes has no voter
// flag, the suffrage in /status is used.
func TestSuffrageIsReadOrUnknown(t *testing.T) {
	for _, test := range []struct {
		edits []string
		want  string
	}{
		{nil, "yes yes yes no "},
		{[]string{`"voter":`, `"votes":`}, "yes yes yes no "},
		{[]string{`"voter":`, `"votes":`, `:"voter"`, `:"Voter"`, `"nonvoter"`, `"NONVOTER"`},
			"yes yes yes no "},
		{[]string{`"voter":`, `"votes":`, `"nonvoter"`, `"witness"`}, "yes yes yes unknown "},
		{[]string{`"voter":`, `"votes":`, `"suffrage"`, `"role"`}, strings.Repeat("unknown ", 4)},
	} {
		c := probetest.Serve(t, 1, probetest.Read(t, "testdata/rqlite10.json").Edit(test.edits...))
		client := New(nil, "", "")
		all, err := client.Cluster(t.Context(), c.URLs[0])
		client.Close()
		got := ""
		for _, m := range all {
			got += m.Voter.String() + " "
		}
		if err != nil || got != test.want || !all[0].Leader {
			t.Errorf("with %q the members are %+v, %v; want %s", test.edits, all, err, test.want)
		}
	}
}

func TestALongWriteOnlyDelaysTheStatus(t *testing.T) {
	c := probetest.Serve(t, 1, probetest.Read(t, "testdata/rqlite10.json"))
	c.HangAt("/status")
	if !Recognise(t.Context(), c.URLs[0], nil) {
		t.Error("rqlite is not recognised")
	}
	client := New(nil, "ann", "secret")
	defer client.Close()
	if all, err := client.Cluster(t.Context(), c.URLs[0]); err != nil || len(all) != 4 {
		t.Errorf("the members are %v, %v", all, err)
	}
	status := func() error {
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
		defer cancel()
		_, err := client.Server(ctx, c.URLs[0])
		return err
	}
	if err := status(); !errors.Is(err, probe.ErrBusy) {
		t.Errorf("during a write the error is %v", err)
	}
	c.Hang(1)
	if err := status(); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("for a frozen node the error is %v", err)
	}
}

// TestANodeThatWantsALoginIsRecognised checks that rqlite is recognised from its response to an
// unauthenticated request.
func TestANodeThatWantsALoginIsRecognised(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set(versionHeader, "v8.36.0")
		w.WriteHeader(http.StatusUnauthorized)
	}))
	defer s.Close()
	if !Recognise(t.Context(), s.URL, nil) {
		t.Error("rqlite is not recognised")
	}
	client := New(nil, "", "")
	defer client.Close()
	_, err := client.Cluster(t.Context(), s.URL)
	if err == nil || !strings.Contains(err.Error(), "wants a login: name a user of rqlite with "+
		"--user") {
		t.Errorf("it says %v", err)
	}
}
