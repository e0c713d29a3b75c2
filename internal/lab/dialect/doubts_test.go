package dialect

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
)

// rewritten returns the samples of trial, with replacements applied to the JSON of their bodies.
func rewritten(t *testing.T, appendType string, replacements ...string) []*Sample {
	samples, replacer := trial(t, appendType), strings.NewReplacer(replacements...)
	for _, s := range samples {
		text, _ := json.Marshal(s.Body)
		s.Body = message(t, replacer.Replace(string(text))).Body
		if s.Request != nil {
			s.RequestType = s.Request.Type()
		}
	}
	return samples
}

func TestASecondFieldOfAReplyCanOverruleSuccess(t *testing.T) {
	const accepted = `"success":true,"conflict":false,"short":false`
	for refusal, want := range map[string]Answer{
		`"success":true,"conflict":true,"short":false`:  No,
		`"success":false,"conflict":true,"short":false`: Unknown, // the trial did not show it
	} {
		d := Calibrate(rewritten(t, "append", `"err":1`, accepted, `"err":2`, refusal),
			[]int64{101}, nil)
		for fields, want := range map[string]Answer{accepted: Yes, `"success":false`: No,
			`"success":true,"conflict":true`: want, `"success":true,"short":true`: Unknown} {
			if got := d.NewReader().Reply(message(t, "{"+fields+"}"), "append").Answer; got != want {
				t.Errorf("after the refusal %s, %s means %v, want %v", refusal, fields, got, want)
			}
		}
		if said := strings.Contains(d.Describe()[0], "conflict is not true"); said != (want == No) {
			t.Errorf("after the refusal %s: %q", refusal, d.Describe())
		}
	}
}

func TestAbbreviatedTypesAreRecognisedByTheirFields(t *testing.T) {
	samples := rewritten(t, "AE", `"vote"`, `"RV"`, `"commit"`, `"leader":0,"commit"`)
	d := Calibrate(samples, []int64{101}, nil)
	if d.Mapping["AE"].Is != Append || d.Mapping["RV"].Is != Vote || !d.Logs || !d.LastEntry {
		t.Errorf("recognised %q, unsure %q", d.Describe(), d.Unsure)
	}
	second := &Sample{Raw: message(t, `{"type":"PV","term":1,"last_index":1,"last_term":0}`)}
	if d := Calibrate(append(samples, second), []int64{101}, nil); d.Votes {
		t.Errorf("one of two similar types was taken for the vote request: %q", d.Describe())
	}
	echo := message(t, `{"type":"AER","term":1,"prev_index":1,"prev_term":1,"leader_commit":1}`)
	if kind := d.NewReader().Request(echo).Kind; kind != Other {
		t.Errorf("a reply that repeats the request's numbers is %v", kind)
	}
}

func TestAPreVoteMayBeMarkedByAnyField(t *testing.T) {
	samples := rewritten(t, "append", `"last_index":1`, `"phase":1,"last_index":1`)
	if d := Calibrate(samples, []int64{101}, nil); d.Votes ||
		!strings.Contains(d.Unsure[0], "phase in vote") {
		t.Errorf("recognised %q, unsure %q", d.Describe(), d.Unsure)
	}
}

func TestAVaguelyNamedIndexMustBehaveLikeThePreviousIndex(t *testing.T) {
	// In the trial, the append with one entry follows index 1, and the heartbeat follows index 2.
	for _, c := range []struct{ first, heartbeat, want string }{
		{`"appendIndex":1`, `"appendIndex":2`, "appendIndex"},
		{`"appendIndex":2`, `"appendIndex":2`, ""}, // the last index
		{`"appendIndex":1`, `"appendIndex":3`, ""}, // a sequence number
		{`"appendIndex":2,"prevLog":1`, `"appendIndex":2,"prevLog":2`, "prevLog"},
	} {
		d := Calibrate(rewritten(t, "append", `"prev_index":1`, c.first, `"prev_index":4`, `"appendIndex":4`, `"prev_index":2`,
			c.heartbeat), []int64{101}, nil)
		if c.want == "" && !slices.ContainsFunc(d.Unsure, func(text string) bool {
			return strings.Contains(text, "were not found")
		}) || d.Mapping["append"].PrevIndex != c.want || d.Logs != (c.want != "") {
			t.Errorf("%+v: recognised %q, unsure %q", c, d.Describe(), d.Unsure)
		}
	}
}

func TestAWrongLastIndexIsNotReportedAsMissing(t *testing.T) {
	for field, want := range map[string]string{
		`"last_index":0`: "last_index in vote was 0 after the leader had sent entries up to index 2.",
		`"other":"x"`:    "The index and term of the candidate's last entry were not found in vote.",
	} {
		samples := rewritten(t, "append", `"last_index":2`, field, `"last_index":1`, field)
		d := Calibrate(samples, []int64{101}, nil)
		if d.LastEntry || len(d.Unsure) != 1 || !strings.HasPrefix(d.Unsure[0], want) {
			t.Errorf("%s: LastEntry is %v, and the notes are %q", field, d.LastEntry, d.Unsure)
		}
	}
}
