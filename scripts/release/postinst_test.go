package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

const (
	settingsFile   = "etc/raftarium/raftarium.conf"
	dropIns        = "etc/systemd/system/raftarium.service.d/"
	allowPlaintext = "\nRAFTARIUM_ALLOW_PLAINTEXT=true\n"

	// oldSettings are those of a server of release 0.12 on a network. They lack the last newline.
	oldSettings = "ID=1\nPEERS=1=10.0.0.1:7001\nCLUSTER=2d9a7b7e-1c0f-4a35-9d5e-6a1b8c4f7e90\nOPTIONS="
)

// installation is a directory in which the package's postinst runs.
type installation struct {
	t    *testing.T
	root string
}

func newInstallation(t *testing.T) installation {
	if runtime.GOOS != "linux" {
		t.Skip("the package is for Linux")
	}
	in := installation{t, t.TempDir()}
	in.write("usr/share/raftarium/raftarium.conf", readText(t, "files/raftarium.conf"))
	return in
}

func (in installation) write(name, text string) {
	in.t.Helper()
	path := filepath.Join(in.root, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		in.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		in.t.Fatal(err)
	}
}

// configure runs postinst as dpkg does after it has replaced the version previous, which is empty
// for the first installation. It returns the settings.
func (in installation) configure(previous string) string {
	in.t.Helper()
	cmd := exec.Command("sh", "files/postinst", "configure", previous)
	cmd.Env = append(os.Environ(), "DPKG_ROOT="+in.root)
	output(in.t, cmd)
	return readText(in.t, filepath.Join(in.root, settingsFile))
}

func readText(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestAnUpgradeAllowsPlaintextOnlyForAnInstallationWithoutTLS(t *testing.T) {
	tlsDropIn := readText(t, "../deploy/systemd/tls.conf")
	type files = map[string]string
	for name, c := range map[string]struct {
		options string // appended to oldSettings
		others  files
		want    bool
	}{
		"no TLS":             {want: true},
		"TLS in a comment":   {options: "\n# OPTIONS=--tls-cert /run/raftarium/tls.crt\n", want: true},
		"an empty variable":  {options: "\nRAFTARIUM_TLS_CERT=\"\"\n", want: true},
		"an unused drop-in":  {others: files{dropIns + "tls.conf.off": tlsDropIn}, want: true},
		"unused certificate": {others: files{"etc/raftarium/tls.crt": "PEM"}, want: true},
		"a plain --config":   {options: "--config /etc/r.yaml", others: files{"etc/r.yaml": "# tls-cert: a\n"}, want: true},

		"the user has decided": {options: "\nRAFTARIUM_ALLOW_PLAINTEXT=false\n"},
		"the manual's drop-in": {others: files{dropIns + "tls.conf": tlsDropIn}},
		"flags":                {options: "--tls-cert /run/raftarium/tls.crt --tls-key /run/raftarium/tls.key"},
		"variables":            {options: "\nRAFTARIUM_TLS_CERT=\"/run/raftarium/tls.crt\"\n"},
		"--config":             {options: "--config=/etc/r.yaml", others: files{"etc/r.yaml": "tls-cert: a\n"}},
		"a unit of one's own": {others: files{
			"etc/systemd/system/raftarium.service": "[Service]\nExecStart=/usr/bin/raftarium serve --tls-cert a\n"}},
		"an environment file that names a --config": {others: files{
			dropIns + "override.conf": "[Service]\nEnvironmentFile=-/etc/default/raftarium\n",
			"etc/default/raftarium":   "RAFTARIUM_CONFIG='/etc/r.yaml'",
			"etc/r.yaml":              "tls-cert: a\n"}},
	} {
		t.Run(name, func(t *testing.T) {
			in, before := newInstallation(t), oldSettings+c.options
			in.write(settingsFile, before)
			for name, text := range c.others {
				in.write(name, text)
			}

			after := in.configure("0.12.0")
			added, isKept := strings.CutPrefix(after, before)
			isAllowed := strings.HasPrefix(added, "\n") && strings.HasSuffix(added, allowPlaintext)
			if !isKept || (c.want && !isAllowed) || (!c.want && added != "") {
				t.Errorf("the settings are now\n%s", after)
			}
		})
	}
}

func TestLaterUpgradesDoNotAllowPlaintextAgain(t *testing.T) {
	const untagged = "0.0.0~20261222120000.0123456789ab"
	in := newInstallation(t)
	in.write(settingsFile, oldSettings)
	if got := in.configure(untagged); !strings.Contains(got, allowPlaintext) {
		t.Fatalf("after the first upgrade, the settings are\n%s", got)
	}

	in.write(settingsFile, oldSettings)
	if got := in.configure(untagged); got != oldSettings {
		t.Errorf("after the second upgrade, the settings are\n%s", got)
	}
}

func TestAFreshInstallationNeverAllowsPlaintext(t *testing.T) {
	for _, hasSettings := range []bool{false, true} {
		in := newInstallation(t)
		if hasSettings {
			in.write(settingsFile, oldSettings)
		}
		for _, previous := range []string{"", "0.13.0"} {
			if got := in.configure(previous); strings.Contains(got, "RAFTARIUM_ALLOW_PLAINTEXT") {
				t.Errorf("after replacing version %q, the settings are\n%s", previous, got)
			}
		}
	}
}
