package static

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// TestNoIntentIsTwoThings holds that what the page does itself has no name that the stage knows: it would
// be done in its place. Those that are named here hand on what they are asked.
func TestNoIntentIsTwoThings(t *testing.T) {
	names := func(file, from string) (all []string) {
		_, text, ok := strings.Cut(read(t, file), from)
		text, _, end := strings.Cut(text, "\n};")
		if !ok || !end {
			t.Fatalf("%s has no %q", file, from)
		}
		for _, m := range regexp.MustCompile(`(?m)^\t(?:async )?(\w+)(?::|\()`).FindAllStringSubmatch(text, -1) {
			all = append(all, m[1])
		}
		return all
	}
	own, stage := names("page/page-intents.js", "const own = {"), names("commands/intents.js", "const open = {")
	for _, name := range own {
		if slices.Contains(stage, name) && !slices.Contains([]string{"open", "share", "tool"}, name) {
			t.Errorf("page-intents.js has %q, which is an intent of the stage", name)
		}
	}
	intents := slices.Concat(own, stage, names("commands/intents.js", "const internal = {"))
	for _, kind := range pageCommands() {
		if slices.Contains(intents, kind.String()) {
			t.Errorf("the command %v has the name of an intent of the page: give it another name in "+
				"raft/trace/command.go", kind)
		}
	}
}

// The page decides by fields, so that any message can be reworded.
func TestNoModuleComparesWithAnEnglishPhrase(t *testing.T) {
	testenv.Slow(t)
	comparison := regexp.MustCompile(
		`(?:[=!]== |case |\.(?:includes|startsWith|endsWith)\()"[A-Za-z]{3,} [^"]*"|` +
			`/[^/\n]*[a-z]{2} [a-z]{2}[^/\n]*/i?\.(?:test|exec)\(|\.test\(\w+\.message\)`)
	for name, body := range modules(t) {
		for _, found := range comparison.FindAllString(body, -1) {
			t.Errorf("%s depends on the wording of a message: %s", name, found)
		}
	}
}

// A file that is loaded in another way would stay missing after a deployment of the site.
func TestModulesLoadFilesThroughParts(t *testing.T) {
	exempt := []string{"start/parts.js", "service-worker.js", "engine-worker.js",
		"features/build/quickjs-host.js", // runs in the worker
		"features/ask/front.js",          // the pages of Ask belong to no build
		"features/ask/offline-worker.js",
		// These send requests to a server.
		"features/lab/lab-program.js", "features/servers/identify.js",
		"features/servers/refusal.js", "connection/own-server.js",
		"features/classroom/class-bar.js"}
	comment := regexp.MustCompile(`(?s)/\*\*.*?\*/`)
	load := regexp.MustCompile(`\b(?:fetch|new Worker|import)\([^)]*\)(\.catch\(partFailed\))?`)
	for name, body := range modules(t) {
		for _, m := range load.FindAllStringSubmatch(comment.ReplaceAllString(body, ""), -1) {
			if m[1] == "" && !slices.Contains(exempt, name) {
				t.Errorf("%s: %s does not use start/parts.js", name, m[0])
			}
		}
	}
}
