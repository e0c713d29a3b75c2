// Command release builds the release artifacts in dist/: an archive for each platform, Debian
// packages, the static site, the licences and checksums. 'make release' runs it with the pinned Go
// version. The output is reproducible: it depends only on the commit.
package main

import (
	"crypto/sha256"
	"debug/buildinfo"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

const out = "dist"

// platforms lists the release targets.
var platforms = []struct{ os, arch string }{
	{"linux", "amd64"}, {"linux", "arm64"}, {"darwin", "amd64"}, {"darwin", "arm64"},
	{"windows", "amd64"},
}

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

func run() error {
	work, err := os.MkdirTemp("", "raftarium-release-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)

	if err := command(nil, "go", "run", "./scripts/licenses", "-check"); err != nil {
		return err
	}
	site := filepath.Join(work, "site")
	err = command(nil, "go", "run", "./scripts/build-wasm", "-release", "-site", site)
	if err != nil {
		return err
	}

	if err := errors.Join(os.RemoveAll(out), os.MkdirAll(out, 0o755)); err != nil {
		return err
	}

	// Package each binary while the next one is being compiled.
	var packing sync.WaitGroup
	failed := make([]error, len(platforms)+1)
	for i, p := range platforms {
		b, err := build(work, p.os, p.arch)
		if err != nil {
			packing.Wait()
			return err
		}
		if i == 0 {
			packing.Go(func() { failed[len(platforms)] = b.packSite(site) })
		}
		packing.Go(func() { failed[i] = b.pack() })
	}

	packing.Wait()
	if err := errors.Join(failed...); err != nil {
		return err
	}
	return writeChecksums()
}

// binary is the compiled raftarium executable for one platform.
type binary struct {
	os, arch string
	program  string    // path of the executable
	version  string    // as 'raftarium version' prints it, without the v
	time     time.Time // commit time; used as the mtime of all archived files
}

// build compiles raftarium for a platform, and reads the version and commit time from its build
// info.
func build(work, system, arch string) (*binary, error) {
	b := &binary{os: system, arch: arch, program: filepath.Join(work, system+"-"+arch)}
	env := []string{"GOOS=" + system, "GOARCH=" + arch}
	err := command(env, "go", "build", "-trimpath", "-buildvcs=true", "-ldflags=-s -w",
		"-o", b.program, "./server/cmd/raftarium")
	if err != nil {
		return nil, err
	}
	info, err := buildinfo.ReadFile(b.program)
	if err != nil {
		return nil, fmt.Errorf("reading the version of the program for %s/%s: %w", system,
			arch, err)
	}
	b.version = strings.TrimPrefix(info.Main.Version, "v")
	for _, s := range info.Settings {
		if s.Key == "vcs.time" {
			b.time, err = time.Parse(time.RFC3339, s.Value)
		}
	}
	if err != nil || b.time.IsZero() || b.version == "" || b.version == "(devel)" {
		return nil, fmt.Errorf("the program for %s/%s does not know its version and commit: "+
			"build in a clone made by git", system, arch)
	}
	return b, nil
}

// pack writes the binary's release archive and, for Linux, its Debian package.
func (b *binary) pack() error {
	folder := fmt.Sprintf("raftarium-%s-%s-%s", b.version, b.os, b.arch)
	files, err := b.archive()
	if err != nil {
		return err
	}
	write, suffix := writeTarGz, ".tar.gz"
	if b.os == "windows" {
		write, suffix = writeZip, ".zip"
	}
	if err := create(folder+suffix, func(f *os.File) error {
		return write(f, withPrefix(folder, files), b.time)
	}); err != nil || b.os != "linux" {
		return err
	}
	return create(fmt.Sprintf("raftarium_%s_%s.deb", debianVersion(b.version), b.arch),
		func(f *os.File) error { return b.writeDeb(f) })
}

// packSite writes the archive of the static site.
func (b *binary) packSite(site string) error {
	files, err := readTree(site)
	if err != nil {
		return err
	}
	name := "raftarium-" + b.version + "-site"
	return create(name+".tar.gz", func(f *os.File) error {
		return writeTarGz(f, withPrefix(name, files), b.time)
	})
}

// writeChecksums writes LICENSES.txt, and then SHA256SUMS with the checksums of all artifacts.
func writeChecksums() error {
	text, err := os.ReadFile("static/licenses.txt")
	if err == nil {
		err = os.WriteFile(filepath.Join(out, "LICENSES.txt"), text, 0o644)
	}
	if err != nil {
		return err
	}
	files, err := readTree(out)
	if err != nil {
		return err
	}
	var list strings.Builder
	for _, f := range files {
		fmt.Fprintf(&list, "%x  %s\n", sha256.Sum256(f.body), f.name)
		fmt.Printf("%9d  %s\n", len(f.body), filepath.Join(out, f.name))
	}
	return os.WriteFile(filepath.Join(out, "SHA256SUMS"), []byte(list.String()), 0o644)
}

// create creates the named file in dist and fills it by calling write.
func create(name string, write func(*os.File) error) error {
	f, err := os.Create(filepath.Join(out, name))
	if err != nil {
		return err
	}
	if err := errors.Join(write(f), f.Close()); err != nil {
		return fmt.Errorf("writing %s: %w", f.Name(), err)
	}
	return nil
}

// command runs a program with additional environment variables and passes its output through.
func command(env []string, name string, args ...string) error {
	cmd := exec.Command(name, args...)
	cmd.Env = append(os.Environ(), env...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w", strings.Join(append(env, cmd.Args...), " "), err)
	}
	return nil
}
