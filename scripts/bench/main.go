// Command bench prints sizes of the built page that scripts/build-wasm does not report.
package main

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

func main() {
	root := "static"
	// What the browser needs before it can show the poster: the page, its styles, the theme.
	poster := weighFile(filepath.Join(root, "index.html")) +
		weighFile(filepath.Join(root, "dist", "page.css")) +
		weighFile(filepath.Join(root, "start", "before-paint.js"))
	fmt.Printf("%-28s %9d of %9d\n", "poster, not compressed", poster, 100_000)
	fmt.Printf("%-28s %9d\n", "modules, not compressed", weighAll(root, ".js"))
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
