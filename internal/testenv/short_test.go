package testenv

import (
	"flag"
	"slices"
	"strconv"
	"testing"
)

func TestOnlyShortReducesSweeps(t *testing.T) {
	defer flag.Set("test.short", strconv.FormatBool(testing.Short()))
	cases := []int{1, 2, 3, 4, 5, 6, 7}
	for short, want := range map[string][]int{"false": cases, "true": {1, 4, 7}} {
		if err := flag.Set("test.short", short); err != nil {
			t.Fatal(err)
		}
		if got := Sample(cases, 3); !slices.Equal(got, want) || Size(7, 3) != len(want) {
			t.Errorf("with -short=%s the sample is %v and the size is %d", short, got, Size(7, 3))
		}
	}
}

func TestSlowSkipsOnlyWithShortAndOutsideItsSuite(t *testing.T) {
	defer flag.Set("test.short", strconv.FormatBool(testing.Short()))
	for _, c := range []struct {
		short, variable string
		skipped         bool
	}{{"true", "", true}, {"true", "1", false}, {"false", "", false}} {
		if err := flag.Set("test.short", c.short); err != nil {
			t.Fatal(err)
		}
		t.Setenv(SlowVariable, c.variable)
		recorder := &skipRecorder{TB: t}
		Slow(recorder)
		if recorder.skipped != c.skipped {
			t.Errorf("%+v: skipped is %v", c, recorder.skipped)
		}
	}
}

type skipRecorder struct {
	testing.TB
	skipped bool
}

func (r *skipRecorder) Skip(...any) { r.skipped = true }
