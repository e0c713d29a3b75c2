package main

import (
	"os"
	"regexp"
	"slices"
	"strings"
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

func TestOnlyGo127IsAskedForThePreviousJSON(t *testing.T) {
	t.Setenv("GOEXPERIMENT", "nogreenteagc")
	for version, want := range map[string]string{"go1.28.0": "",
		"go1.27.3": "nojsonv2,nogreenteagc", "go1.27rc1": "nojsonv2,nogreenteagc"} {
		_, got, _ := strings.Cut(strings.Join(wasmEnv(version), " "), "GOEXPERIMENT=")
		if got != want {
			t.Errorf("%s compiles with the experiments %q, want %q", version, got, want)
		}
	}
}
