package main

import (
	"archive/tar"
	"archive/zip"
	"compress/flate"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// filesDir contains the static packaging files.
const filesDir = "scripts/release/files/"

// file is an archive entry. A name that ends with a slash is a directory.
type file struct {
	name string
	mode int64
	body []byte
}

// source maps a path on disk to a name and mode in an archive.
type source struct {
	from, name string
	mode       int64
}

func read(sources ...source) ([]file, error) {
	files := make([]file, len(sources))
	for i, s := range sources {
		body, err := os.ReadFile(s.from)
		if err != nil {
			return nil, err
		}
		files[i] = file{s.name, s.mode, body}
	}
	return files, nil
}

// readTree reads all files under root, sorted by name.
func readTree(root string) (files []file, err error) {
	err = filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		rel, err := filepath.Rel(root, name)
		if err != nil {
			return err
		}
		read, err := read(source{name, filepath.ToSlash(rel), 0o644})
		files = append(files, read...)
		return err
	})
	return files, err
}

// withPrefix returns a copy of files with a directory prepended to each name.
func withPrefix(folder string, files []file) []file {
	moved := make([]file, len(files))
	for i, f := range files {
		moved[i] = file{folder + "/" + f.name, f.mode, f.body}
	}
	return moved
}

// withFolders inserts an entry for each directory before its first file. dpkg requires these
// entries and takes the directory modes from them.
func withFolders(files []file) (all []file) {
	made := map[string]bool{}
	for _, f := range files {
		for i := range len(f.name) - 1 {
			if dir := f.name[:i+1]; f.name[i] == '/' && !made[dir] {
				made[dir] = true
				all = append(all, file{name: dir, mode: 0o755})
			}
		}
		all = append(all, f)
	}
	return all
}

// archive returns the contents of the release archive for the binary's platform.
func (b *binary) archive() ([]file, error) {
	program := "raftarium"
	if b.os == "windows" {
		program += ".exe"
	}
	sources := []source{
		{b.program, program, 0o755},
		{filesDir + "README.txt", "README.txt", 0o644},
		{"static/licenses.txt", "LICENSES.txt", 0o644},
	}
	if b.os == "linux" {
		sources = append(sources,
			source{filesDir + "Containerfile", "container/Containerfile", 0o644})
	}
	files, err := read(sources...)
	if err != nil {
		return nil, err
	}

	if b.os == "linux" {
		files = append(files, file{name: "container/data/", mode: 0o755})
	}

	docs, err := manual("docs")
	return append(files, docs...), err
}

// writeTar writes a tar archive in which all files are owned by root and have the modification time
// at.
func writeTar(to io.Writer, files []file, at time.Time) error {
	w := tar.NewWriter(to)
	for _, f := range withFolders(files) {
		h := &tar.Header{Typeflag: tar.TypeReg, Name: f.name, Mode: f.mode, ModTime: at,
			Size: int64(len(f.body)), Format: tar.FormatGNU}
		if strings.HasSuffix(f.name, "/") {
			h.Typeflag = tar.TypeDir
		}
		if err := w.WriteHeader(h); err != nil {
			return err
		}
		if _, err := w.Write(f.body); err != nil {
			return err
		}
	}
	return w.Close()
}

// gzipLevel is a variable because a test that packs the whole program lowers it.
var gzipLevel = gzip.BestCompression

func writeTarGz(to io.Writer, files []file, at time.Time) error {
	w, err := gzip.NewWriterLevel(to, gzipLevel)
	if err != nil {
		return err
	}
	return errors.Join(writeTar(w, files, at), w.Close())
}

// writeZip writes a zip archive, the format that Windows can open without extra tools.
func writeZip(to io.Writer, files []file, at time.Time) error {
	w := zip.NewWriter(to)
	w.RegisterCompressor(zip.Deflate, func(out io.Writer) (io.WriteCloser, error) {
		return flate.NewWriter(out, flate.BestCompression)
	})
	for _, f := range files {
		part, err := w.CreateHeader(&zip.FileHeader{Name: f.name, Method: zip.Deflate,
			Modified: at.UTC()})
		if err != nil {
			return err
		}
		if _, err := part.Write(f.body); err != nil {
			return err
		}
	}
	return w.Close()
}
