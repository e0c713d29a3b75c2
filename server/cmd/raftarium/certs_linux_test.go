package main

import (
	"crypto/tls"
	"crypto/x509"
	"io/fs"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func leafAt(t *testing.T, base string) *x509.Certificate {
	t.Helper()
	pair, err := tls.LoadX509KeyPair(base+".crt", base+".key")
	noError(t, err)
	return pair.Leaf
}

func TestHostsGetFilesOfTheirOwn(t *testing.T) {
	t.Chdir(t.TempDir())
	noError(t, os.MkdirAll("prod/lost+found", 0o700))
	mustCall(t, "init", "prod", "ca:7001")
	mustCall(t, "certs", "prod/ca", "CA.", "*.db.example")
	authority := leafAt(t, "prod/ca/ca")
	for base, host := range map[string]string{"prod/s1/ca_host": "ca", "prod/ca/ca_host": "ca",
		"prod/ca/_wildcard.db.example": "one.db.example"} {
		noError(t, leafAt(t, base).VerifyHostname(host))
		noError(t, leafAt(t, base).CheckSignatureFrom(authority))
	}
}

func TestNoCommandOverwritesTheFilesOfACluster(t *testing.T) {
	t.Chdir(t.TempDir())
	mustCall(t, "init", "prod", "db1:7001")
	mustCall(t, "certs", "prod/ca", "fd00::3")
	noError(t, os.Symlink("prod/s1", "linked"))
	noError(t, os.Symlink("ca.key", "prod/ca/root.key"))
	noError(t, os.Mkdir("half", 0o700))
	noError(t, os.Symlink("unmounted", "half/ca.key"))
	contents := func() map[string]string {
		files := map[string]string{}
		noError(t, filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
			b, _ := os.ReadFile(path)
			files[path] = string(b)
			return err
		}))
		return files
	}
	before := contents()
	for line, want := range map[string]string{
		"certs prod db1":                             "prod/ca unless",
		"certs prod/client db1":                      "prod/ca unless",
		"certs prod/s4/tls db1":                      "prod/ca unless",
		"certs linked/tls db1":                       "prod/ca unless",
		"certs half db1":                             "restore that file",
		"certs prod/ca/ca.crt db1":                   "is a file",
		"certs prod/ca db2 fd00__3":                  "move these files aside",
		"certs prod/ca db2 root":                     "move these files aside",
		"certs new db,one DB,two":                    "two certificates",
		"certs new db ..":                            "not a host name",
		"certs new a.*.example":                      "not a host name",
		"sim --for 1s --out linked/secret":           "never overwritten",
		"sim --for 1s --out prod/ca/names.txt":       "never overwritten",
		"export absent -o prod/ca/root.key":          "never overwritten",
		"lab absent --junit prod/ca/ca.crt":          "never overwritten",
		"backup prod/ca/ca.key --force --timeout 0":  "never overwritten",
		"record prod/s1/db1.key --force --timeout 0": "never overwritten",
	} {
		if _, _, err := call(strings.Fields(line)...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", line, err)
		}
		if !maps.Equal(before, contents()) {
			t.Fatalf("%s has changed files", line)
		}
	}
}

func TestARenewalKeepsTheNames(t *testing.T) {
	t.Chdir(t.TempDir())
	renew := func(args, want string, lost ...string) {
		t.Helper()
		for _, name := range lost {
			noError(t, os.Remove(name))
		}
		says(t, 0, strings.Fields("certs . "+args), want)
	}
	renew("db,one", "Created a new certificate authority")
	renew("db,two", "at db, one, two\n  added: two\n", "db.crt", "db.key")
	renew("db", "at db, one, two\n  names.txt had no record", "names.txt")
	noError(t, leafAt(t, "db").VerifyHostname("one"))
	renew("two", "recorded: [db]")
	renew("db,two --replace-names", "removed: one\n")
	renew("db", "at db, two\n\n", "db.crt", "db.key")
	writeFile(t, "names.txt", "\ufeffDB, Three\r\n")
	renew("db", "at db, three\n\n", "db.crt", "db.key")
	writeFile(t, "names.txt", "\xff\xfed\x00b\x00")
	says(t, exit.Failed, strings.Fields("certs . db"), "names.txt", "not saved as UTF-8")
	writeFile(t, "names.txt", "{damaged")
	says(t, exit.Failed, strings.Fields("certs . db"), "names.txt", "correct the file")
}

