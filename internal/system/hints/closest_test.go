package hints

import "testing"

func TestClosest(t *testing.T) {
	names := []string{"check", "run", "serve", "sim", "swarm", "log-level", "nodes"}
	for typed, want := range map[string]string{"serv": "serve", "SERVE": "serve", "server": "serve",
		"rnu": "run", "chekc": "check", "loglevel": "log-level", "log_level": "log-level",
		"node": "nodes", "": "", "x": "", "frobnicate": "", "simulate": "sim"} {
		if got := Closest(typed, names); got != want {
			t.Errorf("%q means %q, not %q", typed, got, want)
		}
	}
}
