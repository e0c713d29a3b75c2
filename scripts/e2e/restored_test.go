package e2e

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
)

// startRestored runs a cluster of three whose indexes have 15 digits.
func startRestored(t *testing.T) *aquarium {
	old, dir, file := start(t, "--nodes", "1"), t.TempDir(), filepath.Join(t.TempDir(), "backup")
	for _, args := range [][]string{
		{"backup", file, "--endpoints", old.host()},
		{"restore", file, "--bump-index", "987654321000000", "--data", filepath.Join(dir, "S1"),
			filepath.Join(dir, "S2"), filepath.Join(dir, "S3")},
	} {
		if out, err := exec.Command(program, args...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
	}

	a, err := begin(program, dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
	return a
}

func TestThePageShowsTheIndexesOfARestoredClusterExactly(t *testing.T) {
	a := startRestored(t)
	b := visit(t, a, "?attach=ws://"+a.host())
	first := b.until("the first entry is committed", func(s state) bool {
		return s.Source == "live" && hasLeader(s) && committed(s) &&
			s.Nodes[0].CommitIndex > s.Nodes[0].SnapshotIndex
	}).Nodes[0].CommitIndex
	for i := range 20 {
		put(t, a, "x", strconv.Itoa(i))
	}
	last := b.until("the writes are committed", func(s state) bool {
		return committed(s) && s.Nodes[0].CommitIndex >= first+20
	}).Nodes[0].CommitIndex

	const digitsOf = `document.querySelector(%q).innerText.replaceAll("\u202f", "")`
	b.click("[role=tab][data-name=Logs]")
	b.waitFor("the header has the whole index", digitsOf+`.endsWith("of %d")`, "log-panel .what", last)
	b.waitForText("log-panel .indexes", fmt.Sprintf("…%03d", last%1000))
	b.is("the map shows the entries after the snapshot",
		`parseFloat(document.querySelector("log-panel .window").style.width) > 10`)

	from := eval[int](b, `Number(document.querySelector("log-panel .map").ariaValueNow)`)
	eval[any](b, `document.querySelector("log-panel .map").focus()`)
	b.strike("ArrowLeft")
	b.waitFor("the log moves by one entry", digitsOf+`.includes("entries %d–")`, "log-panel .what", from-1)

	b.click(fmt.Sprintf(`log-panel .cell[data-i="%d"]`, from))
	b.inspects(fmt.Sprint("index ", from))
	b.strike("Escape")

	eval[any](b, `document.querySelector("[role=tab][data-name=Nodes]").click()`)
	b.waitFor("the table has the index on one line", `[...document.querySelectorAll("node-table td span")]
		.some(e => e.innerText.replaceAll("\u202f", "") === "%d" && e.offsetHeight < 24)`, last)

	b.chooseInMenu(".what-if")
	b.until("a simulation continues the log", func(s state) bool {
		return s.Source == "simulation" && hasLeader(s) && s.Nodes[0].CommitIndex > last
	})
	b.act(`{type: "propose", key: "a", value: "1"}`)
	b.hearsReceipts("Your write a = 1 is confirmed.")
	b.shot("restored-what-if")
	if n := len(b.state().Violations); n != 0 {
		t.Errorf("%d properties are broken", n)
	}
	b.quiet()
}
