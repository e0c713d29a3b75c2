package tlsconfig

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/raftarium/raftarium/internal/system/boundedfile"
	"github.com/raftarium/raftarium/internal/text/textfile"
)

// maxPEMBytes limits the size of a PEM file. A bundle of all public CAs has less than 1 MiB.
const maxPEMBytes = 16 << 20

var errTooLong = fmt.Errorf("it is longer than the %d MiB allowed; name a file in PEM form",
	maxPEMBytes>>20)

// readPEM returns the blocks of a PEM file. It tolerates UTF-16, any line endings, indentation, and
// the byte-order marks and missing newlines that result from concatenating files.
func readPEM(part, path string) ([]*pem.Block, error) {
	b, err := boundedfile.Read(path, maxPEMBytes)
	if errors.As(err, new(*boundedfile.TooLongError)) {
		return nil, &FileError{part, path, errTooLong}
	}
	if err != nil {
		if pathErr, ok := errors.AsType[*os.PathError](err); ok {
			err = pathErr.Err // FileError already includes the path
		}
		return nil, &FileError{part, path, err}
	}

	text, err := textfile.Decode(b)
	if err != nil {
		return nil, &FileError{part, path, fmt.Errorf("it must be text in PEM form, but %w", err)}
	}

	// pem.Decode silently skips a block whose BEGIN is not at the start of a line. That would drop
	// an authority from a bundle.
	var rest []byte
	spaced := strings.ReplaceAll(textfile.Spaces(string(text)), "-----BEGIN", "\n-----BEGIN")
	for line := range strings.Lines(spaced) {
		rest = append(append(rest, strings.TrimSpace(line)...), '\n')
	}

	var blocks []*pem.Block
	for {
		var block *pem.Block
		block, rest = pem.Decode(rest)
		if block == nil {
			break
		}
		blocks = append(blocks, block)
	}

	switch {
	case len(blocks) > 0:
		return blocks, nil
	case strings.Contains(spaced, "-----BEGIN"):
		err = errors.New("its PEM block is incomplete or damaged")
	default:
		err = errors.New("it must be in PEM form, which begins with -----BEGIN")
	}
	return nil, &FileError{part, path, err}
}

func encode(blocks []*pem.Block) (text []byte) {
	for _, block := range blocks {
		text = append(text, pem.EncodeToMemory(block)...)
	}
	return text
}

var errNoCertificate = errors.New("it holds no certificate in PEM form")

// pair reads the certificate and its key.
func (f *Files) pair() (*tls.Certificate, error) {
	certs, err := readPEM("cert", f.Cert)
	if err != nil {
		return nil, err
	}
	if !x509.NewCertPool().AppendCertsFromPEM(encode(certs)) {
		return nil, &FileError{"cert", f.Cert, errNoCertificate}
	}
	keys, err := readPEM("key", f.Key)
	if err != nil {
		return nil, err
	}
	if err := checkKey(keys); err != nil {
		return nil, &FileError{"key", f.Key, err}
	}
	pair, err := tls.X509KeyPair(encode(certs), encode(keys))
	if err != nil {
		return nil, &FileError{"key", f.Key, fmt.Errorf("it is not the key of the certificate in "+
			"%s: %w", f.Cert, err)}
	}
	return &pair, nil
}

// checkKey returns an error if there is no private key, or if it is encrypted as PKCS#8 or in
// OpenSSL's legacy format.
func checkKey(blocks []*pem.Block) error {
	for _, block := range blocks {
		if !strings.HasSuffix(block.Type, "PRIVATE KEY") {
			continue
		}
		if strings.Contains(block.Type+block.Headers["Proc-Type"], "ENCRYPTED") {
			return errors.New("the key is encrypted with a passphrase; decrypt it with " +
				"'openssl pkey -in KEY -out PLAIN'")
		}
		return nil
	}
	return errors.New("it holds no private key")
}

// Authorities reads a pool of CA certificates. If path is empty it returns nil, which selects the
// system roots.
func Authorities(path string) (*x509.CertPool, error) {
	if path == "" {
		return nil, nil
	}
	blocks, err := readPEM("ca", path)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(encode(blocks)) {
		return nil, &FileError{"ca", path, errNoCertificate}
	}
	return pool, nil
}
