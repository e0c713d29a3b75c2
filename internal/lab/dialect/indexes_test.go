package dialect

import (
	"fmt"
	"testing"
)

func TestAnEntrysTermIsFoundWithoutItsName(t *testing.T) {
	// Each format gets a client's value and a term.
	for format, want := range map[string]string{
		`[{"body":{"key":1,"value":%d}},%d]`: "1",
		`[%[2]d,{"value":%[1]d},0]`:          "0",
		`{"v":%d,"t":%d}`:                    "t",
		`[%d,"%d",1]`:                        "", // a constant is not the term
		`[%[1]d,%[2]d,%[2]d]`:                "", // ambiguous
	} {
		var samples []*Sample
		for i, phase := range []Phase{Healthy, Healthy, Disturbed} {
			term := 1 + i/2
			samples = append(samples, &Sample{Phase: phase, Raw: message(t, fmt.Sprintf(
				`{"type":"append","term":%d,"prev_index":%d,"prev_term":%d,"entries":[%s]}`,
				term, i, min(i, 1), fmt.Sprintf(format, 101+i, term)))})
		}
		d := Calibrate(samples, []int64{101, 102, 103}, nil)
		if got := d.Mapping["append"].EntryTerm; got != want || d.Logs != (want != "") {
			t.Errorf("%s: the term is at %q, want %q; %q", format, got, want, d.Unsure)
		} else if m := d.NewReader().Request(samples[2].Raw); d.Logs &&
			m.Entries[0] != (Entry{Mark{3, 2}, 103}) {
			t.Errorf("%s: the last append is read as %+v", format, m)
		}
	}
}
