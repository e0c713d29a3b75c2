package logstore

import "fmt"

// Report is what was found when a directory was opened, besides what Load returns.
type Report struct {
	Formatted bool // there was nothing, and a new data directory was made
	Segments  int  // of the log
	Snapshots int  // that can be used

	// Doubtful says that the log's tail was cut, because no valid batch stands there or the log
	// ends before the node's own snapshot. What was cut may have been torn by a power loss or
	// a full disk, and then nobody was told of it; or it was damaged since, and then this node
	// acknowledged entries that it no longer has.
	Doubtful bool

	// Copied says that the directory was copied, or restored from a backup, and that the server has
	// not caught up since: it may lack what it promised after the copy was made. The log is in
	// doubt then.
	Copied bool

	// CopyUnknown says that a copy could not have been detected, because the operating system or
	// the file system does not support that, or because the directory had no valid origin file.
	CopyUnknown bool

	// Spoilt says that a copy is damaged of which there is another, good one: an identity or a
	// snapshot.
	Spoilt bool

	// Notes are sentences for people: what was cut, ignored or removed, and why.
	Notes []string
}

// note adds a sentence.
func (r *Report) note(format string, a ...any) {
	r.Notes = append(r.Notes, fmt.Sprintf(format, a...))
}

// DamageError reports that data which was durable has changed. The store that returns it has
// changed nothing.
type DamageError struct {
	File   string // its path
	Offset int64  // in bytes, where the trouble begins
	Found  string // what stands there
}

// Error implements error.
func (d *DamageError) Error() string {
	return fmt.Sprintf("store: damage in %s at byte %d: %s", d.File, d.Offset, d.Found)
}

// FormatError reports that a directory has a format that this version does not read.
type FormatError struct {
	Dir    string
	Format uint32
}

// Error implements error.
func (f *FormatError) Error() string {
	if f.Format > format {
		return fmt.Sprintf("store: %s has format %d, written by a newer version of this program; "+
			"this version reads format %d", f.Dir, f.Format, format)
	}
	return fmt.Sprintf("store: %s has format %d, which was never released; this version reads "+
		"format %d: start with an empty directory", f.Dir, f.Format, format)
}
