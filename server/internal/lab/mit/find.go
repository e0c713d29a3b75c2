package mit

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Limits of the search, which must stay cheap in a home directory.
const (
	maxDepth       = 5
	maxDirectories = 3000
)

var (
	// makeDeclaration matches the lab's constructor. It differs from those of the other labs in its
	// name, and from that of the earlier Paxos lab in its first parameter.
	makeDeclaration = regexp.MustCompile(`(?m)^func Make\([^)]*ClientEnd`)
	// renamedMake matches a function that has the parameters of Make under another name.
	renamedMake = regexp.MustCompile(
		`(?m)^func ([A-Z]\w*)\(\s*\w+ \[\]\*labrpc\.ClientEnd[^)]*Persister[^)]*chan[^)]*ApplyMsg`)
)

// constructorIn returns the name of the lab's constructor if a file declares it, and "" if not.
func constructorIn(text []byte) string {
	if !bytes.Contains(text, []byte("ClientEnd")) {
		return ""
	}
	if makeDeclaration.Match(text) {
		return "Make"
	}
	if match := renamedMake.FindSubmatch(text); match != nil {
		return string(match[1])
	}
	return ""
}

// Find returns the directory of the Raft package in or below path, which may be a checkout of the
// course, its src directory, the package itself, or a directory a few levels above a checkout. If
// there are several, it prefers the names that the course uses, then the shallowest, and then the
// one with the most code.
func Find(path string) (dir string, ok bool) {
	if packageSize(path) > 0 {
		return path, true
	}
	var others []string
	level := []string{path}
	for depth := 0; depth < maxDepth && len(others) < maxDirectories; depth++ {
		var named, next []string
		for _, parent := range level {
			next = append(next, subdirectories(parent)...)
			if len(next) >= maxDirectories {
				break
			}
		}
		for _, child := range next {
			if name := filepath.Base(child); name == "raft" || name == "raft1" {
				named = append(named, child)
			} else if strings.Contains(strings.ToLower(name), "raft") {
				others = append(others, child)
			}
		}
		if dir, ok := largest(named); ok {
			return dir, true
		}
		level = next
	}
	return largest(others)
}

func subdirectories(dir string) (paths []string) {
	entries, _ := os.ReadDir(dir) // an unreadable directory has no package that could be built
	for _, entry := range entries {
		name := entry.Name()
		if entry.IsDir() && name[0] != '.' &&
			!slices.Contains([]string{"vendor", "node_modules", "testdata"}, name) {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return paths
}

func largest(dirs []string) (best string, ok bool) {
	bestSize := 0
	for _, dir := range dirs {
		if size := packageSize(dir); size > bestSize {
			best, bestSize = dir, size
		}
	}
	return best, bestSize > 0
}

// packageSize returns the bytes of Go code in dir, or 0 if that is not the lab's package.
func packageSize(dir string) int {
	size, found := 0, false
	for _, path := range goFiles(dir) {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		text, _ := os.ReadFile(path)
		size += len(text)
		found = found || constructorIn(text) != ""
	}
	if !found {
		return 0
	}
	return size
}

// goFiles returns the paths of the files in dir that the go command considers.
func goFiles(dir string) (paths []string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		name := entry.Name()
		if strings.HasSuffix(name, ".go") && !entry.IsDir() && name[0] != '.' && name[0] != '_' {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return paths
}
