package sim

// This file completes the address of a simulation with the settings that it does not name.
//
// The parameter "fixes" says which of the settings of raft.Config.WithFixes are on. Every link and
// recording has it, except for those of release 0.12 and earlier, which ran without the fixes. An
// address that lacks the parameter therefore means different runs, depending on where it is from:
//
//   - If someone has typed it, it starts a new run, with all fixes.
//   - If it has the parameter "run", it is an old share link, and package branch restores its
//     settings.
//   - If it is from a recording or an exported test, it ran without the fixes.

import "strings"

// The values of the parameter "fixes" that are not a list of names.
const (
	allFixes = "all"
	noFixes  = "none"
)

// TypedAddress returns an address that names the fixes of a new run. It does not change a share
// link, or an address that already names its fixes.
func TypedAddress(address string) string { return withFixes(address, allFixes) }

// StoredAddress is like TypedAddress for an address that was saved to repeat a run.
func StoredAddress(address string) string { return withFixes(address, noFixes) }

func withFixes(address, fixes string) string {
	if HasParameter(address, "fixes") || HasParameter(address, "run") {
		return address
	}

	scheme, query, _ := strings.Cut(address, ":")
	query = strings.TrimPrefix(query, "?")
	if scheme != "sim" {
		return address
	}
	if query != "" {
		query += "&"
	}
	return "sim:?" + query + "fixes=" + fixes
}

// HasParameter reports whether an address has a parameter.
func HasParameter(address, key string) bool {
	return strings.Contains(address, "?"+key+"=") || strings.Contains(address, "&"+key+"=") ||
		strings.HasPrefix(address, "sim:"+key+"=")
}
