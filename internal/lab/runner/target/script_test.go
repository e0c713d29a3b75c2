package target

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/raftarium/raftarium/internal/lab/levels"
)

func writeScript(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "my raft.js")
	if err := os.WriteFile(path, []byte(content), 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

func inUTF16(text string) string {
	encoded := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(text)) {
		encoded = append(encoded, byte(unit), byte(unit>>8))
	}
	return string(encoded)
}

func TestScriptIsReadAsPeopleSaveIt(t *testing.T) {
	// In UTF-16 the file has more than 64 KiB, but the limit applies to its text.
	clean := levels.Final().Solution() + "// " + strings.Repeat("ä.", 15_000) + "\n"
	crlf := strings.ReplaceAll(clean, "\n", "\r\n")
	for name, content := range map[string]string{"BOM": "\uFEFF" + crlf, "UTF-16": inUTF16(crlf)} {
		path := writeScript(t, content)
		program, err := (&Target{Path: path}).Build(t.Context())
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		info := program.Info()
		if text, _ := info.Source("my raft.js"); text != clean || info.Sources[0] != path {
			t.Errorf("%s: the source of %q is %.80q", name, info.Sources, text)
		}
		program.Close()
	}
}

func TestBadScriptIsRefusedWithItsCause(t *testing.T) {
	const class = "class Raft extends Server {\n}\n"
	for content, want := range map[string]string{
		"// raftarium api 99\n" + class:         "version 99",
		marker + "\n" + class + "let a = ;\n":   "my raft.js:4: ",
		marker + "\n// Gr\xfc\xdfe\n" + class:   "line 2 has the byte 0xFC",
		"// Gr\xfc\xdfe\n" + class:              "line 1 has the byte 0xFC",
		marker + strings.Repeat("\n", 64<<10):   "64 KiB",
		marker + strings.Repeat("\nä", 1<<20):   "64 KiB",
		marker + "\n" + class + "for (;;) {}\n": "my raft.js:4: ",
	} {
		_, err := (&Target{Path: writeScript(t, content)}).Build(t.Context())
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.60q: want %q, have %v", content, want, err)
		}
	}
}

func TestProgramsForNodeAreNotScripts(t *testing.T) {
	for _, content := range []string{
		"#!/usr/bin/env node\nprocess.stdin.resume()\n",
		"class Server {}\nclass Raft extends Server {}\n",
		"const { Server } = require('./server')\nclass Raft extends Server {}\n",
		"import { Server, log } from './server.js'\nclass Raft extends Server {}\n",
		"import Server from './server.js'\nclass Raft extends Server {}\n",
	} {
		path := writeScript(t, content)
		if isScript(path) {
			t.Errorf("%q is taken for a file from the page", content)
		}
		if _, err := (&Target{Path: path}).BuildScript(t.Context(), levels.Final()); err == nil {
			t.Errorf("BuildScript accepts %q", content)
		}
	}
}