func TestInvalidNamesAreRefusedBeforeAnythingIsWritten(t *testing.T) {
	t.Chdir(t.TempDir())
	for reason, names := range map[string]string{
		"a network":    "10.0.0.0/24 fd00::/64 10.0.0.0/255.0.0.0 db1/db2 db?",
		"not a port":   "IP:10.0.0.1 2001:db8 db:70000 https://user:password@db",
		"first label":  "* *. db*.a.example *.*.a.example *.::1",
		"empty label":  "a..b .db *..db",
		"shorter name": strings.Repeat("a.", 120) + "a",
	} {
		for name := range strings.FieldsSeq(names) {
			says(t, exit.Usage, []string{"certs", "new", "db1", "db2," + name}, reason)
			if !strings.ContainsAny(name, "*[") {
				says(t, exit.Usage, []string{"init", "new", net.JoinHostPort(name, "7001")}, reason)
			}
			if _, err := os.Stat("new"); err == nil {
				t.Fatalf("files were written for %s", name)
			}
		}
	}
}

func TestUnusualValidNamesAreIssuedAndRenewed(t *testing.T) {
	t.Chdir(t.TempDir())
	long := strings.Repeat(strings.Repeat("a", 63)+".", 3) + strings.Repeat("b", 48)
	for word, host := range map[string]string{"my_db_1": "my_db_1", "DB.": "db", "3f2a": "3f2a",
		"db:7001": "db", "https://db:7001/raft": "db", "[fd00::1]:7001": "fd00::1",
		"10.0.0.1.example": "10.0.0.1.example", long: long, "*." + long: "*." + long} {
		mustCall(t, "certs", ".", word)
		mustCall(t, "certs", ".", word)
		leaf := leafAt(t, tlsconfig.FileName(host))
		noError(t, leaf.VerifyHostname(strings.Replace(host, "*", "one", 1)))
		if len(leaf.Subject.CommonName) > 64 {
			t.Errorf("the common name %s is too long", leaf.Subject.CommonName)
		}
	}
}

func TestNamesThatGoVerifiesAreIssuedAndRenewedWithAWarning(t *testing.T) {
	for reason, names := range map[string]string{
		"ends in a number": "db.1 10.0.0.256 10.0.1 010.0.0.1 7001 0x7f000001 10.0.0.1-3 *.db.1",
		"IPv6 zone":        "fe80::1%eth0",
		"OpenSSL":          "*.raftarium-servers *.my_db.example",
		"each label":       "db- a.-b *.db-.example " + strings.Repeat("a", 64),
	} {
		for name := range strings.FieldsSeq(names) {
			t.Chdir(t.TempDir())
			// The second command takes the name from the record.
			for _, list := range []string{"db," + name, "db", name, name} {
				says(t, 0, []string{"certs", "tls", list}, "warning", reason)
			}
			for _, file := range []string{"db", tlsconfig.FileName(name)} {
				noError(t, leafAt(t, "tls/"+file).VerifyHostname(strings.Replace(name, "*", "one", 1)))
			}
			if !strings.ContainsAny(name, "*%") { // these are invalid in a server's address
				says(t, 0, []string{"init", "new", name + ":7001"}, "warning", reason)
				noError(t, leafAt(t, "new/s1/"+name).VerifyHostname(name))
			}
		}
	}
	out := mustCall(t, "certs", t.TempDir(), "db1,my_db,*.db.example,10.0.0.1,fd00::1")
	if strings.Contains(out, "warning") {
		t.Errorf("ordinary names cause a warning:\n%s", out)
	}
}

func TestAnAddressWithAZoneIsIssuedAsAnAddressAndAsAName(t *testing.T) {
	t.Chdir(t.TempDir())
	mustCall(t, "certs", ".", "db,fe80::1%eth0")

	leaf := leafAt(t, "db")
	noError(t, leaf.VerifyHostname("fe80::1"))
	if !slices.Contains(leaf.DNSNames, "fe80::1%eth0") {
		t.Errorf("clients built with Go 1.26 need the name with its zone; got %q", leaf.DNSNames)
	}
}

func TestCertsWarnsOfLifetimesThatClientsRefuse(t *testing.T) {
	t.Chdir(t.TempDir())
	out := mustCall(t, "certs", ".", "db", "--days", "825")
	if c := leafAt(t, "db"); c.NotAfter.Sub(c.NotBefore) >= tlsconfig.MaxLifetime || strings.Contains(out, "warning") {
		t.Errorf("valid from %v to %v:\n%s", c.NotBefore, c.NotAfter, out)
	}
	says(t, 0, strings.Fields("certs . db --days 826"), "825 days")
	says(t, 0, strings.Fields("certs . db --days 9000"), "expire with their authority")
	if leafAt(t, "db").NotAfter.After(leafAt(t, "ca").NotAfter) {
		t.Error("the certificate outlives its authority")
	}
}
