package scenario

import (
	"strings"
	"testing"
)

// S3 misses x = 5, and then wins because votes ignore the log.
const lostWrite = `title A lost write
nodes 3
preVote off
checkQuorum off
election 30s 60s
bug log-not-compared
campaign S1
run until commit = 1 on all
partition S1 S2 | S3
propose x=5
expect receipt x=5 waiting and entry x=5 on none
run until receipt x=5 confirmed
read x
run until receipt x confirmed 5 within 1s
expect entry x=5 on S2 S1 and no entry x=5 on S3 and no receipt x confirmed 4 and no receipt y=5 confirmed
kill S1
healAll
campaign S3
run until receipt x=5 lost
expect broken leaderCompleteness and no receipt x=5 confirmed
expect entry x=5 on S1 S2
`

func TestConditionsFollowAWrite(t *testing.T) {
	s, err := Parse("lost", lostWrite)
	if err != nil {
		t.Fatal(err)
	}
	r, err := s.Run()
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Err(); err != nil {
		t.Fatalf("%v\n%s", err, r.Text())
	}
}

func TestMalformedConditionsOnWritesAreRejected(t *testing.T) {
	for line, want := range map[string]string{"entry x on S1": "x=5", "entry x=5": "on S1",
		"receipt x=5 done": "confirmed"} {
		if _, err := Parse("bad", "title T\nexpect "+line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want one that mentions %q", line, err, want)
		}
	}
}

func TestNoWithNamedServersMeansNoneOfThem(t *testing.T) {
	for _, word := range []string{"entry", "value"} {
		no := "no " + word
		checkClaims(t, twoWrites, map[string]bool{
			no + " x=5 on S2": false, no + " x=5 on S2 S3": false, no + " x=5 on S1 S2": false,
			no + " x=5 on S1 S2 S3": false, no + " x=5 on S3": true, no + " x=9 on S1 S2": true,
			no + " x=5 on all": true, no + " x=5 on none": true, no + " x=9 on none": false,
			word + " x=5 on S2": false, word + " x=5 on S1 S2": true,
		})
	}
}
