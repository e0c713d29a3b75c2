package scene

import (
	"strings"

	"github.com/raftarium/raftarium/viz/theme"
)

// entryLabel is the first line of text in an entry.
type entryLabel struct {
	text       string
	x, y, size float32
	bold       bool
}

func (b *pen) writeLabel(l entryLabel, ink theme.Color) {
	if l.bold {
		b.bold(l.x, l.y, l.size, Centred, ink, l.text)
	} else {
		b.text(l.x, l.y, l.size, Centred, ink, l.text)
	}
}

// drawCornerTick draws a small tick in the top right corner of the entry r, and fits the label
// beside it. If that would truncate the label, the tick goes beside the second line, detail. If
// there is no room there either, only the fill shows that the entry is committed.
func (b *pen) drawCornerTick(r rect, l *entryLabel, detail string, ink theme.Color) {
	const corner, margin = 9, 2 // the width that the tick needs, and the space left of the label
	y := r.top() + 4.5
	excess := func(text string, size float32, bold bool) float32 {
		return b.width(text, size, bold)/2 + corner - r.hw
	}
	if l.y-0.4*l.size < y+3 && excess(l.text, l.size, l.bold) > 0 {
		room := 2*r.hw - (corner + margin)
		text, size := b.fit(room, l.size, l.bold, l.text)
		if key, value, ok := strings.Cut(b.say.Unmarked(l.text), " = "); ok && text == "" {
			tight := b.say.Shortened(l.text, b.say.Pair(key, "=", value))
			text, size = b.fit(room, l.size, l.bold, tight)
		}
		switch {
		case text != "":
			l.text, l.size, l.x = text, size, r.x-max(excess(text, size, l.bold), 0)
		case detail != "" && excess(detail, theme.TextSmall, false) <= 0:
			y = r.bottom() - 5.5
		default:
			return
		}
	}
	b.tick(r.right()-5, y, 3.5, 1.3, ink)
}
