package certnames

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
)

// Certificate is a certificate that is about to be issued.
type Certificate struct {
	Names []string
	Notes []string // for the user: how Names relates to earlier certificates
}

// Plan returns a certificate for each machine's list of names. Unless replace is true, it keeps
// the names in the record and those of the previous certificate in dir. Plan writes nothing, and
// returns an error if a certificate would overwrite the files of another host.
func Plan(dir string, machines [][]string, replace bool) (plan []Certificate, err error) {
	path := filepath.Join(dir, RecordFile)
	record, err := readRecord(dir)
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w; correct the file, or move it aside and list all "+
			"names of each certificate", path, err)
	}

	for _, names := range machines {
		host, file := names[0], tlsconfig.FileName(names[0])
		for _, other := range machines {
			if tlsconfig.FileName(other[0]) == file && !slices.Equal(other, names) {
				return nil, fmt.Errorf("two certificates would be written to %s.crt: start each "+
					"HOST with a name that only this machine has", file)
			}
		}

		existing, err := tlsconfig.IssuedNames(dir, host)
		if err != nil {
			return nil, err
		}
		previous := union(record[host], existing)
		if !replace {
			names = union(previous, names)
		}

		notes := describeChange(previous, names)
		if record[host] == nil {
			notes = append(notes, fmt.Sprintf("%s had no record of this certificate (recorded: "+
				"%v). If it should renew one, run the command again with all names of that one, "+
				"starting with the name of its file.", path, slices.Sorted(maps.Keys(record))))
		}
		plan = append(plan, Certificate{names, notes})
	}
	return plan, nil
}

func describeChange(previous, names []string) (notes []string) {
	if added := without(names, previous); len(added) > 0 && len(previous) > 0 {
		notes = append(notes, "added: "+strings.Join(added, ", "))
	}
	if removed := without(previous, union(names, tlsconfig.LocalNames)); len(removed) > 0 {
		notes = append(notes, "removed: "+strings.Join(removed, ", "))
	}
	return notes
}

func union(a, b []string) []string { return slices.Concat(a, without(b, a)) }

func without(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(s string) bool { return slices.Contains(b, s) })
}
