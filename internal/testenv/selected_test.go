package testenv

import (
	"flag"
	"strings"
	"testing"
)

func TestAPlainGoTestSelectsNothing(t *testing.T) {
	for args, want := range map[string]bool{"": false, "-test.timeout=10m": false, "-test.short": false,
		"-test.short=false": true, "-test.run=X": true, "-test.short -test.run=.": true, "-seeds=9": true} {
		flags := flag.NewFlagSet("", flag.ContinueOnError)
		flags.Bool("test.short", false, "")
		for _, name := range []string{"test.timeout", "test.run", "seeds"} {
			flags.String(name, "", "")
		}
		if err := flags.Parse(strings.Fields(args)); err != nil || isSelected(flags) != want {
			t.Errorf("%q: want %v; the error is %v", args, want, err)
		}
	}
}
