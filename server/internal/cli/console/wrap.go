package console

import "strings"

// Paragraphs wraps each text to 80 columns and joins the results with blank lines.
func Paragraphs(texts ...string) string {
	for i, text := range texts {
		texts[i] = Wrap(text, "", 80)
	}
	return strings.Join(texts, "\n\n")
}

// Wrap word-wraps text to the given width, and prefixes each line with indent.
func Wrap(text, indent string, columns int) string {
	var lines []string
	line := ""
	for word := range strings.FieldsSeq(text) {
		if line != "" && len(indent)+len(line)+1+len(word) > columns {
			lines = append(lines, indent+line)
			line = ""
		}
		if line != "" {
			line += " "
		}
		line += word
	}
	return strings.Join(append(lines, indent+line), "\n")
}
