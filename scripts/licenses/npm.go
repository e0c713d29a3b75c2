package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"github.com/raftarium/raftarium/scripts/internal/codemirror"
)

// addNPM adds the licences of the packages in the CodeMirror bundle to all. A published version
// never changes, so the texts that the file already has are reused, and npm is needed only after
// the lock file has changed.
func addNPM(all map[string]string) error {
	packages, err := codemirror.Packages()
	if err != nil {
		return err
	}

	current, _ := os.ReadFile(file) // without the file, all packages are installed
	listed := parse(string(current))
	missing := map[string]string{}
	for dir, version := range packages {
		name := "npm " + strings.TrimPrefix(dir, "node_modules/") + " " + version
		if known := partsOf(listed, name); len(known) > 0 {
			maps.Copy(all, known)
		} else {
			missing[dir] = name
		}
	}
	if len(missing) == 0 {
		return nil
	}

	err = codemirror.WithPackages(context.Background(), func(root string) error {
		for dir, name := range missing {
			if err := add(all, name, filepath.Join(root, dir), ""); err != nil {
				return err
			}
			if len(partsOf(all, name)) == 0 {
				return fmt.Errorf("%s has no licence file", name)
			}
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("reading the licences of the npm packages that %s lacks: %w", file, err)
	}
	return nil
}

// partsOf returns the texts of one dependency.
func partsOf(texts map[string]string, name string) map[string]string {
	found := maps.Clone(texts)
	maps.DeleteFunc(found, func(part, _ string) bool { return !strings.HasPrefix(part, name+": ") })
	return found
}

// parse returns the texts in the contents of licenses.txt, keyed by dependency and file.
func parse(contents string) map[string]string {
	texts := map[string]string{}
	for _, section := range strings.Split(contents, "\n"+separator+"\n")[1:] {
		parts, text, _ := strings.Cut(section, "\n\n")
		for part := range strings.SplitSeq(parts, "\n") {
			texts[part] = strings.TrimSpace(text)
		}
	}
	return texts
}
