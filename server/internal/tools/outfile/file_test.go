package outfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// existing creates a file in a directory of its own, and returns its path.
func existing(t *testing.T, contents string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "out")
	must(t, os.WriteFile(path, []byte(contents), 0o644))
	return path
}

// wantOnly checks that path has the given contents, and is the only file in its directory.
func wantOnly(t *testing.T, path, contents string) {
	t.Helper()
	if got, err := os.ReadFile(path); err != nil || string(got) != contents {
		t.Errorf("the file has %.40q (%v), want %.40q", got, err, contents)
	}
	if entries, _ := os.ReadDir(filepath.Dir(path)); len(entries) != 1 {
		t.Errorf("the directory has %v", entries)
	}
}

func isProtected(err error) bool {
	_, ok := errors.AsType[*ProtectedError](err)
	return ok
}

func TestOnlyTextIsReplacedWithoutForce(t *testing.T) {
	for old, protected := range map[string]bool{
		"":                                   false,
		"<svg>raftarium-trace</svg>":         false,
		`{"displayTimeUnit":"ms"}`:           false,
		"x" + strings.Repeat("é", headBytes): false,
		"RAFTTRC1":                           true,
		"RFTBACK2":                           true,
		`{"format":"raftarium-trace"}`:       true,
		"\x1f\x8b\x08":                       true,
		"\xff\xfe{\x00":                      true,
		"a tar header\x00":                   true,
		"-----BEGIN AGE ENCRYPTED FILE-----": true,
		"\ufeff\r\n{\"major\": 1, \"format\": \"raftarium-trace\"}": true,
	} {
		target := Target{Path: existing(t, old)}
		err := target.WriteFile([]byte("new"), Shared)
		if isProtected(err) != protected || isProtected(target.Check()) != protected {
			t.Errorf("replacing %.40q: %v", old, err)
		}

		if protected {
			wantOnly(t, target.Path, old)
			target.Force = true
			must(t, target.WriteFile([]byte("new"), Shared))
		}
		wantOnly(t, target.Path, "new")
	}
}

func TestOnlyNewProtectsText(t *testing.T) {
	target := Target{Path: existing(t, "notes"), OnlyNew: true}
	if err := target.WriteFile(nil, Shared); !isProtected(err) {
		t.Error(err)
	}
	wantOnly(t, target.Path, "notes")
}

func TestADiscardedFileReplacesNothing(t *testing.T) {
	target := Target{Path: existing(t, "RAFTTRC1 old"), Force: true}
	f, err := target.Create(Shared)
	must(t, err)
	_, err = f.Write([]byte("half"))
	must(t, err)

	f.Discard()
	wantOnly(t, target.Path, "RAFTTRC1 old")
}

func TestATargetReplacesOnlyItsOwnRecording(t *testing.T) {
	target := Target{Path: existing(t, "")}
	must(t, target.WriteFile([]byte("RAFTTRC1 first"), Shared))
	must(t, target.WriteFile([]byte("RAFTTRC1 second"), Shared))

	must(t, os.Rename(existing(t, "RFTBACK1"), target.Path))
	if err := target.WriteFile([]byte("RAFTTRC1 third"), Shared); !isProtected(err) {
		t.Error(err)
	}
	wantOnly(t, target.Path, "RFTBACK1")
}

func TestAPublishedFileGrowsUnderItsName(t *testing.T) {
	target := Target{Path: existing(t, "old")}
	f, err := target.Create(Shared)
	must(t, err)
	_, err = f.Write([]byte("header"))
	must(t, err)

	open, err := f.Publish()
	must(t, err)
	f.Discard()
	_, err = open.WriteString(" event")
	must(t, errors.Join(err, open.Close()))
	wantOnly(t, target.Path, "header event")
}

func skipOnWindows(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs Unix modes, links and devices")
	}
}

func TestLinksAreFollowed(t *testing.T) {
	skipOnWindows(t)
	file := existing(t, "RAFTTRC1")
	target := Target{Path: filepath.Join(t.TempDir(), "link")}
	relative, err := filepath.Rel(filepath.Dir(target.Path), file)
	must(t, err)
	must(t, os.Symlink(relative, target.Path))

	if err := target.WriteFile([]byte("new"), Shared); !isProtected(err) {
		t.Error(err)
	}
	target.Force = true
	must(t, target.WriteFile([]byte("new"), Shared))
	wantOnly(t, file, "new")

	must(t, os.Remove(file))
	must(t, target.WriteFile([]byte("through a dangling link"), Shared))
	wantOnly(t, file, "through a dangling link")
}

func TestAReplacedFileGainsNoPermission(t *testing.T) {
	skipOnWindows(t)
	for _, c := range []struct{ old, mode, want fs.FileMode }{
		{0o664, Shared, 0o664}, {0o600, Shared, 0o600}, {0o664, Private, 0o600},
	} {
		target := Target{Path: existing(t, "old")}
		must(t, os.Chmod(target.Path, c.old))
		must(t, target.WriteFile(nil, c.mode))

		info, err := os.Stat(target.Path)
		must(t, err)
		if info.Mode().Perm() != c.want {
			t.Errorf("%v replaced with %v has %v, want %v", c.old, c.mode, info.Mode(), c.want)
		}
	}
}

func TestDevicesAndDescriptorsAreWrittenDirectly(t *testing.T) {
	skipOnWindows(t)
	null := Target{Path: os.DevNull, OnlyNew: true}
	must(t, errors.Join(null.Check(), null.WriteFile([]byte("x"), Private)))

	log, err := os.OpenFile(existing(t, "before "), os.O_WRONLY|os.O_APPEND, 0)
	must(t, err)
	descriptor := Target{Path: fmt.Sprintf("/dev/fd/%d", log.Fd())}
	must(t, descriptor.WriteFile([]byte("output"), Shared))
	_, err = log.WriteString(" after")
	must(t, errors.Join(err, log.Close()))
	wantOnly(t, log.Name(), "before output after")
}
