// Package credentialflag reads and checks the files that the flags for tokens, secrets and TLS
// name. Its errors name the flag. Unlike package cmdflag, it does not link the command-line
// library.
package credentialflag

import (
	"errors"
	"fmt"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
)

// ReadSecret reads a file that contains a secret or a token. Errors are prefixed with the name of
// the flag.
func ReadSecret(flag, path string) (string, error) {
	secret, err := credential.ReadSecret(path)
	if err != nil {
		return "", fmt.Errorf("%s: %w", flag, err)
	}
	return secret, nil
}

// TLSFlagError converts a *tlsconfig.FileError into a usage error that names the file's flag. Other
// errors are returned unchanged.
func TLSFlagError(err error) error {
	if file, ok := errors.AsType[*tlsconfig.FileError](err); ok {
		return exit.Usagef("--tls-%s %s: %w", file.Part, file.Path, file.Err)
	}
	return err
}

// CheckKeyPair returns a usage error if only one of --tls-cert and --tls-key is set.
func CheckKeyPair(f *tlsconfig.Files) error {
	switch {
	case f.Cert != "" && f.Key == "":
		return exit.Usagef("--tls-key is missing: name the file with the private key of "+
			"--tls-cert %s", f.Cert)
	case f.Key != "" && f.Cert == "":
		return exit.Usagef("--tls-cert is missing: name the file with the certificate for "+
			"--tls-key %s", f.Key)
	}
	return nil
}
