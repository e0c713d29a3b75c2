package main

// This file collects the documentation that the archives and the Debian package contain, and
// adjusts its links to their layout.

import (
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// deployDir contains the deployment files, which are shipped in the directory deploy.
const deployDir = "scripts/deploy"

// manual returns the manual, the documents that it refers to, and the deployment files. The
// contents of docs go into docsDir, which is "." for the top level.
func manual(docsDir string) ([]file, error) {
	files, err := manualSources()
	if err != nil {
		return nil, err
	}

	// shipped maps the path of a file or directory in the repository to its path in the release.
	shipped := map[string]string{}
	for _, f := range withFolders(files) {
		if rest, ok := strings.CutPrefix(f.name, "docs/"); ok {
			shipped[path.Clean(f.name)] = path.Join(docsDir, rest)
		} else if rest, ok := strings.CutPrefix(f.name, deployDir+"/"); ok {
			shipped[path.Clean(f.name)] = path.Join("deploy", rest)
		} else if path.Dir(f.name) == "." {
			shipped[f.name] = f.name
		}
	}

	for i, f := range files {
		files[i].name = shipped[f.name]
		if path.Ext(f.name) == ".md" {
			files[i].body = []byte(relink(f.name, string(f.body), shipped))
		}
	}
	return files, nil
}

// manualSources returns the documentation files to ship, named by their paths in the repository.
func manualSources() ([]file, error) {
	top, err := read(
		source{"CHANGELOG.md", "CHANGELOG.md", 0o644},
		source{"SECURITY.md", "SECURITY.md", 0o644},
		source{"LICENSE", "LICENSE", 0o644},
	)
	if err != nil {
		return nil, err
	}
	docs, err := readTree("docs")
	if err != nil {
		return nil, err
	}
	deploy, err := readTree(deployDir)
	if err != nil {
		return nil, err
	}
	deploy = slices.DeleteFunc(deploy, func(f file) bool {
		return strings.HasSuffix(f.name, ".go") || strings.Contains(f.name, "_test.")
	})
	return slices.Concat(top, withPrefix("docs", docs), withPrefix(deployDir, deploy)), nil
}

// fileLink matches a relative Markdown link or picture. It captures the picture's "!", the text,
// the path, and the anchor with its "#".
var fileLink = regexp.MustCompile(`(!?)\[([^\[\]]*)\]\(([^):#\s]+)(#[^)]*)?\)`)

// relink returns the text of a page with its links adjusted to the paths in shipped. A link to a
// file that is not shipped, such as source code, becomes plain text that names the file.
func relink(page, text string, shipped map[string]string) string {
	return fileLink.ReplaceAllStringFunc(text, func(link string) string {
		m := fileLink.FindStringSubmatch(link)
		mark, label, anchor := m[1], m[2], m[4]
		target := path.Join(path.Dir(page), m[3])

		if to, ok := shipped[target]; ok {
			rel, _ := filepath.Rel(path.Dir(shipped[page]), to) // both are below the top level
			return fmt.Sprintf("%s[%s](%s%s)", mark, label, filepath.ToSlash(rel), anchor)
		}
		if mark == "!" {
			return link // text cannot replace a picture, so the test of the links must report it
		}
		if strings.Trim(label, "`") == target {
			return label + " (in the source code)"
		}
		return fmt.Sprintf("%s (`%s` in the source code)", label, target)
	})
}
