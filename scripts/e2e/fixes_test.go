package e2e

import (
	"encoding/base64"
	"fmt"
	"os"
	"strings"
	"testing"
)

// showsRunAt waits until the page has the given hash at a time of a simulation.
func (b *browser) showsRunAt(micros int64, hash string) {
	b.t.Helper()
	b.act(`{type: "hold"}`)
	b.act(fmt.Sprintf(`{type: "seek", time: %d}`, micros))
	s := b.until("the page shows the moment", func(s state) bool { return s.Time == micros })
	if s.Hash == nil || *s.Hash != hash {
		b.t.Errorf("the hash at %d µs is %v, want %s", micros, s.Hash, hash)
	}
}

// The first hash of each pair is the one that release 0.12 prints for the address.
func TestAnAddressGetsTheFixesAndAnOldLinkDoesNot(t *testing.T) {
	const (
		swarm     = "?scenario=swarm&seed=48"
		withBug   = "?scenario=swarm&seed=70&bug=commit-forgotten" // opened by the kit
		oldLesson = "?scenario=empty-disk-trusted-right&at=464363&edition=zDSjcA"
	)
	a := served(t)
	for _, c := range []struct {
		address string
		at      int64
		hash    string
	}{
		{swarm + "&fixes=none", 4_000_000, "d5289dd1c1dea395"},
		{swarm, 4_000_000, "598e639213776e79"},
		{withBug + "&fixes=none", 4_000_000, "f82318369f28f558"},
		{withBug, 4_000_000, "d91422da2cea1ca7"},
		{oldLesson, 2_464_363, "b708057cb1b0dc47"},
		{oldLesson + "&fixes=all", 2_464_363, "d68ad294e322a39b"},
	} {
		b := visit(t, a, c.address)
		b.until("the run has begun", func(s state) bool { return s.Hash != nil })
		b.showsRunAt(c.at, c.hash)
		b.quiet()
		b.close()
	}
}

func TestARecordingOfRelease012RunsAgainWithItsFaultsAndWithoutTheFixes(t *testing.T) {
	recording, err := os.ReadFile("../../internal/runs/export/testdata/0.12/faults.raftrace")
	if err != nil {
		t.Fatal(err)
	}
	b := visit(t, served(t), "?nodes=3")
	b.elected()
	b.drop(fmt.Sprintf(`new File([Uint8Array.from(atob(%q), c => c.charCodeAt(0))], "old.raftrace")`,
		base64.StdEncoding.EncodeToString(recording)))
	b.until("the recording is watched", func(s state) bool { return s.Source == "recording" })

	b.chooseInMenu("page-header .again")
	b.until("it runs again", func(s state) bool { return s.Source == "simulation" })
	b.showsRunAt(2_000_000, "563def2451cb66e3")
	if query := eval[string](b, `location.search`); !strings.Contains(query, "fixes=none") {
		t.Errorf("the address is %s", query)
	}
	b.quiet()
}
