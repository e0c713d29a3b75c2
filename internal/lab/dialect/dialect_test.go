package dialect

import (
	"slices"
	"strings"
	"testing"
)

func message(t *testing.T, body string) *Raw {
	t.Helper()
	raw := Parse([]byte(`{"src":"n0","dest":"n1","body":` + body + `}`))
	if raw == nil {
		t.Fatalf("not a message: %s", body)
	}
	return raw
}

func TestRequestsAreRecognisedByTheStemsOfTheirNames(t *testing.T) {
	for body, want := range map[string]Shape{
		`{"type":"voteRequest","cId":"n0","cTerm":1,"cLogLength":0,"cLastTerm":0}`: {Is: Vote,
			Term: "cTerm", LastIndex: "cLogLength", LastTerm: "cLastTerm"},
		`{"type":"RequestVote","CandidateTerm":1,"CandidateIndex":0,"CandidateLastLogIndex":0,
			"CandidateLastLogTerm":0,"IsPreVote":false}`: {Is: Vote, Term: "CandidateTerm",
			LastIndex: "CandidateLastLogIndex", LastTerm: "CandidateLastLogTerm", Pre: "IsPreVote"},
		`{"type":"logRequest","lTerm":1,"lPrefixLength":0,"lPrefixTerm":0,"lCommitLength":0,
			"lSuffix":[{"term":1}]}`: {Is: Append, Term: "lTerm", PrevIndex: "lPrefixLength",
			PrevTerm: "lPrefixTerm", Commit: "lCommitLength", Entries: "lSuffix", EntryTerm: "term"},
		`{"type":"AppendEntry","Term":1,"IndexBeforeNewEntries":0,"PrevLogTrem":0,"CommittedIndex":0,
			"Logs":[{"CommandTerm":1,"SnapshotTerm":0}]}`: {Is: Append, Term: "Term",
			PrevIndex: "IndexBeforeNewEntries", PrevTerm: "PrevLogTrem", Commit: "CommittedIndex",
			Entries: "Logs", EntryTerm: "CommandTerm"},
		`{"type":"InstallSnapshot","Term":2,"Snapshot":{"Index":4,"Term":1}}`: {Is: Snapshot,
			Term: "Term", LastIndex: "Snapshot.Index", LastTerm: "Snapshot.Term"},
		`{"type":"write","key":1,"value":2,"term":1}`:        {Is: Other},
		`{"type":"request_entries","term":1,"from_index":3}`: {Is: Other},
		`{"type":"FetchSnapshot","Term":1}`:                  {Is: Other},
		`{"type":"append_log","key":1}`:                      {Is: Other},
	} {
		raw := message(t, body)
		if got := recognizeRequest(raw.Type(), []*Raw{raw}); *got != want {
			t.Errorf("%s:\n got %+v\nwant %+v", body, *got, want)
		}
	}
}

// trial returns the samples of a program that has a dummy entry at index 1, and whose replies use a
// status code instead of a boolean.
func trial(t *testing.T, appendType string) (samples []*Sample) {
	exchange := func(phase Phase, from, to, request, reply string) {
		req := &Sample{Raw: message(t, request), Phase: phase}
		req.Src, req.Dest = from, to
		if samples = append(samples, req); reply != "" {
			res := &Sample{Raw: message(t, reply), Phase: phase, Request: req, RequestType: req.Type()}
			res.Src, res.Dest = to, from
			samples = append(samples, res)
		}
	}
	appendOf := func(rest string) string { return `{"type":"` + appendType + `",` + rest + `}` }
	exchange(Healthy, "n0", "n1", `{"type":"vote","term":1,"last_index":1,"last_term":0}`,
		`{"type":"ok","in_reply_to":1,"term":1,"granted":true}`)
	exchange(Healthy, "n0", "n1",
		appendOf(`"term":1,"prev_index":1,"prev_term":0,"commit":0,"log":[{"term":1,"op":101}]`),
		`{"type":"ok","in_reply_to":2,"term":1,"err":1}`)
	exchange(Healthy, "n0", "n1",
		appendOf(`"term":1,"prev_index":2,"prev_term":1,"commit":2,"log":[]`), "")
	exchange(Campaign, "n2", "n1", `{"type":"vote","term":2,"last_index":2,"last_term":1}`, "")
	exchange(Disturbed, "n1", "n2",
		appendOf(`"term":3,"prev_index":4,"prev_term":1,"commit":2,"log":[]`),
		`{"type":"ok","in_reply_to":3,"term":3,"err":2}`)
	return samples
}

