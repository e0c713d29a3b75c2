// Command bench prints sizes of the built page that scripts/build-wasm does not report.
package main

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

func main() {
	root := "static"
	// These two share the budget of the first load, which scripts/build-wasm prints.
	for _, name := range []string{"stage", "engine"} {
		size := weigh(filepath.Join(root, "dist"), []string{name + "-"})
		fmt.Printf("%-28s %9d\n", name+", brotli", size)
	}
	// What the browser needs before it can show the poster: the page, its styles, the theme.
	poster := weighFile(filepath.Join(root, "index.html")) +
		weighFile(filepath.Join(root, "dist", "page.css")) +
		weighFile(filepath.Join(root, "start", "before-paint.js"))
	fmt.Printf("%-28s %9d of %9d\n", "poster, not compressed", poster, 100_000)
	fmt.Printf("%-28s %9d\n", "modules, not compressed", weighAll(root, ".js"))
}

// weigh adds up the brotli files whose names begin with one of the names.
func weigh(dir string, names []string) (sum int64) {
	_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ".br") {
			return nil
		}
		for _, n := range names {
			if strings.HasPrefix(d.Name(), n) {
				if info, err := d.Info(); err == nil {
					sum += info.Size()
				}
			}
		}
		return nil
	})
	return sum
}

// weighFile gives a file's size; 0 if it is not there.
func weighFile(path string) int64 {
	info, err := os.Stat(path)
	if err != nil {
		return 0
	}
	return info.Size()
}

// weighAll adds up the hand-written files of the page with these endings, as they are.
func weighAll(dir string, endings ...string) (sum int64) {
	_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			return nil
		}
		if d.IsDir() && (d.Name() == "dist" || d.Name() == "tests") {
			return fs.SkipDir
		}
		if slices.Contains(endings, filepath.Ext(path)) {
			sum += weighFile(path)
		}
		return nil
	})
	return sum
}
