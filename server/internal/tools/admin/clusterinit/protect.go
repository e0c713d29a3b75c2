package clusterinit

// This file prevents other commands from damaging the files of a cluster.

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftarium/raftarium/server/internal/tools/admin/certnames"
)

// CheckAuthorityDir returns an error if dir has no authority, and creating one there would give a
// cluster a second authority, which its servers do not trust.
func CheckAuthorityDir(dir string) error {
	if contains(dir, "ca.key") {
		return nil
	}
	path, _ := filepath.Abs(dir) // if this fails, so does creating the authority
	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		path = resolveLinks(path)
		isCluster := slices.ContainsFunc([]string{ClientFolder, "s[1-9]"}, func(s string) bool {
			return contains(path, s+"/ca.crt") && contains(path, s+"/"+SettingsFile)
		})
		if isCluster || contains(dir, AuthorityFolder+"/ca.key") {
			return fmt.Errorf("%s has no ca.key, and the cluster in %s would not trust a new "+
				"authority; name the folder with its ca.key, which is %s unless you have moved "+
				"it; to create another authority, name a directory outside the cluster's", dir,
				path, filepath.Join(path, AuthorityFolder))
		}
	}
	return nil
}

// CheckOutput returns an error if writing to path would overwrite a key, a certificate, or another
// file that Create has written.
func CheckOutput(path string) error {
	const maxSize = 1 << 20 // larger files are recordings or backups
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > maxSize {
		return nil
	}
	text, _ := os.ReadFile(path) // an unreadable file is judged by its name
	target := resolveLinks(path)
	ours := []string{certnames.RecordFile, SettingsFile, "ca.key", "secret", "token"}
	if bytes.HasPrefix(text, []byte("-----BEGIN")) ||
		(slices.Contains(ours, filepath.Base(target)) && contains(filepath.Dir(target), "ca.crt")) {
		return fmt.Errorf("%s holds a key, a certificate or a cluster's settings, and is never "+
			"overwritten: name another output file", path)
	}
	return nil
}

// contains reports whether a file in dir matches a glob pattern.
func contains(dir, pattern string) bool {
	matches, _ := fs.Glob(os.DirFS(dir), pattern)
	return len(matches) > 0
}

// resolveLinks returns path without symbolic links, or unchanged if it does not exist.
func resolveLinks(path string) string {
	target, _ := filepath.EvalSymlinks(path)
	return cmp.Or(target, path)
}
