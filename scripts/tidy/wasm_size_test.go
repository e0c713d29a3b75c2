package tidy

import (
	"slices"
	"testing"
)

// The engine is part of the first load, and the kit has a budget of its own.
func TestEngineAndKitAreLight(t *testing.T) {
	for _, p := range list(t, platforms[1]) {
		if !inPackages(t, p.name(), "wasm/engine") && !inPackages(t, p.name(), "wasm/kit") {
			continue
		}
		for _, heavy := range []string{"regexp", "encoding/json"} {
			if slices.Contains(p.Deps, heavy) {
				t.Errorf("%s depends on %s, which every visitor would have to download; "+
					"use a smaller package, or load the code on demand", p.name(), heavy)
			}
		}
	}
}
