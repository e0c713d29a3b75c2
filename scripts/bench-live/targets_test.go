//go:build linux

package main

import (
	"errors"
	"strings"
	"testing"
	"time"
)

func TestTargets(t *testing.T) {
	cases, err := parseCases("writes1,writes64,reads64,failover,failover@rtt80ms," +
		"failover@rtt300ms,failover@sync200ms,failover@sync400ms,elections," +
		"elections@rtt2ms,writes256")
	if err != nil {
		t.Fatal(err)
	}
	var r results
	both := func(in, figure string, ours, theirs float64) {
		r.add(in, figure, ourName, ours)
		r.add(in, figure, etcdName, theirs)
	}
	both("writes1", throughputFigure, 1, 1)
	both("writes64", throughputFigure, 4500, 1000)
	both("reads64", throughputFigure, 5400, 1000)
	both("failover", failoverFigure, 200, 1000)
	both("failover@rtt80ms", failoverFigure, 1000, 1000)
	both("failover@rtt300ms", failoverFigure, 500, 1000) // one successful round, then a failure
	r.fail("failover@rtt300ms", ourName, errors.New("no leader"))
	both("failover@sync200ms", failoverFigure, 100, 1000)
	r.fail("failover@sync200ms", etcdName, errors.New("no leader"))
	r.add("failover@sync200ms", failoverFigure, ourName, 900)
	r.add("failover@sync400ms", failoverFigure, ourName, 500)
	r.fail("failover@sync400ms", etcdName, errors.New("no leader"))
	both("elections", electionsFigure, 0, 2)
	both("elections@rtt2ms", electionsFigure, 1, 0)
	r.evaluate(cases)
	var got strings.Builder
	for _, v := range r.Verdicts {
		got.WriteString("\n" + v.Case + ": " + v.Target + ": " + v.Measured + ": " + v.Result)
	}
	const want = `
writes64: at least 4.5 times etcd's: 4.50: met
reads64: at least 5.5 times etcd's: 5.40: not met
failover: at most 0.2 times etcd's: 0.20: met
failover@rtt80ms: below 1 times etcd's: 1.00: not met
failover@rtt300ms: below 1 times etcd's: Raftarium failed: not met
failover@sync200ms: below 1 times etcd's: 0.50: met
failover@sync400ms: below 1 times etcd's: etcd failed: unknown
elections: at most 0: 0.00: met
elections@rtt2ms: at most 0: 1.00: not met
writes256: at least 4.5 times etcd's: not measured: unknown`
	if got.String() != want {
		t.Errorf("the verdicts are%s\nwant%s", &got, want)
	}
}

func TestAWriteThatBypassesTheDelayIsAnError(t *testing.T) {
	for _, in := range []condition{{roundTrip: time.Second}, {sync: time.Second}} {
		if in.checkDelay(time.Second) != nil || in.checkDelay(time.Second-1) == nil {
			t.Errorf("%v: writes must take at least a second", in)
		}
	}
}
