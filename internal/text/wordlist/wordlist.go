// Package wordlist joins words into an English list, such as "S1, S2 and S5".
package wordlist

import (
	"fmt"
	"strings"
)

// Join separates the words with commas, and the last two with "and".
func Join(words []string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " and " + words[last]
}

// Servers joins the names of the given servers.
func Servers[ID fmt.Stringer](ids []ID) string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = id.String()
	}
	return Join(names)
}
