package loadgen

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/raftarium/raftarium/server/client"
)

func TestStatsSummarizeTheLatencies(t *testing.T) {
	h := newHistogram()
	for _, micros := range []int64{100, 127, 128, 1000} {
		if err := h.RecordValue(micros); err != nil {
			t.Fatal(err)
		}
	}
	s := summarize(h, 2*time.Second)
	want := []Bucket{{128, 2}, {256, 1}, {512, 0}, {1024, 1}}
	if s.PerSecond != 2 || s.Mean != 338 || s.P50 != 127 || s.P99 != 1000 || s.Max != 1000 ||
		!slices.Equal(s.Histogram, want) {
		t.Errorf("got %+v", s)
	}
	if empty := summarize(newHistogram(), time.Second); empty.Histogram == nil ||
		len(empty.Histogram) > 0 || empty.Max != 0 {
		t.Errorf("without requests: %+v", empty)
	}
}

func TestFailedRequestsAreCountedButNotTimed(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"error":"no","outcome":"not-applied"}`, http.StatusBadRequest)
	}))
	defer s.Close()
	c, err := client.New([]string{s.Listener.Addr().String()},
		client.Options{Give: 100 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	r, err := Config{Clients: 3, ValueBytes: 1, Duration: 1}.Run(t.Context(), c, io.Discard)
	if err != nil || r.Errors < 3 || r.Err == nil || r.Writes.Count != 0 {
		t.Errorf("got %+v, %v", r, err)
	}
}
