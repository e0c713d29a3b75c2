package main

import (
	"runtime/debug"
	"testing"
)

func TestTheEnvironmentOverridesTheGCPercent(t *testing.T) {
	const fromRuntime = 77 // stands for what the runtime has read from the environment
	defer debug.SetGCPercent(debug.SetGCPercent(fromRuntime))
	for _, c := range []struct {
		gogc, limit string
		want        int
	}{{"", "", gcPercent}, {"77", "", fromRuntime}, {"", "1GiB", fromRuntime}} {
		t.Setenv("GOGC", c.gogc)
		t.Setenv("GOMEMLIMIT", c.limit)
		setGCPercent()
		if got := debug.SetGCPercent(fromRuntime); got != c.want {
			t.Errorf("GOGC=%q GOMEMLIMIT=%q: the GC percent is %d, want %d", c.gogc, c.limit, got, c.want)
		}
	}
}
