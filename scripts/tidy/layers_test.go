package tidy

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The tree in ARCHITECTURE.md is the source of the layers, so that the document and the tests cannot
// differ.

const maxLayers = 9

var (
	layerLine  = regexp.MustCompile(`^Layer \d+: `)
	folderLine = regexp.MustCompile(`^((?:  )*)([a-z0-9/-]+)(?:  +\S.*)?$`)
)

// tree is the tree of folders in ARCHITECTURE.md.
type tree struct {
	layers   int
	top      []string // the folders of the layers, lowest first
	inServer []string // the folders directly below server, lowest first
	all      []string // every folder that has a line
}

func readTree(t *testing.T) (tr tree) {
	_, block, _ := strings.Cut(layersSection(t), "```text\n")
	block, _, _ = strings.Cut(block, "```")

	var parents []string
	for line := range strings.SplitSeq(strings.TrimSpace(block), "\n") {
		if layerLine.MatchString(line) {
			tr.layers++
			continue
		}
		m := folderLine.FindStringSubmatch(line)
		if m == nil {
			if line != "" {
				t.Errorf("ARCHITECTURE.md: want a layer or a folder in the tree, got %q", line)
			}
			continue
		}

		depth := len(m[1]) / 2
		parents = append(parents[:depth], m[2])
		folder := path.Join(parents...)
		tr.all = append(tr.all, folder)
		if depth == 0 {
			tr.top = append(tr.top, folder)
		} else if depth == 1 && parents[0] == "server" {
			tr.inServer = append(tr.inServer, folder)
		}
	}
	return tr
}

// isTestCode reports whether a package is in a folder named testenv. Like the files *_test.go, such
// a package may import from any layer, and no program may link it.
func isTestCode(name string) bool { return slices.Contains(strings.Split(name, "/"), "testenv") }

// placeIn returns the index of the folder that contains a package, or -1.
func placeIn(folders []string, name string) int {
	return slices.IndexFunc(folders, func(folder string) bool { return under(name, folder) })
}

// placeInServer is like placeIn for the folders below server. Package server itself comes directly
// before server/hub, which imports it.
func (tr *tree) placeInServer(name string) int {
	if name == "server" {
		return 2*slices.Index(tr.inServer, "server/hub") - 1
	}
	return 2 * placeIn(tr.inServer, name)
}

func TestTheLayersAreWholeFolders(t *testing.T) {
	tr := readTree(t)
	if tr.layers == 0 || tr.layers > maxLayers {
		t.Errorf("ARCHITECTURE.md has %d layers, want 1 to %d", tr.layers, maxLayers)
	}
	for i, folder := range tr.top {
		for _, other := range tr.top[i+1:] {
			if under(folder, other) || under(other, folder) {
				t.Errorf("ARCHITECTURE.md: %s and %s overlap", folder, other)
			}
		}
	}
}

// A total order of the folders also rules out import cycles between them.
func TestImportsFollowTheLayers(t *testing.T) {
	tr := readTree(t)
	for _, env := range platforms {
		for _, p := range list(t, env) {
			from := p.name()
			if isTestCode(from) {
				continue
			}
			if placeIn(tr.top, from) < 0 {
				t.Fatalf("%s is in none of the layers of ARCHITECTURE.md", from)
			}

			for _, imp := range p.Imports {
				to, ours := strings.CutPrefix(imp, module)
				if !ours {
					continue
				}
				isUpward := placeIn(tr.top, to) > placeIn(tr.top, from)
				if under(from, "server") && under(to, "server") {
					isUpward = tr.placeInServer(to) > tr.placeInServer(from)
				}
				if isUpward {
					t.Errorf("%s may not import %s, which comes later in the tree of ARCHITECTURE.md; "+
						"move the code that they share to an earlier folder", from, to)
				}
				if isTestCode(to) && !under(from, "scripts") {
					t.Errorf("%s may not import %s, which is only for tests", from, to)
				}
			}
		}
	}
}

// summarized are the folders whose packages need no lines of their own in the tree.
var summarized = []string{"scripts", "server/adapter", "server/example", "wasm/etcd", "wasm/film",
	"internal/lab/quickjs", "internal/lab/reference", "internal/lab/runner/mit",
	"internal/lab/runner/wasi", "internal/runs/export", "server/internal/auth/tlsconfig",
	"server/internal/tools/attach/probe"}

func TestTheTreeShowsEveryPackage(t *testing.T) {
	tr := readTree(t)
	for _, folder := range tr.all {
		if _, err := os.Stat("../../" + folder); err != nil {
			t.Errorf("the tree in ARCHITECTURE.md has a folder that does not exist: %v", err)
		}
	}
	for _, env := range platforms {
		for _, p := range list(t, env) {
			name := p.name()
			if !isTestCode(name) && !slices.Contains(tr.all, name) && !under(name, summarized...) {
				t.Errorf("add %s to the tree in ARCHITECTURE.md", name)
			}
		}
	}
}
