package lockrun

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
)

// writeScript creates an executable file. A child that is forked while the file is open would make
// exec fail with ETXTBSY, so forks are blocked meanwhile.
func writeScript(t *testing.T, text string) string {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	path := filepath.Join(t.TempDir(), "job")
	if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestACommandThatCannotStartGetsItsRealCause(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := errors.Join(os.WriteFile("plain", nil, 0o600), os.Symlink("no", "link")); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		command string
		status  int
		want    string
	}{
		{writeScript(t, "#!/bin/sh\r\ntrue\r\n"), 127, "CRLF"},
		{writeScript(t, "#!/usr/bin/env sh\r\ntrue\r\n"), 127, "CRLF"},
		{writeScript(t, "#!/bin/sh\rtrue\r"), 127, "(CR)"},
		{writeScript(t, "\ufeff#!/bin/sh\n"), 126, "byte order mark"},
		{writeScript(t, "\xff\xfe#\x00!\x00/\x00"), 126, "save it as UTF-8"},
		{writeScript(t, "#\x00!\x00/\x00"), 126, "saved as UTF-8"},
		{writeScript(t, "true\n"), 126, "no #! line"},
		{writeScript(t, "\n#!/bin/sh\n"), 126, "very start"},
		{writeScript(t, ""), 126, "is empty"},
		{writeScript(t, "\xcf\xfa\xed\xfe\x00"), 126, "architecture"},
		{writeScript(t, "#! /no/python -u\n"), 127, `interpreter "/no/python"`},
		{writeScript(t, "#!/usr/bin/env no-python\n"), 127, `interpreter "no-python"`},
		{writeScript(t, "#!./plain\n"), 126, "not an executable file"},
		{"./plain", 126, "chmod +x ./plain"},
		{"plain", 127, "write ./plain"},
		{"./link", 127, "symbolic link"},
		{t.TempDir(), 126, "is a directory"},
		{"a; b", 127, "sh -c 'a; b'"},
		{"./a >b", 127, "sh -c './a >b'"},
		{"export", 127, "sh -c export"},
		{"true\r", 127, "calling script"},
		{"no-such-program", 127, "not found in $PATH"},
	} {
		r := newTrial(t, "")
		r.Command = []string{c.command}
		err := r.checkCommand()
		if err == nil {
			_, err = r.runHolding(&r.lock)
		}
		if exit.Status(err) != c.status || !strings.Contains(err.Error(), c.want) {
			t.Errorf("status %d, %v; want %d, %q", exit.Status(err), err, c.status, c.want)
		}
	}
}

func TestAScriptThatCanStartIsNotRejected(t *testing.T) {
	for _, text := range []string{"#!/bin/sh", "#! /bin/sh -e\n# \r\n", "#!/usr/bin/env sh \n",
		"#!/usr/bin/env -S sh -e\n", "#!/bin/sh -e\r\n"} {
		var log strings.Builder
		j := Job{Command: []string{writeScript(t, text)}, Log: &log}
		j.warnOfLineEndings()
		if err := j.checkCommand(); err != nil || (log.Len() > 0) != strings.Contains(text, "e\r") {
			t.Errorf("%q: %v, with the warning %q", text, err, &log)
		}
	}
}
