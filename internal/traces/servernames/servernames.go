// Package servernames shows servers under the names that a user's own program has for them.
//
// Raftarium numbers servers from 1, and every text is first written with the names S1, S2 and so
// on (raft.NodeID.String). A program under 'raftarium lab' numbers them from 0, so its user expects
// S0 or n0. Each output therefore passes its finished texts through Names.Relabel, exactly once.
// IDs, and the texts inside events and recordings, are never changed.
//
// The package is linked into the web UI's WebAssembly binary, so it must not import regexp.
package servernames

import (
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Names holds the name of each server. If it is nil, all servers keep their default names.
type Names []trace.Member

// FromZero returns the names of n servers that are numbered from 0, such as n0, n1 and n2.
func FromZero(prefix string, n int) Names {
	names := make(Names, n)
	for i := range names {
		names[i] = trace.Member{ID: raft.NodeID(i + 1), Name: prefix + strconv.Itoa(i)}
	}
	return names
}

// Of returns the names in the header of a lab run, and nil for any other source.
func Of(h *trace.Header) Names {
	if h.Engine != trace.LabEngine {
		return nil
	}
	return h.Members
}

// Name returns the name of a server.
func (n Names) Name(id raft.NodeID) string {
	for i := range n {
		if n[i].ID == id && n[i].Name != "" {
			return n[i].Name
		}
	}
	return id.String()
}

// Find returns the server with the given name, in any letter case, or 0 if there is none.
func (n Names) Find(name string) raft.NodeID {
	for i := range n {
		if strings.EqualFold(n[i].Name, name) {
			return n[i].ID
		}
	}
	return 0
}

// quoteIntroductions are the phrases after which the text of an event quotes the program up to its
// end: a printed line (package eventtext), and the message of a panic (raft.Broken).
var quoteIntroductions = [...]string{"prints: ", " is broken: "}

// Relabel replaces the default names in a text. It does not change what the user wrote: printed
// lines and panics in the texts of events, the strings in quotes, and anything that looks like
// part of a path or an identifier.
func (n Names) Relabel(text string, quotes ...string) string {
	if len(n) == 0 {
		return text
	}
	var out []byte
	copied := 0
	for i := 0; i < len(text); i++ {
		if length := quoteLength(text[i:], quotes); length > 0 {
			i += length - 1
		} else if id, end := nameAt(text, i); id != 0 {
			out = append(append(out, text[copied:i]...), n.Name(id)...)
			copied, i = end, end-1
		}
	}
	if copied == 0 {
		return text
	}
	return string(append(out, text[copied:]...))
}

// quoteLength returns the length of the user's own text at the start of rest, or 0.
func quoteLength(rest string, quotes []string) int {
	for _, phrase := range quoteIntroductions {
		if strings.HasPrefix(rest, phrase) {
			return len(rest)
		}
	}
	for _, quote := range quotes {
		if quote != "" && strings.HasPrefix(rest, quote) {
			return len(quote)
		}
	}
	return verbatim.PrefixLen(rest)
}

// nameAt returns the server whose default name starts at text[i] as a word of its own, and the
// offset after that word. The ID is 0 if there is no such name.
func nameAt(text string, i int) (id raft.NodeID, end int) {
	if text[i] != 'S' {
		return 0, 0
	}
	// If the S continues an identifier or a path, as in a.S3, or directly follows a double quote,
	// assume that it is part of the user's own text and not a server name.
	if i > 0 && (inWord(text[i-1]) || text[i-1] == '.' || text[i-1] == '"') {
		return 0, 0
	}

	for end = i + 1; end < len(text) && inWord(text[end]); {
		end++
	}

	number, err := strconv.ParseUint(text[i+1:end], 10, 16)
	hasExtension := end+1 < len(text) && text[end] == '.' && inWord(text[end+1])
	// A word with an extension, such as S1.go, is assumed to be a file name. A word such as S01 is
	// rejected too, because the number in a default name has no leading zero.
	if err != nil || hasExtension || text[i+1] == '0' {
		return 0, 0
	}
	return raft.NodeID(number), end
}

// inWord reports whether c can be part of an identifier or a path.
func inWord(c byte) bool {
	return ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') || ('0' <= c && c <= '9') ||
		c == '_' || c == '/' || c == '\\'
}
