package multiplex

import (
	"bytes"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestFramesReturnWhatWasPutIntoThem(t *testing.T) {
	requests := []Request{{ID: 1, Kind: Command, Body: []byte("a"), Text: "a"},
		{ID: 300, Kind: Append, Body: bytes.Repeat([]byte("b"), 200), Text: strings.Repeat("b", 200)},
		{ID: 1 << 60, Kind: Query, Body: []byte{}}}
	var frame []byte
	for i := range requests {
		frame = AppendRequest(frame, &requests[i])
	}
	got, err := ReadRequests(frame)
	if err != nil || !cmp.Equal(got, requests) {
		t.Errorf("%v, %s", err, cmp.Diff(requests, got))
	}
	answers := []Response{{ID: 1, Status: 200, Index: 7, Term: 2, Pos: 1 << 40, Body: []byte("x")},
		{ID: 300, Status: 503, Body: []byte{}}}
	frame = nil
	for i := range answers {
		frame = AppendResponse(frame, &answers[i])
	}
	var back []Response
	err = ReadResponses(frame, func(a *Response) { back = append(back, *a) })
	if err != nil || !cmp.Equal(back, answers) {
		t.Errorf("%v, %s", err, cmp.Diff(answers, back))
	}
}

// FuzzFrame decodes arbitrary frames, and checks that re-encoding them never makes them longer.
func FuzzFrame(f *testing.F) {
	f.Add(AppendRequest(nil, &Request{ID: 5, Kind: Command, Body: []byte("body")}))
	f.Add(AppendResponse(nil, &Response{ID: 5, Status: 200, Body: []byte("body")}))
	f.Add([]byte{0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1})
	f.Fuzz(func(t *testing.T, b []byte) {
		requests, err := ReadRequests(b)
		if err == nil {
			var again []byte
			for i := range requests {
				again = AppendRequest(again, &requests[i])
			}
			if len(again) > len(b) {
				t.Errorf("%d bytes became %d", len(b), len(again))
			}
		}
		var again []byte
		if ReadResponses(b, func(a *Response) { again = AppendResponse(again, a) }) == nil &&
			len(again) > len(b) {
			t.Errorf("%d bytes of answers became %d", len(b), len(again))
		}
	})
}
