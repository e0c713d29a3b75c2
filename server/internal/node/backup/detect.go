package backup

import (
	"bufio"
	"bytes"
	"compress/flate"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/raftarium/raftarium/internal/text/humanize"
)

const (
	gzipMagic = "\x1f\x8b"
	// maxGzipLayers allows for a gzipped backup that was gzipped again on its way to an archive.
	maxGzipLayers = 4
	readAhead     = 64 << 10
)

// WrappedError reports that the input was compressed, archived or encrypted by another program, so
// it is not known whether it contains a backup.
type WrappedError struct {
	What    string // for example "compressed with zstd"
	Command string // unpacks the file named after it to standard output
}

// Error implements error.
func (e *WrappedError) Error() string { return "it is " + e.What }

// wrappers are the formats that Read recognises but does not unpack.
var wrappers = []struct {
	offset int
	magic  string
	WrappedError
}{
	{0, "\x28\xb5\x2f\xfd", WrappedError{"compressed with zstd", "zstd -dc"}},
	{0, "\x50\x2a\x4d\x18", WrappedError{"compressed with zstd", "zstd -dc"}}, // by pzstd
	{0, "\xfd7zXZ\x00", WrappedError{"compressed with xz", "xz -dc"}},
	{0, "\x5d\x00\x00", WrappedError{"compressed with lzma", "xz -dc"}},
	{0, "BZh", WrappedError{"compressed with bzip2", "bzip2 -dc"}},
	{0, "\x04\x22\x4d\x18", WrappedError{"compressed with lz4", "lz4 -dc"}},
	{0, "LZIP", WrappedError{"compressed with lzip", "lzip -dc"}},
	{0, "\x89LZO", WrappedError{"compressed with lzop", "lzop -dc"}},
	{0, "\x1f\x9d", WrappedError{"compressed with compress", "uncompress -c"}},
	{0, "PK\x03\x04", WrappedError{"a zip archive", "unzip -p"}},
	{0, "7z\xbc\xaf\x27\x1c", WrappedError{"a 7z archive", "7z x -so"}},
	{257, "ustar", WrappedError{"a tar archive", "tar -xOf"}},
	{0, "age-encryption.org/", WrappedError{"encrypted with age", "age -d"}},
	{0, "-----BEGIN PGP MESSAGE", WrappedError{"encrypted with OpenPGP", "gpg -d"}},
}

// decompress returns the contents of an input that may be gzipped.
func decompress(from io.Reader) (*bufio.Reader, error) {
	for layers := 0; ; layers++ {
		r := bufio.NewReaderSize(from, readAhead)
		head, err := r.Peek(len(magicName))
		switch {
		case err != nil && !errors.Is(err, io.EOF):
			return nil, err
		case string(head) == magicName:
			return r, nil
		case layers == maxGzipLayers || !bytes.HasPrefix(head, []byte(gzipMagic)):
			return r, recognise(r)
		}
		z, err := gzip.NewReader(r)
		if err != nil {
			return nil, gzipError(err)
		}
		from = gunzip{z}
	}
}

// recognise returns an error if the input is in a known format that Read cannot unpack, or is a
// backup that was corrupted by conversion to text.
func recognise(r *bufio.Reader) error {
	head, err := r.Peek(512)
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	for _, w := range wrappers {
		if bytes.HasPrefix(head[min(w.offset, len(head)):], []byte(w.magic)) {
			return &w.WrappedError
		}
	}
	if bytes.HasPrefix(head, []byte("\xff\xfeR\x00F\x00T\x00")) ||
		bytes.HasPrefix(head, []byte("\xef\xbb\xbf"+magicName)) {
		return &DamageError{What: "it was converted to text, as an editor or the > of Windows " +
			"PowerShell does, which cannot be undone; let 'raftarium backup FILE' write the file"}
	}
	return nil
}

// gunzip wraps a gzip.Reader and converts its format errors to *DamageError.
type gunzip struct{ from *gzip.Reader }

// Read implements io.Reader.
func (g gunzip) Read(b []byte) (int, error) {
	n, err := g.from.Read(b)
	return n, gzipError(err)
}

func gzipError(err error) error {
	var corrupt flate.CorruptInputError
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return &DamageError{What: "it was cut short: the gzip data is truncated"}
	case errors.Is(err, gzip.ErrChecksum), errors.Is(err, gzip.ErrHeader), errors.As(err, &corrupt):
		return &DamageError{What: fmt.Sprintf("its gzip data is damaged (%v)", err)}
	}
	return err
}

// IsBackup reports whether path is a regular file that begins like a backup, gzipped or not.
func IsBackup(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false // reading would consume a pipe
	}
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close() //nolint:errcheck // it was only read
	r, err := decompress(f)
	if err != nil {
		return false
	}
	head, _ := r.Peek(len(magicName)) // a short read fails the comparison
	return string(head) == magicName
}

// Reject is for commands that expect a different kind of file. If path is a backup, it returns an
// error that names the commands for backups; otherwise it returns nil.
func Reject(path string) error {
	if !IsBackup(path) {
		return nil
	}
	return fmt.Errorf("%s is a backup of a cluster: check it with 'raftarium backup --verify "+
		"%[2]s', or make a new cluster from it with 'raftarium restore %[2]s --data DIR'", path,
		humanize.Shell(path))
}
