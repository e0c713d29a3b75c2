package opsearch

import "testing"

// Each search begins one move before the failure, to keep the test short.
func TestTheSearchFindsTheBugsOfRelease07(t *testing.T) {
	for name, test := range map[string]struct{ from, failure string }{
		"a wiped founder leads alone": {"grown 0: stop S3, wipe S1, start S1 list=founders",
			"S1 leads group 0 without its committed entries"},
		"a member is refused after the upgrade": {"half-upgraded 0: add S4",
			"S1 and S4 refuse each other"},
		"a member waits to be added": {"two 0:",
			"the members do not all commit, and no advice helps"},
		"a new group gets no leader": {"replaced 0:",
			"the members do not all commit, and no advice helps"},
		"a downgrade is refused": {"two 0:", "release 0.6 refuses the unchanged flags of S2"},
	} {
		t.Run(name, func(t *testing.T) { findBug(t, Release07, test.from, test.failure) })
	}
}

// findBug checks that one more move makes a release fail, but not the current one.
func findBug(t *testing.T, release Release, sequence, failure string) {
	from := parse(t, sequence)
	from.Tested = release
	for s, r := range from.Extensions(1) {
		if r.Failure != failure {
			continue
		}
		t.Log(s.Shorten())
		s.Tested = Current
		if r := s.Run(nil); r != (Result{}) {
			t.Errorf("with the current release, %v ends with %+v", s, r)
		}
		return
	}
	t.Errorf("no sequence fails with %q", failure)
}
