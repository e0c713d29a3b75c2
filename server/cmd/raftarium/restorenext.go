package main

import (
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/server/internal/node/backup"
	"github.com/raftarium/raftarium/server/internal/tools/admin/repair"
)

// Step 2 of the instructions that printNext prints, for one server and for several.
const (
	startOne = `  2. Start its server. To run it on another machine, first move the directory, the
     secret and the token there, and write its address into --peers.
`
	startMany = `  2. Start its servers. To run them on several machines, first move each directory,
     and copies of the secret and the token, to its machine, and write the addresses
     of your machines into --peers.
`
)

// makeCerts creates the files that certFlags names.
const (
	makeCerts = "raftarium certs tls 127.0.0.1"
	certFlags = "--tls-cert tls/127.0.0.1.crt --tls-key tls/127.0.0.1.key"
)

// randomTextCommand returns a shell command that writes a new secret or token to file.
func randomTextCommand(file string) string {
	if runtime.GOOS == "windows" {
		return `powershell -NoProfile -Command "(New-Guid).Guid" > ` + file
	}
	return "(umask 077; head -c 32 /dev/urandom | base64 > " + file + ")"
}

// printNext prints how to start the new cluster.
func (c *restored) printNext(out io.Writer) {
	if c.plan.Parts[0].CustomMachine() {
		c.printEmbedded(out)
		return
	}
	kind := ""
	if machine := c.Groups[0].Machine; machine != "kv" {
		kind = " --machine " + machine
		// The list of groups is stored as keys in the first group, which is possible only in a
		// key-value store. With any other state machine, a server that joins later needs --groups.
		if others := c.plan.Others(); len(others) > 0 {
			kind += " --groups " + strings.Join(others, ",")
		}
	}
	var text strings.Builder
	if data := repair.RunDir(c.Directories); data != "" {
		c.printRun(&text, kind, data)
	} else {
		c.printServe(&text, kind)
	}
	fmt.Fprint(out, humanize.ShellLines(text.String()))
}

// printRun prints the command for a local cluster. kind has the flags for its machine and groups.
func (c *restored) printRun(out io.Writer, kind, data string) {
	run := fmt.Sprintf("raftarium run --nodes %d%s --data %s", len(c.Directories), kind,
		humanize.Shell(data))
	if !c.usedTLS() {
		fmt.Fprintf(out, "\nNext:\n  %s\nIf the old cluster used TLS, add --tls-cert and "+
			"--tls-key.\n", run)
		return
	}
	fmt.Fprintf(out, "\nNext:\n  %s\n  %s \\\n    %s\nThe old cluster used TLS. To keep its "+
		"certificate, skip the first command and name its files.\n", makeCerts, run, certFlags)
	if c.requiredCert() {
		fmt.Fprintln(out,
			"It also required client certificates, which only 'raftarium serve' can do.")
	}
}

// printServe is like printRun, for servers that are started separately.
func (c *restored) printServe(out io.Writer, kind string) {
	cluster, dirs, tls := c.Cluster, c.Directories, ""
	fmt.Fprintf(out, `
Next:
  1. Make a secret and a token for it. This replaces files of these names:
       %s
       %s
`, randomTextCommand("secret"), randomTextCommand("token"))

	if c.usedTLS() {
		fmt.Fprintf(out, "     The old cluster used TLS. Name its certificates in step 2, or "+
			"make new ones\n     for the addresses of your machines. Clients need --tls-ca "+
			"too.\n       %s\n", makeCerts)
		tls = "         --tls-ca tls/ca.crt " + certFlags + " \\\n"
	}
	if c.requiredCert() {
		tls += "         --tls-require-cert \\\n"
	}

	if len(dirs) == 1 {
		fmt.Fprint(out, startOne)
	} else {
		fmt.Fprint(out, startMany)
	}

	var peers []string
	for i := range dirs {
		peers = append(peers, fmt.Sprintf("%d=127.0.0.1:%d", i+1, 7001+i))
	}
	for i, dir := range dirs {
		fmt.Fprintf(out, "       raftarium serve --id %d --peers %s \\\n"+
			"         --cluster %s%s \\\n%s"+
			"         --secret-file secret --token-file token --data %s\n", i+1,
			strings.Join(peers, ","), cluster, kind, tls, humanize.Shell(dir))
	}

	if !c.usedTLS() {
		fmt.Fprint(out,
			"     If the old cluster used TLS, add --tls-ca, --tls-cert and --tls-key.\n"+
				"     Addresses other than loopback need those flags, or --allow-plaintext.\n")
	}
	if len(dirs) > 1 {
		fmt.Fprint(out, "     After a move the first leader is elected when all servers run.\n")
	} else {
		fmt.Fprint(out, "     'raftarium members add' adds more servers.\n")
	}
}

// usedTLS reports whether any input records that the old cluster used TLS.
func (c *restored) usedTLS() bool {
	return slices.ContainsFunc(c.plan.Parts, func(p backup.Part) bool { return p.TLS })
}

// requiredCert reports whether any input records that clients needed a certificate.
func (c *restored) requiredCert() bool {
	return slices.ContainsFunc(c.plan.Parts, func(p backup.Part) bool { return p.RequireCert })
}

// printEmbedded prints the settings for a program with a custom state machine.
func (c *restored) printEmbedded(out io.Writer) {
	fmt.Fprintf(out, "\nNext:\n  The state machine %q is not built in. Start your own program "+
		"once for each\n  directory, with the file store and this server.Config:\n",
		c.Groups[0].Machine)
	fmt.Fprintf(out, "    Cluster  %s\n    Members  an address for each of these IDs\n", c.Cluster)
	for i, dir := range c.Directories {
		fmt.Fprintf(out, "    ID, Dir  %d, %q\n", i+1, dir)
	}
	if others := c.plan.Others(); len(others) > 0 {
		fmt.Fprintf(out, "    Groups   %s\n", strings.Join(others, ", "))
	}
	switch {
	case c.requiredCert():
		fmt.Fprintln(out, "    TLS      CA, Cert, Key and RequireCert, as in the old cluster")
	case c.usedTLS():
		fmt.Fprintln(out, "    TLS      CA, Cert and Key, because the old cluster used TLS")
	default:
		fmt.Fprintln(out, "    TLS      CA, Cert and Key, if the old cluster used TLS")
		fmt.Fprintln(out, "  Addresses other than loopback need TLS, or AllowPlaintext.")
	}
}
