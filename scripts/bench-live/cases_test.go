//go:build linux

package main

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestCases(t *testing.T) {
	opt, err := parse([]string{"-rounds", "2", "-cases",
		"writes1, reads64@rtt2ms,failover,size,failover,elections@sync1s"})
	if err != nil {
		t.Fatal(err)
	}
	want := []benchCase{{writes, 1, loopback}, {reads, 64,
		condition{roundTrip: 2 * time.Millisecond}},
		{kind: failover}, {kind: size}, {elections, 0, condition{sync: time.Second}}}
	if !slices.Equal(opt.cases, want) {
		t.Errorf("the cases are %v, not %v", opt.cases, want)
	}
	all, err := parseCases(defaultCases + ",stability")
	if err != nil || len(all) != 26 {
		t.Errorf("the default cases and stability are %v: %v", all, err)
	}
	for _, c := range all {
		if back, err := parseCase(c.String()); err != nil || back != c {
			t.Errorf("%v is read back as %v, %v", c, back, err)
		}
	}
	for _, name := range []string{"", "writes", "writes0", "writes-1", "writes1001", "reads1x",
		"64", "sizes", "failover3"} {
		if _, err := parse([]string{"-cases", name}); err == nil || !strings.Contains(err.Error(),
			"choose writesN") {
			t.Errorf("the case %q: %v", name, err)
		}
	}
	for _, arg := range []string{"-rounds=0", "-seconds=0", "-seconds=-1", "-keys=0", "more",
		"-for=0", "-cases=failover@", "-cases=failover@rtt0s", "-cases=failover@sync200",
		"-cases=size@rtt2ms", "-cases=db-writes1", "-cases=db-restart", "-cases=writes1@disk1ms"} {
		if _, err := parse([]string{arg}); err == nil {
			t.Errorf("%s is accepted", arg)
		}
	}
}

func TestAWriteThatBypassesTheDelayIsAnError(t *testing.T) {
	for _, in := range []condition{{roundTrip: time.Second}, {sync: time.Second}, {disk: time.Second}} {
		if in.checkDelay(time.Second) != nil || in.checkDelay(time.Second-1) == nil {
			t.Errorf("%v: writes must take at least a second", in)
		}
	}
}
