package released

import (
	"path/filepath"
	"strings"
	"testing"
)

// Share links that a release created must replay to the same run hashes.
func TestLinksShowTheSameRun(t *testing.T) {
	const page = "http://127.0.0.1:8080/?"
	for _, l := range []struct{ link, hash string }{
		{"nodes=5&seed=7&store=file&machine=kv&scenario=quiet&at=5000000&" +
			"run=AQTID8CWsQIAA9gGgIl6HwAJAAAAAApncsO8biAmPSslDWEgYnxjIjzDvD7pjbWhAsDPJAMAAQH5A8C" +
			"5VQYABQABAgEF2QPGNLSeXxS0bs8ET5PAsT1zL_n3A4yb6--ur1FPqQNlDKuILbHr5QBlDKuILbHr5U0Syos", "e5ebb12d88ab0c65"},
		{"nodes=5&seed=7&store=file&machine=kv&scenario=first&at=5000000", "e7e1d871c63c0214"},
		{"nodes=5&seed=8&store=file&machine=kv&scenario=swarm&at=12000000", "3070b7dc9769fa3d"},
		{"nodes=3&seed=9&store=memory&machine=ledger&scenario=away&at=4000000&clients=3&" +
			"loss=20000&preVote=off", "060bc74997a56302"},
		// Release 0.3 added the reaches 5 and 6. With this seed, each changes the run.
		{"nodes=5&seed=21&store=file&machine=kv&scenario=swarm&reach=5&at=12000000", "82370158383b7c93"},
		{"nodes=5&seed=21&store=file&machine=kv&scenario=swarm&reach=6&at=12000000", "7eb8b2a65a733195"},
		// Release 0.4 added reach 7.
		{"nodes=5&seed=21&store=file&machine=kv&scenario=swarm&reach=7&at=12000000", "64692c81d1aba247"},
		// Release 0.5 added reach 8. With these seeds, the data grows and shrinks.
		{"nodes=5&seed=5&store=file&machine=kv&scenario=swarm&reach=8&at=12000000", "50dbad1c1e065994"},
		{"nodes=5&seed=31&store=file&machine=kv&scenario=swarm&reach=8&at=12000000", "9cfac3fab09b7b7c"},
		{"nodes=5&seed=33&store=file&machine=kv&scenario=swarm&reach=8&at=12000000", "ac8ace6b8f197c91"},
		// Release 0.6 added the reaches 9 and 10. With these seeds, each changes the run.
		{"nodes=5&seed=2&store=file&machine=kv&scenario=swarm&reach=9&at=12000000", "b3d89e7d6a5ee227"},
		{"nodes=5&seed=6&store=file&machine=kv&scenario=swarm&reach=9&at=12000000", "c628ad42d27e16e7"},
		{"nodes=5&seed=2&store=file&machine=kv&scenario=swarm&reach=10&at=12000000", "d28cf544d89f103d"},
		{"nodes=5&seed=6&store=file&machine=kv&scenario=swarm&reach=10&at=12000000", "080e614db7e4ca18"},
		// It also added the settings 49, 50 and 60, and the commands snapshot and set.
		{"nodes=3&seed=6&store=file&machine=kv&scenario=first&clients=1&at=1600000&" +
			"run=AQQAAA83oMIeOwEx0A88ATLAzyQE3AGA6jACABQAABgAFQAAAAAAAAAAAAAAAAMIAADAmgyAtRgDABYAFQAA" +
			"AAAAAAAAAAAAAAUGAAAAAAACrAHgpxIDAAEBAfUD1AG4YecgqAKCmPdN", "2ea5f9b29e76b099"},
		// Release 0.7 added reach 11. With these seeds, it changes the run.
		{"nodes=5&seed=2&store=file&machine=kv&scenario=swarm&reach=11&at=12000000", "2ffc130365f3a335"},
		{"nodes=5&seed=6&store=file&machine=kv&scenario=swarm&reach=11&at=12000000", "7afa605b81c000fd"},
		// Release 0.8 added the reaches 12 to 14. Reach 13 changes seed 8, and reach 14 seed 2.
		{"nodes=5&seed=8&store=file&machine=kv&scenario=swarm&reach=12&at=12000000", "f2abdb1226a68406"},
		{"nodes=5&seed=8&store=file&machine=kv&scenario=swarm&reach=13&at=12000000", "b821d538009a804e"},
		{"nodes=5&seed=8&store=file&machine=kv&scenario=swarm&reach=14&at=12000000", "b821d538009a804e"},
		{"nodes=5&seed=2&store=file&machine=kv&scenario=swarm&reach=13&at=12000000", "2ffc130365f3a335"},
		{"nodes=5&seed=2&store=file&machine=kv&scenario=swarm&reach=14&at=12000000", "d5462f2f74f1686f"},
		// Release 0.9 added reach 15.
		{"nodes=5&seed=2&store=file&machine=kv&scenario=swarm&reach=15&at=12000000", "d5462f2f74f1686f"},
	} {
		if out := run(t, "sim", "--link", page+l.link); !strings.Contains(out, "hash "+l.hash) {
			t.Errorf("%s: the hash is not %s:\n%.200s", l.link, l.hash, out)
		}
	}
}

func TestLinkOfRelease010RepairsLogsWithoutHints(t *testing.T) {
	link := strings.TrimSpace(readFile(t, filepath.Join(unpack(t, "0.10"), "run.link")))
	const want = "hash 8624c42f90e563e4"
	if out := run(t, "sim", "--link", link); !strings.Contains(out, want) {
		t.Errorf("the run does not have the %s:\n%s", want, out)
	}
}

// The run has other events with the settings for the recovery from lost data, which were off in
// that release's simulations.
func TestLinkOfRelease012ReplaysItsRecording(t *testing.T) {
	sample := filepath.Join(unpack(t, "0.12"), "shared")
	readRecording(t, sample, 0)

	link := strings.TrimSpace(readFile(t, sample+".link"))
	replay := filepath.Join(t.TempDir(), "replay.raftrace")
	const want = "1774 events, hash eecca5970fabe799"
	if out := run(t, "sim", "--link", link, "--out", replay); !strings.Contains(out, want) {
		t.Errorf("the run does not have %s:\n%s", want, out)
	}

	// The first line is the header, which a later release may extend.
	_, replayed, _ := strings.Cut(run(t, "export", "--as", "ndjson", replay), "\n")
	_, recorded, _ := strings.Cut(readFile(t, sample+".ndjson"), "\n")
	if replayed != recorded {
		t.Error("the link's events differ from those that the release recorded")
	}
}
