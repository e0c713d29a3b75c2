package spelling

import "strings"

// Closest returns the name that is most similar to a mistyped one, or "" if none is similar enough.
func Closest(typed string, names []string) (meant string) {
	typed = normalize(typed)
	best := max(1, min(3, len(typed)/3)) + 1
	for _, name := range names {
		d := Distance(typed, normalize(name))
		if a, b := typed, normalize(name); (len(a) > 1 && strings.HasPrefix(b, a)) ||
			(len(b) > 2 && strings.HasPrefix(a, b)) {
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
