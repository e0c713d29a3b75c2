package main

import (
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

type uncompressed struct{ io.Writer }

func (uncompressed) Close() error { return nil }

// withoutCompression makes each compressed copy exactly as large as its file.
func withoutCompression(t *testing.T) {
	saved := packers
	t.Cleanup(func() { packers = saved })
	for i := range packers {
		packers[i].open = func(w io.Writer) (io.WriteCloser, error) { return uncompressed{w}, nil }
	}
}

func TestOnlyTheCheckFailsIfADownloadExceedsItsBudget(t *testing.T) {
	testenv.Slow(t)
	withoutCompression(t)
	for name, budget := range map[string]int{"dist/stage-0.wasm": 3_400_000,
		"dist/lab-0.wasm": 2_800_000, "dist/etcd-0.wasm": 2_000_000, "dist/script-0.wasm": 2_000_000,
		"dist/kit-0.wasm": 1_500_000, "dist/film-0.wasm": 1_500_000, "dist/ask/index.json": 1_500_000,
		"features/dare/dare.css": 1_500_000} {
		for _, size := range []int{budget, budget + 1} {
			files := map[string]string{name: strings.Repeat("x", size)}
			o := options{root: page(t, files), cache: t.TempDir(), release: true}
			if err := ship(o); err != nil {
				t.Errorf("building %s with %d bytes: %v", name, size, err)
			}

			// The first build has deleted the uncompressed WebAssembly files.
			o.root, o.checkBudgets = page(t, files), true
			err := ship(o)
			reportsExcess := err != nil && strings.Contains(err.Error(), "1 bytes over the budget")
			if (size > budget && !reportsExcess) || (size <= budget && err != nil) {
				t.Errorf("checking %s with %d bytes: %v", name, size, err)
			}
		}
	}
}

func TestOnlyMakeCheckAsksForTheBudgets(t *testing.T) {
	for _, path := range []string{"Makefile", "scripts/bench.sh", "scripts/release.sh",
		"scripts/release/main.go", "server/internal/tools/web/pagebuild/builder.go"} {
		if strings.Contains(string(read(t, "../..", path)), "-check-budgets") {
			t.Errorf("%s fails a build if a download is too large", path)
		}
	}

	script := read(t, "../check.sh")
	for part, flags := range map[string]string{"first-load": "-check-budgets",
		"downloads": "-release -check-budgets"} {
		if !regexp.MustCompile(`\t` + part + `\) .*/build-wasm ` + flags + ` ;;`).Match(script) {
			t.Errorf("the part %s in scripts/check.sh does not run build-wasm %s", part, flags)
		}
	}
}

func TestTheFirstLoadIsTheSumOfTheFilesThatAreNotFetchedOnDemand(t *testing.T) {
	withoutCompression(t)
	stage := strings.Repeat("x", firstLoad.maxBytes)
	for name, counts := range map[string]bool{"app.js": true, "dist/new.json": true,
		"dist/page.css": true, "dist/kit-0.wasm": false, "dist/diagrams-0.wasm": false,
		"features/dare/dare.js": false,
		"testdata/a.txt":        false} {
		root := page(t, map[string]string{"dist/stage-0.wasm": stage, name: "x"})
		err := ship(options{root: root, cache: t.TempDir(), checkBudgets: true})
		if (err != nil) != counts {
			t.Errorf("with one more byte in %s: %v", name, err)
		}
	}
}
