package docs

import (
	"regexp"
	"testing"
)

// linuxOnly matches common shell code that fails on macOS, which has BSD tools and bash 3.2, no
// /proc, and only one loopback address.
var linuxOnly = regexp.MustCompile(`(?m)(^|[|;&(]|\b(do|then|if|until|while) )\s*` +
	`(timeout|nproc|tac|shuf|flock|setsid|sha256sum|mapfile|readarray) |` +
	`sed -i|grep -P|date -d|stat -c|base64 -w|declare -A|source <\(|\|&|&>>|` +
	`/proc/|127\.0\.0\.[2-9]`)

func TestExamplesAvoidWhatMacOSLacks(t *testing.T) {
	for _, path := range pages(t) {
		for _, b := range blocks(t, path) {
			if found := linuxOnly.FindString(b.text); found != "" && b.is("sh") {
				t.Errorf("%s: %q does not work on macOS", place(path, b), found)
			}
		}
	}
}
