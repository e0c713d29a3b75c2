package hints

import "github.com/raftarium/raftarium/internal/text/spelling"

// Closest returns the name that is most similar to a mistyped one, or "" if none is similar enough.
func Closest(typed string, names []string) string { return spelling.Closest(typed, names) }
