package notation

import (
	"os"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

func TestForumPostsAreReadCorrectlyOrRefused(t *testing.T) {
	testenv.Slow(t)
	data, err := os.ReadFile("testdata/posts.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, post := range strings.Split(string(data), "\n==> ")[1:] {
		want, text, _ := strings.Cut(post, "\n")
		for _, text := range []string{text, strings.ReplaceAll(text, "\n", "\r\n")} {
			got := readingOf(text)
			if got != want && !(strings.HasPrefix(want, "Line") && strings.HasPrefix(got, want)) {
				t.Errorf("%q is read as %s, want %s", text, got, want)
				break
			}
			if r, err := ReadCall(text); err == nil && describe(r) != got || err != nil && err.Error() != got {
				t.Errorf("%q is read differently by position(): %v, %v", text, r, err)
				break
			}
		}
	}
}

func TestARefusalQuotesTheLinesAndCanBeOverridden(t *testing.T) {
	const text = "I have two nodes.\nA: 1 1\nB: 1\n\nC: 1"
	if got := readingOf(text); !strings.HasSuffix(got, "2, 3, 5.\n2 | A: 1 1\n3 | B: 1\n5 | C: 1") {
		t.Errorf("got %q", got)
	}
	if got := readingOf(text + "\nservers 3"); got != "A: 1 1, B: 1, C: 1" {
		t.Errorf("with a stated size, got %q", got)
	}
}

func TestCallsKeepTheStrictNotation(t *testing.T) {
	for want, texts := range formats {
		for _, text := range texts {
			if r, err := ReadCall(text); err != nil || Query(r.Position) != want || r.Unknown != nil {
				t.Errorf("%q is not read as %s: %v", text, want, err)
			}
		}
	}
}