func TestTheTrialRunShowsOffsetsAndStatusCodes(t *testing.T) {
	samples := trial(t, "append")
	d := Calibrate(samples, []int64{101}, nil)
	r := d.NewReader()
	sent, heartbeat := r.Request(samples[2].Raw), r.Request(samples[4].Raw)
	if len(d.Unsure) > 0 || sent.Prev != (Mark{}) ||
		!slices.Equal(sent.Entries, []Entry{{Mark{1, 1}, 101}}) || heartbeat.Commit != 1 {
		t.Errorf("unsure %q; the append is %+v, and the heartbeat %+v", d.Unsure, sent, heartbeat)
	}
	if claim := r.Request(samples[5].Raw); !claim.HasLast || claim.Last != (Mark{1, 1}) {
		t.Errorf("the vote request is %+v", claim)
	}
	if r.Reply(samples[3].Raw, "append").Answer != Yes ||
		r.Reply(samples[7].Raw, "append").Answer != No {
		t.Errorf("the replies are read by %+v", d.Mapping["append"].Reply)
	}
}

func TestAWrongTermInAVoteRequestIsNoEmptyLog(t *testing.T) {
	r := Calibrate(trial(t, "append"), []int64{101}, nil).NewReader()
	got := r.Request(message(t, `{"type":"vote","term":5,"last_index":11,"last_term":0}`))
	if got.Last != (Mark{10, 0}) {
		t.Errorf("the last entry is %+v", got.Last)
	}
}

// If replies without in_reply_to were treated as requests, their senders would be mistaken for
// leaders or candidates.
func TestRepliesWithoutInReplyToAreNoRequests(t *testing.T) {
	r := Calibrate(trial(t, "append"), []int64{101}, nil).NewReader()
	for name, request := range map[string]string{"append_nack": "append", "AppendFailed": "append",
		"ReplyAppendEntries": "append", "vote_granted": "vote", "VoteRes": "vote", "append": ""} {
		if got := r.RequestType(message(t, `{"type":"`+name+`","term":1}`)); got != request {
			t.Errorf("%s replies to %q, want %q", name, got, request)
		}
	}
}

func TestAMappingNamesWhatWasNotRecognised(t *testing.T) {
	samples := trial(t, "push")
	d := Calibrate(samples, []int64{101}, nil)
	if d.Logs || len(d.Unsure) == 0 || !d.NewReader().Request(samples[2].Raw).Opaque {
		t.Fatalf("an unknown type was read: %+v", d)
	}
	draft := string(d.Draft())
	if _, err := ParseMapping([]byte(draft)); err != nil || !strings.Contains(draft, `"push"`) {
		t.Fatalf("%v in the draft %s", err, draft)
	}
	given, err := ParseMapping([]byte(`{"push": {"is": "append", "term": "term",
		"prevIndex": "prev_index", "prevTerm": "prev_term", "entries": "log", "entryTerm": "term",
		"commit": "commit", "reply": {"term": "term", "ok": "err", "yes": 1}}}`))
	if err != nil {
		t.Fatal(err)
	}
	if d = Calibrate(samples, []int64{101}, given); !d.Logs || !d.LastEntry || len(d.Unsure) > 0 {
		t.Errorf("with the mapping: %+v", d)
	}
}

func TestMistakesInAMappingAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		`[]`:                                 "not a JSON object",
		`{"a": {"is": "vote", "trm": "t"}}`:  `"trm" within "/a"`,
		`{"a": {"is": "vote", "term": 1}}`:   `"/a/term"`,
		`{"a": {"is": "vote",}}`:             `within "/a" after offset 19`,
		`{"a": {"is": "other"}} {}`:          "after top-level value",
		`{"a": {"IS": "vote"}}`:              `"term" is missing`,
		`{"a": {"is": "ballot"}}`:            `"is" must be`,
		`{"a": null}`:                        `"is" must be`,
		`{"a": {"is": "vote"}}`:              `"term" is missing`,
		`{"a": {"is": "vote", "term": "?"}}`: `"term" is still "?"`,
	} {
		if _, err := ParseMapping([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}
