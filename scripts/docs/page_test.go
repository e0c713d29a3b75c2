package docs

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// block is a fenced code block of a page, or an HTML comment with hidden commands.
type block struct {
	line int    // number of the first line, starting at 1
	info string // info string after the opening fence, such as "sh skip"
	text string
}

// is reports whether the block is in one of the given languages and is not marked "skip".
func (b block) is(languages ...string) bool {
	return slices.Contains(languages, b.info)
}

// indented matches a shell command in an indented code block without a fence.
var indented = regexp.MustCompile(`^ {4,}(raftarium|curl|go|make|source|bash|git|apt|tar|cp) `)

// comment is the prefix of an HTML comment whose commands run but are hidden from the reader.
const comment = "<!-- sh"

// blocks returns the blocks of a page in order. It removes the indentation of blocks inside lists.
func blocks(t *testing.T, path string) (all []block) {
	t.Helper()
	src, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	end, indent := "", ""
	for i, line := range strings.Split(string(src), "\n") {
		bare := strings.TrimSpace(line)
		switch {
		case end != "" && bare == end:
			end = ""
		case end != "":
			all[len(all)-1].text += strings.TrimPrefix(line, indent) + "\n"
		case strings.HasPrefix(bare, "```"):
			end, indent = "```", line[:strings.Index(line, "`")]
			all = append(all, block{line: i + 1, info: strings.TrimSpace(bare[3:])})
		case bare == comment:
			end, indent = "-->", line[:strings.Index(line, "<")]
			all = append(all, block{line: i + 1, info: "sh"})
		case indented.MatchString(line):
			t.Errorf("%s:%d: an indented command; write it in a ```sh block, so that it is tested",
				path, i+1)
		}
	}
	if end != "" {
		t.Errorf("%s:%d: the block has no end", path, all[len(all)-1].line)
	}
	return all
}

// place returns the position of a block as "file:line", for error messages.
func place(path string, b block) string { return fmt.Sprintf("%s:%d", path, b.line) }
