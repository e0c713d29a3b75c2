// Package humanize formats counts, sizes, lists and command lines for messages that people read.
package humanize

import (
	"fmt"
	"strings"
)

// Count returns n followed by the noun, with a plural "s" unless n is 1: "1 key", "3 keys".
func Count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// Bytes formats a size in decimal units: "512 B", "1.5 kB", "120 MB". A negative size is "0 B".
func Bytes[N int | int64 | uint64](bytes N) string {
	n, units := float64(max(bytes, 0)), []string{"B", "kB", "MB", "GB", "TB", "PB"}
	for n >= 1000 && len(units) > 1 {
		n, units = n/1000, units[1:]
	}
	if units[0] == "B" || n >= 100 {
		return fmt.Sprintf("%.0f %s", n, units[0])
	}
	return fmt.Sprintf("%.1f %s", n, units[0])
}

// List joins the items with commas: "S1, S2, S3".
func List[T fmt.Stringer](items []T) string {
	texts := make([]string, len(items))
	for i, item := range items {
		texts[i] = item.String()
	}
	return strings.Join(texts, ", ")
}
