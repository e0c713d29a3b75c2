// Package certnames decides which names a certificate of 'raftarium certs' covers.
//
// Certificates are moved to their servers, so the authority's folder has a record of their names.
// Each line of it lists the names of one certificate, separated by commas. The first name
// identifies the certificate. Lines are only appended, so that concurrent commands do not lose each
// other's changes, and a later line for a certificate overrides an earlier one.
package certnames

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/system/boundedfile"
	"github.com/raftarium/raftarium/internal/text/textfile"
)

// RecordFile is the name of the record in the authority's folder.
const RecordFile = "names.txt"

// maxRecordBytes limits the size of the record, which grows by one line for each certificate.
const maxRecordBytes = 16 << 20

// readRecord returns the names of each recorded certificate, keyed by its first name.
func readRecord(dir string) (map[string][]string, error) {
	text, err := boundedfile.Read(filepath.Join(dir, RecordFile), maxRecordBytes)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if !utf8.Valid(text) || slices.Contains(text, 0) { // Record could not append to UTF-16
		return nil, errors.New("it is not saved as UTF-8")
	}
	record := map[string][]string{}
	for line := range strings.Lines(textfile.Spaces(string(text))) {
		names, err := Parse(line)
		if err != nil {
			return nil, err
		}
		if len(names) > 0 {
			record[names[0]] = names
		}
	}
	return record, nil
}

// Record appends the names of a certificate to the record in dir.
func Record(dir string, names []string) error {
	path := filepath.Join(dir, RecordFile)
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	// Start with a newline, in case an editor or a crash left the last line unterminated.
	_, err = fmt.Fprintf(f, "\n%s\n", strings.Join(names, ","))
	return errors.Join(err, f.Sync(), f.Close())
}
