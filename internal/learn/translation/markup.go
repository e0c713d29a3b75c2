package translation

// This file translates the texts in generated HTML.

import (
	"html"
	"regexp"
	"strings"
)

// readAttribute matches an attribute whose text is displayed, or read by screen readers.
var readAttribute = regexp.MustCompile(`\s(?:title|alt|placeholder|aria-label)="[^"]*`)

// Markup applies translate to the texts of an HTML page. It skips scripts, SVG pictures, and
// elements with translate="no", which must have an end tag. All angle brackets that do not delimit
// a tag must be escaped, as they are by html/template.
func Markup(page string, translate func(string) string) string {
	escaped := func(text string) string {
		return html.EscapeString(translate(html.UnescapeString(text)))
	}

	var (
		out     strings.Builder
		skipped string // the name of the element that is being skipped
		depth   int    // the number of open elements with that name
	)
	for piece := range strings.SplitAfterSeq(page, ">") {
		text, tag, hasTag := strings.Cut(piece, "<")
		name := tag[:max(0, strings.IndexAny(tag, " \t\r\n>"))]
		if depth == 0 {
			text = escaped(text)
		}

		switch {
		case depth > 0 && name == skipped:
			depth++
		case depth > 0 && name == "/"+skipped:
			depth--
		case depth > 0:
		case name == "svg" || name == "script" || strings.Contains(tag, `translate="no"`):
			skipped, depth = name, 1
		default:
			tag = readAttribute.ReplaceAllStringFunc(tag, func(attribute string) string {
				key, value, _ := strings.Cut(attribute, `"`)
				return key + `"` + escaped(value)
			})
		}

		out.WriteString(text)
		if hasTag {
			out.WriteString("<" + tag)
		}
	}
	return out.String()
}
