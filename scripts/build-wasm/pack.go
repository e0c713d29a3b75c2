package main

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/andybalholm/brotli"

	"github.com/raftarium/raftarium/internal/system/atomicfile"
	"github.com/raftarium/raftarium/internal/system/inuse"
)

// brotliLevel is the strongest: slow to make, as quick as any to read.
const brotliLevel = 11

// smallest is the size in bytes below which a copy would save nothing.
const smallest = 256

// packer makes one kind of compressed copy.
type packer struct {
	suffix string
	open   func(io.Writer) (io.WriteCloser, error)
}

var packers = [...]packer{
	{".br", func(w io.Writer) (io.WriteCloser, error) {
		o := brotli.WriterOptions{Quality: brotliLevel, LGWin: 24}
		return brotli.NewWriterOptions(w, o), nil
	}},
	{".gz", func(w io.Writer) (io.WriteCloser, error) {
		return gzip.NewWriterLevel(w, gzip.BestCompression)
	}},
}

// pagePacker compresses the hundreds of generated HTML pages, which take minutes at brotliLevel.
var pagePacker = packer{".br", func(w io.Writer) (io.WriteCloser, error) {
	return brotli.NewWriterLevel(w, 9), nil
}}

// packersOf returns the packers that make the copies of a file, with Brotli first.
func packersOf(name string) []packer {
	switch {
	case isStoredPage(name):
		return []packer{pagePacker}
	case filepath.Ext(name) == ".html":
		return []packer{pagePacker, packers[1]}
	}
	return packers[:]
}

// pack makes the compressed copies of all files of the page: of the programs beside them, where
// people look for their sizes; of all others in packedDir, by hash. It returns the size of each
// download.
func pack(root, cache string) (downloadSizes, error) {
	page := filepath.Join(root, "static")
	packed := filepath.Join(page, filepath.FromSlash(packedDir))
	if err := inuse.RemoveAll(packed); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(packed, 0o755); err != nil {
		return nil, err
	}
	sizes := downloadSizes{}
	err := walkPage(root, func(name string, body []byte) error {
		n, err := packFile(filepath.Join(page, name), body, packed, cache)
		sizes[budgetOf(name)] += n
		return err
	})
	return sizes, err
}

// compressedPrograms returns the paths of the programs in dist that have a gzip copy, without the
// suffix of that copy.
func compressedPrograms(dist string) []string {
	names, _ := fs.Glob(os.DirFS(dist), "*.wasm.gz") // the pattern is valid
	for i, name := range names {
		names[i] = filepath.Join(dist, strings.TrimSuffix(name, ".gz"))
	}
	return names
}

// removeUncompressed removes the programs that have compressed copies, so that the server binary
// does not embed them. Package static serves them from the copies.
func removeUncompressed(dist string) error {
	for _, program := range compressedPrograms(dist) {
		if err := inuse.Remove(program); err != nil {
			return err
		}
	}
	return nil
}

// restoreUncompressed undoes removeUncompressed, because the steps of a build read the programs.
func restoreUncompressed(dist string) error {
	for _, program := range compressedPrograms(dist) {
		if _, err := os.Stat(program); err == nil {
			continue
		}
		body, err := readGzip(program + ".gz")
		if err != nil {
			return fmt.Errorf("restoring %s: %w; run 'make clean'", program, err)
		}
		if err := atomicfile.Replace(program, body, 0o644, nil); err != nil {
			return err
		}
	}
	return nil
}

// walkPage calls visit for each compressible file of the page, with its path relative to static.
func walkPage(root string, visit func(name string, body []byte) error) error {
	page := os.DirFS(filepath.Join(root, "static"))
	return fs.WalkDir(page, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !wanted("static/"+name) ||
			strings.HasPrefix(name, "testdata/") {
			return err
		}
		body, err := readUnpacked(filepath.Join(root, "static", name))
		if err != nil {
			return err
		}
		return visit(name, body)
	})
}

// cacheIn returns the directory of cached build outputs: compressed copies, and the go.mod of
// the stage. It is the user's own where none is named.
func cacheIn(cache string) (string, error) {
	if cache == "" {
		base, err := os.UserCacheDir()
		if err != nil {
			return "", fmt.Errorf("finding the cache: %w", err)
		}
		cache = filepath.Join(base, "raftarium")
	}
	cache = mustAbs(cache)
	if err := os.MkdirAll(cache, 0o755); err != nil {
		return "", fmt.Errorf("making the cache %s: %w", cache, err)
	}
	return cache, nil
}

// wanted are the files that browsers ask for and that shrink.
func wanted(name string) bool {
	switch filepath.Ext(name) {
	case ".html", ".js", ".json", ".wasm", ".svg":
		return true
	case ".txt":
		return !strings.Contains(filepath.ToSlash(name), catalogDir)
	case ".css":
		name = filepath.ToSlash(name) // the panels' are joined in the page's one
		return strings.HasSuffix(name, "/"+sheetName) || strings.Contains(name, "/features/") ||
			strings.Contains(name, "ask/assets/")
	}
	return isStoredPage(name)
}

// packFile makes all copies of one file and says how long the first of them is.
func packFile(name string, body []byte, packed, cache string) (int, error) {
	if len(body) < smallest {
		return len(body), nil
	}
	first := 0
	for _, p := range packersOf(name) {
		copied, err := compressed(body, p, cache)
		if err != nil {
			return 0, fmt.Errorf("compressing %s: %w", name, err)
		}
		to := name + p.suffix
		if !strings.HasSuffix(name, ".wasm") {
			to = filepath.Join(packed, hash(body)+p.suffix)
		} else {
			fmt.Printf("%-40s %9d bytes\n", filepath.Base(to), len(copied))
		}
		if err := writeChanged(to, copied); err != nil {
			return 0, err
		}
		if first == 0 {
			first = len(copied)
		}
	}
	return first, nil
}

// packedBy names the versions of Go and brotli. Another one may pack the same content differently,
// and a release must not depend on what an earlier build left in the cache.
var packedBy = func() string {
	by := runtime.Version()
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range info.Deps {
			if m.Path == "github.com/andybalholm/brotli" {
				by += "-" + m.Version
			}
		}
	}
	return hash([]byte(by))
}()

// compressed takes a copy from the cache, or makes it and puts it there.
func compressed(body []byte, p packer, cache string) ([]byte, error) {
	kept := filepath.Join(cache, hash(body)+"-"+packedBy+p.suffix)
	if copied, err := os.ReadFile(kept); err == nil && len(copied) > 0 {
		return copied, nil
	}
	var b bytes.Buffer
	w, err := p.open(&b)
	if err != nil {
		return nil, err
	}
	if _, err := w.Write(body); err != nil {
		return nil, err
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	return b.Bytes(), keep(kept, b.Bytes())
}

// keep writes beside and renames, so that a build that was stopped leaves no half copy.
func keep(name string, body []byte) error {
	half, err := os.CreateTemp(filepath.Dir(name), "half-*")
	if err != nil {
		return err
	}
	defer os.Remove(half.Name())
	if _, err := half.Write(body); err != nil {
		half.Close()
		return err
	}
	if err := half.Close(); err != nil {
		return err
	}
	return inuse.Rename(half.Name(), name)
}
