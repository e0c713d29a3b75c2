package tidy

import (
	"slices"
	"strings"
	"testing"
)

// explainOrder lists the packages that explain a moment. None may depend on a later one.
var explainOrder = []string{"internal/explain/eventicon", "internal/explain/labels",
	"internal/explain/condition", "internal/explain/observation", "internal/explain/facts",
	"internal/explain/receipts", "internal/explain/assessment", "internal/explain/status",
	"internal/explain/eventtext", "internal/explain/history", "internal/explain/sequence",
	"internal/explain/mermaid"}

func TestExplanationsAreDerivedInOrder(t *testing.T) {
	mustMatch(t, explainOrder...)
	for _, p := range list(t, platforms[0]) {
		place := slices.Index(explainOrder, p.name())
		if place < 0 {
			if strings.HasPrefix(p.name(), "internal/explain/") {
				t.Errorf("%s is not in explainOrder", p.name())
			}
			continue
		}
		for _, later := range explainOrder[place+1:] {
			if slices.Contains(p.Deps, module+later) {
				t.Errorf("%s may not depend on %s, which comes after it", p.name(), later)
			}
		}
	}
}
