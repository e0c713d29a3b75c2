package jsraft

import (
	"os"
	"regexp"
	"slices"
	"testing"
)

func TestTheEditorCompletesEveryName(t *testing.T) {
	const file = "../../../static/features/editor/api-names.js"
	described, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	all := slices.Concat(handlerNames(), callNames())
	for _, r := range rpcs {
		for _, f := range slices.Concat(r.request, r.reply) {
			all = append(all, f.name)
		}
	}
	for _, name := range all {
		if !regexp.MustCompile(`\b` + name + `: `).Match(described) {
			t.Errorf("%s does not describe %s", file, name)
		}
	}
}
