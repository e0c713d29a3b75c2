package fileowner

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyNewFilesGetTheServersUser(t *testing.T) {
	const server = 65532
	top := t.TempDir()
	at := func(name string) string { return filepath.Join(top, name) }
	if os.Mkdir(at("own"), 0o750) != nil || os.Chown(at("own"), server, server+1) != nil {
		t.Skip("needs root")
	}
	create := func(name string) error {
		f, err := OpenFile(at(name), os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o640)
		if err != nil {
			return err
		}
		return f.Close()
	}
	withStore := func(dir string, mode os.FileMode) error {
		return errors.Join(Mkdir(at(dir), 0o700), os.Chmod(at(dir), mode), create(dir+"/meta.a"),
			os.Chown(at(dir+"/meta.a"), server, server+1), create(dir+"/new"))
	}
	if err := errors.Join(create("own/new"), Mkdir(at("own/dir"), 0o750), create("own/dir/new"),
		create("target"), os.Symlink(at("target"), at("own/link")), create("own/link"),
		os.Symlink(top, at("own/up")), create("own/up/outside"),
		withStore("volume", 0o777), withStore("shared", 0o777|os.ModeSticky)); err != nil {
		t.Fatal(err)
	}
	for name, inherits := range map[string]bool{"own/new": true, "own/dir": true, "own/dir/new": true,
		"volume/new": true, "target": false, "outside": false, "shared/new": false} {
		info, err := os.Stat(at(name))
		if err != nil {
			t.Fatal(err)
		}
		if user, group := owner(info); inherits && (user != server || group != server+1) ||
			!inherits && user != 0 {
			t.Errorf("%s belongs to %d:%d", name, user, group)
		}
	}
}
