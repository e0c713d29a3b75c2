package main

import (
	"context"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

func TestWatchPrintsEachChangeOnOneLine(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t)
	s.must("status", "--wait", patience.String())
	for _, pair := range [][2]string{{"a", "two words"}, {"b", "1"}, {"a b", ""}, {"a", "\xff\n"}} {
		if _, _, err := s.operate(pair[1], "put", pair[0]); err != nil {
			t.Fatal(err)
		}
	}
	s.must("del", "a")
	indexes := regexp.MustCompile(`(?m)^(\{"index":)?[0-9]+`)
	for args, want := range map[string]string{
		"--prefix a": `N put a two words
N put "a\x20b" ""
N put a "\xff\n"
N delete a
`,
		"--json a": `N,"type":"put","key":"a","value":"two words"}
N,"type":"put","key":"a","valueBase64":"/wo="}
N,"type":"delete","key":"a"}
`} {
		ctx, cancel := context.WithCancel(t.Context())
		out, ended := &lines{}, make(chan error, 1)
		go func() { ended <- s.command(ctx, out, nil, strings.Fields("watch --from 1 "+args)...) }()
		until(t, "the deletion is printed", func() bool {
			return strings.Contains(out.String(), "delete")
		})
		cancel()
		if err := <-ended; err != nil || indexes.ReplaceAllString(out.String(), "N") != want {
			t.Errorf("watch %s ends with %v after\n%s", args, err, out)
		}
	}
}
