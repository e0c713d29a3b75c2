package main

import (
	"math/rand/v2"
	"strings"
	"testing"
)

func TestAReleaseFailsIfTheLabExceedsItsBudget(t *testing.T) {
	noise := make([]byte, labBudget+1) // random bytes do not compress
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise)
	saved := packers
	t.Cleanup(func() { packers = saved })
	packers[0] = packers[1] // Brotli would take seconds
	for name, fails := range map[string]bool{"dist/lab-0.wasm": true, "dist/kit-0.wasm": false} {
		err := pack(page(t, map[string]string{name: string(noise)}), t.TempDir())
		if got := err != nil && strings.Contains(err.Error(), "budget"); got != fails {
			t.Errorf("packing %s: %v", name, err)
		}
	}
}
