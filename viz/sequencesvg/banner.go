package sequencesvg

// This file lays out and paints the rows that concern all lifelines: waits, folds, banners and
// violations.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/viz/theme"
)

func (g *drawing) layOutBanner(row, top int) {
	r, l := &g.d.Rows[row], &g.rows[row]
	var runs []run
	if r.Kind == sequence.GapRow {
		runs = g.gapRuns(row)
	} else {
		runs = []run{{text: g.Translate(r.Label.Detail), color: g.theme.Ink,
			events: []uint64{r.Ordinal}}}
	}
	if r.Kind == sequence.ViolationRow {
		runs[0].color, runs[0].bold = g.theme.Broken, true
	}
	l.boxTop = top + 2
	l.label = g.placeAcross(row, runs, point{(g.margin + g.visible) / 2, l.boxTop + 2}, foldIndent)
	l.y = l.boxTop + 2 + lineHeight/2
	l.bottom = l.boxTop + max(heightOf(l.label), lineHeight) + padding
}

func (g *drawing) gapRuns(row int) (runs []run) {
	if g.d.IsExcerpt() { // an excerpt has no time column, so the row shows the elapsed time
		return g.quiet(g.waitText(row))
	}
	for i, phrase := range g.d.Rows[row].Fold.Phrases() {
		if i > 0 {
			runs[i-1].text += ","
		}
		runs = append(runs, g.quiet(phrase)...)
	}
	return runs
}

// placeAcross places a text between the lines that pass through a row, with inset pixels to spare
// on both sides. Its top is at.y, and its middle is as near to at.x as possible.
func (g *drawing) placeAcross(row int, runs []run, at point, inset int) []textLine {
	wanted := min(g.runsWidth(runs)+2*inset, g.visible-g.margin-4)
	distance := func(i interval) int { return abs(i.clamp(at.x, 0) - at.x) }
	free := slices.MaxFunc(g.freeIntervals(row), func(a, b interval) int {
		return cmp.Or(min(a.width(), wanted)-min(b.width(), wanted), distance(b)-distance(a))
	})
	lines := g.wrap(runs, min(free.width(), wanted)-2*inset)
	width := widest(lines) + 2*inset
	return position(lines, free.clamp(at.x-width/2, width)+width/2, at.y, anchorMiddle)
}

// drawBand paints a row's background, in front of the lifelines and behind the arrows.
func (g *drawing) drawBand(w *writer, row int) {
	l := &g.rows[row]
	left := g.margin + 2
	width := g.Width - g.margin - 2 - padding
	height := l.bottom - l.boxTop - 2

	switch g.d.Rows[row].Kind {
	case sequence.GapRow:
		if g.d.IsExcerpt() { // a band would look like an episode, and hide who leads meanwhile
			g.drawRule(w, l)
			g.clearBehind(w, l.label)
			break
		}
		w.rect(0, l.boxTop, g.Width, height, 0).set("fill", g.theme.Stage.CSS()).end().line()
	case sequence.EpisodeRow:
		w.rect(left, l.boxTop, width, height, theme.RadiusSmall).set("fill", g.theme.Stage.CSS()).
			set("stroke", g.theme.Link.CSS()).end().line()
	case sequence.ViolationRow:
		w.rect(left, l.boxTop, width, height, theme.RadiusSmall).number("stroke-width", 2).
			set("fill", g.theme.Card.Mix(g.theme.Broken, 0.08).CSS()).
			set("stroke", g.theme.Broken.CSS()).end().line()
	case sequence.BannerRow:
		g.drawRule(w, l)
		g.clearBehind(w, l.label)
	default:
		g.clearBehind(w, l.label)
	}

	g.clearBehind(w, l.remarks)
	if g.d.Rows[row].Wait > 0 && !g.d.IsExcerpt() {
		x := g.marginLeft() + 2
		w.path(x, l.y-6, x, l.y+6).set("stroke", g.theme.Ink3.CSS()).number("stroke-width", 2).
			set("stroke-dasharray", "2 3").end().line()
	}
}

// drawRule draws the line on both sides of a banner. It is dotted, because replies are dashed.
func (g *drawing) drawRule(w *writer, l *rowLayout) {
	if len(l.label) == 0 {
		return
	}
	whole := interval{g.margin + padding, g.Width - padding}
	for _, part := range whole.split([]int{l.label[0].x}, l.label[0].width/2+padding) {
		w.path(part.left, l.y, part.right, l.y).set("stroke", g.theme.Link.CSS()).
			number("stroke-width", 3).set("stroke-dasharray", "3 3").end().line()
	}
}

// drawFold draws the count of a fold that can be opened, after a triangle.
func (g *drawing) drawFold(w *writer, row int) {
	l, opens := &g.rows[row], g.d.Rows[row].Fold.Opens
	x, width := l.label[0].left()-foldIndent, widest(l.label)
	w.open("g").set("class", "fold").number("data-row", row).
		set("data-opens", numbers(opens.From, opens.To))
	if len(l.passing) == 0 { // the page may move it sideways, because it can meet no line
		w.set("data-movable", "")
	}
	w.begin()
	w.rect(l.label[0].x-width/2-foldIndent, l.top, width+foldIndent, l.bottom-l.top, 0).
		set("fill", "none").set("pointer-events", "all").end()
	w.path(x+1, l.y-4, x+7, l.y, x+1, l.y+4).set("fill", g.theme.Ink2.CSS()).end()
	for i := range l.label {
		g.drawText(w, &l.label[i], row)
	}
	w.close("g").line()
}
