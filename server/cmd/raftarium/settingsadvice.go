package main

import (
	"fmt"
	"io"
	"regexp"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// fileContents says what the file of each flag must contain, and where to get it.
var fileContents = map[string]string{
	"config":          "one line for each setting, as 'raftarium init' writes it",
	"secret-file":     "the cluster's secret; copy it from another server",
	"token-file":      "the cluster's token; copy it from a server",
	"read-token-file": "the read-only token; copy it from another server",
	"password-file":   "the password",
	"tls-ca":          "the certificate of the cluster's authority; copy ca.crt from its folder",
	"tls-key":         "the key that was issued with --tls-cert; always copy the two together",
	"tls-cert": "a valid certificate for this host; 'raftarium certs DIR HOST' issues one, " +
		"where DIR is the folder of the cluster's authority",
}

// printSettingsAdvice prints a hint for each line of err that starts with a flag: where the
// flag was set, and what the file that it names must contain.
func printSettingsAdvice(out io.Writer, cmd *cobra.Command, err error) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Changed || !regexp.MustCompile(`(?m)^--`+f.Name+`[ :]`).MatchString(err.Error()) {
			return
		}
		if source := settingSource(cmd, f.Name); source != "" {
			fmt.Fprintf(out, "--%s is set in %s\n", f.Name, source)
		}
		if contents := fileContents[f.Name]; contents != "" {
			fmt.Fprintf(out, "Set --%s to a file that this user can read, with %s.\n", f.Name,
				contents)
		}
	})
}
