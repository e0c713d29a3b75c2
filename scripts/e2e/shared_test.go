package e2e

import (
	"encoding/json"
	"os/exec"
	"strings"
	"testing"
)

// Share links that release 0.1 created, one during a scenario and one in a free simulation.
const (
	onTheWay   = "?scenario=figure8&at=155757&edition=x_cE9A"
	inFreePlay = "?nodes=5&seed=7&store=file&machine=kv&scenario=quiet&at=5000000&run=AQTID8CWsQIAA9gG" +
		"gIl6HwAJAAAAAApncsO8biAmPSslDWEgYnxjIjzDvD7pjbWhAsDPJAMAAQH5A8C5VQYABQABAgEF2QPGNLSeXxS0bs8ET5" +
		"PAsT1zL_n3A4yb6--ur1FPqQNlDKuILbHr5QBlDKuILbHr5U0Syos"
)

// TestTheProgramRunsALinkAsThePageShowsIt opens each link in the page and with 'raftarium sim
// --link', and expects the same run hash. Some links are mangled as email and chat programs do.
func TestTheProgramRunsALinkAsThePageShowsIt(t *testing.T) {
	a := served(t)
	for _, c := range []struct {
		link string
		at   int64
	}{
		{onTheWay, 155757},
		{strings.ReplaceAll(inFreePlay, "&", "&amp;") + ").", 5000000},
	} {
		var ran struct{ Hash string }
		out, err := exec.Command(program, "sim", "--json", "--link", a.url+"/"+c.link).Output()
		if err == nil {
			err = json.Unmarshal(out, &ran)
		}
		if err != nil {
			t.Fatalf("%s: %v", c.link, err)
		}
		b := open(t, a.url+"/"+c.link, 1280, 800)
		eval[any](b, `raftarium.ready.then(() => 1)`)
		s := b.until("the page shows the moment", func(s state) bool { return s.Time == c.at })
		if s.Hash == nil || *s.Hash != ran.Hash {
			t.Errorf("%s: the page has the hash %v, and the program %s", c.link, s.Hash, ran.Hash)
		}
		b.quiet()
		b.close()
	}
}
