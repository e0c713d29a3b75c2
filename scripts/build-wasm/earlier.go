package main

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/lesson"
	"github.com/raftarium/raftarium/internal/system/inuse"
)

// earlierDir is the directory under static with one subdirectory per earlier simulation version
// (sim.Version). Each holds the files needed to replay that version's links: the kit (the
// WebAssembly program that can open any run), the matching wasm_exec.js, and the lessons and
// exhibits of that version.
const earlierDir = "earlier"

// kitName is the file name of an earlier version's gzipped WebAssembly program (see earlierDir). It
// avoids the suffix .gz, because some hosts serve such files with Content-Encoding, and the browser
// would then decompress the file before the page does.
const kitName = "kit.bin"

// earlier returns the versions archived in earlierDir, in ascending order.
func earlier(root string) ([]int, error) {
	entries, err := os.ReadDir(filepath.Join(root, "static", earlierDir))
	if err != nil && !os.IsNotExist(err) {
		return nil, fmt.Errorf("listing the engines of earlier versions: %w", err)
	}
	versions := []int{}
	for _, e := range entries {
		if v, err := strconv.Atoi(e.Name()); err == nil && e.IsDir() {
			versions = append(versions, v)
		}
	}
	slices.Sort(versions)
	return versions, nil
}

// archiveEngine builds a commit's kit, the WebAssembly program that can open any run, and saves it
// under earlierDir. It uses that commit's own build script. The output is reproducible for a given
// commit and Go version.
func archiveEngine(root, commit string) error {
	tree, err := os.MkdirTemp("", "raftarium-earlier-*")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tree)
	if err := checkOut(root, commit, tree); err != nil {
		return fmt.Errorf("reading commit %s: %w", commit, err)
	}

	dist := filepath.Join(tree, "static", "dist")
	if err := buildKit(tree, dist); err != nil {
		return fmt.Errorf("building the kit of commit %s: %w", commit, err)
	}
	files, version, err := engineFiles(dist)
	if err != nil {
		return fmt.Errorf("reading what commit %s built: %w", commit, err)
	}

	to := filepath.Join(root, "static", earlierDir, strconv.Itoa(version))
	total := 0
	for name, body := range files {
		if err := putFile(filepath.Join(to, name), body); err != nil {
			return err
		}
		total += len(body)
	}
	fmt.Printf("%-40s %9d bytes, from commit %s\n", to, total, commit)
	return nil
}

// checkOut extracts the files of a commit into the directory to.
func checkOut(root, commit, to string) error {
	archive := filepath.Join(to, "tree.tar")
	for _, args := range [][]string{
		{"git", "-C", root, "archive", "--format=tar", "--output=" + archive, commit},
		{"tar", "-x", "-f", archive, "-C", to},
	} {
		if out, err := exec.Command(args[0], args[1:]...).CombinedOutput(); err != nil {
			return fmt.Errorf("%s: %w\n%s", args[0], err, out)
		}
	}
	return inuse.Remove(archive)
}

// buildKit builds only the kit, the WebAssembly program that can open any run, in the checkout at
// tree. It first writes a manifest and empty files for the other WebAssembly programs, so that the
// build treats them as already built.
func buildKit(tree, dist string) error {
	var m Manifest
	for i, p := range m.all() {
		if p == &m.Kit {
			continue
		}
		p.File = programs[i].name + "-0.wasm"
		if err := putFile(filepath.Join(dist, p.File), nil); err != nil {
			return err
		}
	}
	if err := writeManifest(dist, m); err != nil {
		return err
	}

	// Keep the line tables, because the commit's build script may not know their layout in the
	// installed version of Go. engineFiles removes them afterwards.
	cmd := exec.Command("go", "run", "./scripts/build-wasm", "-only", "kit", "-lines")
	cmd.Dir = tree
	cmd.Env = append(os.Environ(), "GOFLAGS=", "GOWORK=off", "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	return nil
}

// engineFiles reads the files to archive from dist. It returns them by name, along with their
// simulation version.
func engineFiles(dist string) (files map[string][]byte, version int, err error) {
	files = map[string][]byte{}
	for _, name := range []string{"wasm_exec.js", scenariosName, museumName} {
		if files[name], err = os.ReadFile(filepath.Join(dist, name)); err != nil {
			return nil, 0, err
		}
	}
	program, err := os.ReadFile(filepath.Join(dist, readManifest(dist).Kit.File))
	if err != nil {
		return nil, 0, err
	}
	program = stripped(options{}, "wasm/kit", program)
	if files[kitName], err = gzipped(program); err != nil {
		return nil, 0, err
	}
	var tours []lesson.Lesson
	if err := json.Unmarshal(files[scenariosName], &tours); err != nil || len(tours) == 0 {
		return nil, 0, fmt.Errorf("%s has no scenarios: %w", scenariosName, err)
	}
	version, err = versionIn(tours[0].URI)
	return files, version, err
}

func gzipped(body []byte) ([]byte, error) {
	var b bytes.Buffer
	w, err := gzip.NewWriterLevel(&b, gzip.BestCompression)
	if err != nil {
		return nil, err
	}
	if _, err := w.Write(body); err != nil {
		return nil, err
	}
	err = w.Close()
	return b.Bytes(), err
}

// versionIn returns the simulation version of a share link. The version is the second byte of the
// encoded run, after the format byte. rulesOf in static/addresses/uri.js does the same for the
// page.
func versionIn(link string) (int, error) {
	_, run, _ := strings.Cut(link, "run=")
	run, _, _ = strings.Cut(run, "&")
	b, err := base64.RawURLEncoding.DecodeString(run)
	if err != nil || len(b) < 2 || b[0] != 1 || b[1] >= 0x80 {
		return 0, fmt.Errorf("%.80s is not a link that names its version", link)
	}
	return int(b[1]), nil
}
