package hints

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOnlyOthersFilesAreRefused(t *testing.T) {
	own := func(name string) bool { return strings.HasPrefix(name, "own") }
	for files, says := range map[string]string{
		"":                                "",
		"own1 own2":                       "",
		"own1 .hidden lost+found":         "",
		"a.txt own1":                      "holds other files (a.txt); use an empty or a new one",
		"a b c d e":                       "(a, b, c and 2 more)",
		"Own":                             "(Own)",
		".hidden lost+found lost+found-1": "(lost+found-1)",
	} {
		dir := t.TempDir()
		for name := range strings.FieldsSeq(files) {
			if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		err := Folder(dir, own)
		if says == "" && err != nil || says != "" && (err == nil || !strings.Contains(err.Error(), says) ||
			!strings.Contains(err.Error(), "--data "+filepath.Join(dir, "raftarium"))) {
			t.Errorf("%q: %v, want %q", files, err, says)
		}
	}
	if err := Folder(filepath.Join(t.TempDir(), "none"), own); err != nil {
		t.Errorf("a directory that does not exist: %v", err)
	}
}
