package main

import (
	"os"
	"regexp"
	"slices"
	"testing"
)

func TestVetAndLintUseTheCompilerFlagsOfTheBuild(t *testing.T) {
	script, err := os.ReadFile("../check.sh")
	flags := regexp.MustCompile(`WASM_FLAGS="[^"]*`).Find(script)
	got := regexp.MustCompile(`-gcflags=\S+`).FindAllString(string(flags), -1)
	if want := append(slices.Clone(small), ours); err != nil || !slices.Equal(got, want) {
		t.Errorf("WASM_FLAGS in scripts/check.sh has %q, want %q; the error is %v", got, want, err)
	}
}
