//go:build unix

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestPackagesThatSkipTheRaceDetectorStartNoGoroutines(t *testing.T) {
	t.Chdir(checkout)
	packages, err := packagesWithTests("server/internal")
	packages = slices.DeleteFunc(packages, func(name string) bool { return !sequential.MatchString(name) })
	if err != nil || len(packages) == 0 {
		t.Fatalf("no package is sequential; the error is %v", err)
	}
	concurrency := regexp.MustCompile(`(?m)^\s*go |\.Go\(|AfterFunc|"sync[/"]|"net(/http)?"`)
	for _, pkg := range packages {
		paths, _ := filepath.Glob(strings.TrimPrefix(pkg, module+"/") + "/*.go")
		for _, path := range paths {
			if text, err := os.ReadFile(path); err != nil || concurrency.Match(text) {
				t.Errorf("%s has %q: remove its package from sequential; the error is %v", path,
					concurrency.Find(text), err)
			}
		}
	}
}
