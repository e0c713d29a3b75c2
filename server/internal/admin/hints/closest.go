package hints

import "strings"

// Closest returns the name that is most similar to a mistyped one, or "" if none is similar enough.
func Closest(typed string, names []string) (meant string) {
	typed = normalize(typed)
	best := max(1, min(3, len(typed)/3)) + 1
	for _, name := range names {
		d := editDistance(typed, normalize(name))
		if a, b := typed, normalize(name); len(a) > 1 && strings.HasPrefix(b, a) ||
			len(b) > 2 && strings.HasPrefix(a, b) {
			d = min(d, 1) // an abbreviation or an extension counts as one edit
		}
		if d < best {
			meant, best = name, d
		}
	}
	return meant
}

// normalize lowercases a name and removes spaces, hyphens, dashes and underscores.
func normalize(name string) string {
	return strings.ToLower(strings.Map(func(r rune) rune {
		if strings.ContainsRune(" \t-_–—−", r) {
			return -1
		}
		return r
	}, name))
}

// editDistance returns the number of insertions, deletions, substitutions and adjacent
// transpositions that turn a into b (the restricted Damerau-Levenshtein distance).
func editDistance(a, b string) int {
	rows := make([][]int, len(a)+1)
	for i := range rows {
		rows[i] = make([]int, len(b)+1)
		rows[i][0] = i
	}
	for j := range rows[0] {
		rows[0][j] = j
	}
	for i := 1; i <= len(a); i++ {
		for j := 1; j <= len(b); j++ {
			change := rows[i-1][j-1]
			if a[i-1] != b[j-1] {
				change++
			}
			rows[i][j] = min(change, rows[i-1][j]+1, rows[i][j-1]+1)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				rows[i][j] = min(rows[i][j], rows[i-2][j-2]+1)
			}
		}
	}
	return rows[len(a)][len(b)]
}
