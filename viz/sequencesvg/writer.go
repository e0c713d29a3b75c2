package sequencesvg

// This file writes XML. It avoids encoding/xml, which would enlarge the web UI's download.

import (
	"strconv"
	"strings"
)

const namespace = "http://www.w3.org/2000/svg"

// writer appends elements to a string. Its methods return the writer, so that calls can be chained.
type writer struct {
	strings.Builder
	isStatic bool // nothing in the picture can be selected
}

// open starts a tag. Attributes follow, and then begin or end.
func (w *writer) open(name string) *writer { return w.raw("<" + name) }

// begin finishes the tag of an element that has content.
func (w *writer) begin() *writer { return w.raw(">") }

// end finishes the tag of an empty element.
func (w *writer) end() *writer { return w.raw("/>") }

func (w *writer) close(name string) *writer { return w.raw("</" + name + ">") }

func (w *writer) line() *writer { return w.raw("\n") }

func (w *writer) raw(markup string) *writer {
	w.WriteString(markup)
	return w
}

func (w *writer) set(name, value string) *writer {
	return w.raw(" " + name + `="`).text(value).raw(`"`)
}

func (w *writer) number(name string, value int) *writer {
	return w.raw(" ").raw(name).raw(`="`).raw(strconv.Itoa(value)).raw(`"`)
}

func (w *writer) size(width, height int) *writer {
	return w.number("width", width).number("height", height)
}

// rect starts the tag of a rectangle with rounded corners.
func (w *writer) rect(x, y, width, height, radius int) *writer {
	return w.open("rect").number("x", x).number("y", y).size(width, height).number("rx", radius)
}

// circle starts the tag of a circle.
func (w *writer) circle(x, y, radius int) *writer {
	return w.open("circle").number("cx", x).number("cy", y).number("r", radius)
}

// path starts the tag of a line through points, which are given as pairs of coordinates.
func (w *writer) path(coordinates ...int) *writer {
	return w.open("path").set("d", "M"+numbers(coordinates...))
}

// item marks the current tag as something that the web UI can select.
func (w *writer) item(row int, events []uint64) *writer {
	if w.isStatic || events == nil {
		return w
	}
	return w.set("class", "item").number("data-row", row).set("data-events", numbers(events...))
}

// text writes character data. Characters that XML does not allow become U+FFFD.
func (w *writer) text(text string) *writer {
	for _, c := range text {
		switch {
		case c == '&':
			w.WriteString("&amp;")
		case c == '<':
			w.WriteString("&lt;")
		case c == '>':
			w.WriteString("&gt;")
		case c == '"':
			w.WriteString("&quot;")
		case c < ' ' || c == 0xfffe || c == 0xffff:
			w.WriteRune('\uFFFD')
		default:
			w.WriteRune(c)
		}
	}
	return w
}

// numbers joins numbers with spaces.
func numbers[N int | uint64](values ...N) string {
	var b []byte
	for i, value := range values {
		if i > 0 {
			b = append(b, ' ')
		}
		b = strconv.AppendInt(b, int64(value), 10)
	}
	return string(b)
}
