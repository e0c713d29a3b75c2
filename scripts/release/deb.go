package main

import (
	"bytes"
	"crypto/md5"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
)

// docDir is where the Debian package installs the manual.
const docDir = "usr/share/doc/raftarium"

// debianVersion converts a semantic version to a Debian version. The first hyphen becomes "~", so
// that dpkg sorts a pre-release before the release.
func debianVersion(version string) string {
	release, more, pre := strings.Cut(version, "-")
	if !pre {
		return version
	}
	return release + "~" + strings.ReplaceAll(more, "-", ".")
}

// installed returns the files that the Debian package installs.
func (b *binary) installed() ([]file, error) {
	files, err := read(
		source{b.program, "usr/bin/raftarium", 0o755},
		source{"scripts/deploy/systemd/raftarium.service",
			"usr/lib/systemd/system/raftarium.service", 0o644},
		source{filesDir + "raftarium.conf", "usr/share/raftarium/raftarium.conf", 0o644},
		source{"static/licenses.txt", docDir + "/copyright", 0o644},
	)
	if err != nil {
		return nil, err
	}
	docs, err := manual(".")
	return append(files, withPrefix(docDir, docs)...), err
}

// control returns the package's control files: its description, checksums and maintainer scripts.
func (b *binary) control(installed []file) ([]file, error) {
	size := 0
	var sums strings.Builder
	for _, f := range installed {
		size += (len(f.body) + 1023) / 1024
		fmt.Fprintf(&sums, "%x  %s\n", md5.Sum(f.body), f.name)
	}
	files, err := read(
		source{filesDir + "control", "control", 0o644},
		source{filesDir + "postinst", "postinst", 0o755},
		source{filesDir + "prerm", "prerm", 0o755},
		source{filesDir + "postrm", "postrm", 0o755},
	)
	if err != nil {
		return nil, err
	}
	fill := strings.NewReplacer("@VERSION@", debianVersion(b.version), "@ARCH@", b.arch,
		"@SIZE@", strconv.Itoa(size))
	files[0].body = []byte(fill.Replace(string(files[0].body)))
	return append(files, file{"md5sums", 0o644, []byte(sums.String())}), nil
}

// writeDeb writes the Debian package: an ar archive of two tar archives.
func (b *binary) writeDeb(to io.Writer) error {
	installed, err := b.installed()
	if err != nil {
		return err
	}
	control, err := b.control(installed)
	if err != nil {
		return err
	}

	if _, err := io.WriteString(to, "!<arch>\n"); err != nil {
		return err
	}
	if err := writeMember(to, "debian-binary", []byte("2.0\n"), b.time); err != nil {
		return err
	}

	for _, part := range []struct {
		name  string
		files []file
	}{{"control.tar.gz", control}, {"data.tar.gz", installed}} {
		var packed bytes.Buffer
		if err := writeTarGz(&packed, part.files, b.time); err != nil {
			return err
		}
		if err := writeMember(to, part.name, packed.Bytes(), b.time); err != nil {
			return err
		}
	}
	return nil
}

// writeMember writes one member of an ar archive, padded to an even length as the format requires.
func writeMember(to io.Writer, name string, body []byte, at time.Time) error {
	_, err := fmt.Fprintf(to, "%-16s%-12d%-6d%-6d%-8s%-10d`\n%s", name, at.Unix(), 0, 0, "100644",
		len(body), body)
	if err == nil && len(body)%2 == 1 {
		_, err = io.WriteString(to, "\n")
	}
	return err
}
