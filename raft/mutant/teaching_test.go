package mutant_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/runs/scenario"
)

// A leader that is cut off with two new voters has a majority of the new configuration only.
func TestNewMajorityCommitsWithoutTheOldOne(t *testing.T) {
	const script = `title joint
nodes 3
checkQuorum off
campaign S1
run until commit = 1 on all
change learn S4 S5
run until commit = 2 on S1 S2 S3 S4 S5
partition S1 S4 S5 | S2 S3
change vote S4 S5
run until saved >= 3 on S1 S4 S5
run 50ms
`
	for _, text := range []string{script + "expect commit = 2 on S1",
		"bug new-majority-commits\n" + script + "expect commit >= 3 on S1 and broken commitRule"} {
		s, err := scenario.Parse("joint", text)
		if err != nil {
			t.Fatal(err)
		}
		result, err := s.Run()
		if err != nil {
			t.Fatal(err)
		}
		if err := result.Err(); err != nil {
			t.Errorf("%v\n%s", err, result.Text())
		}
	}
}
