package step

import (
	"cmp"
	"slices"
	"strings"
)

// Summary returns one Value for each source line that ran or has values, in the order in which the
// lines first ran. Its Text lists the line's values and changes, and may be empty. The trace must
// be of a single file, or nil.
func (t *Trace) Summary() []Value {
	if t == nil {
		return nil
	}

	var summary []Value
	texts := map[int][]string{}
	add := func(line int, more ...string) {
		if _, seen := texts[line]; !seen {
			summary = append(summary, Value{Line: line})
		}
		texts[line] = append(texts[line], more...)
	}

	for _, line := range t.Lines {
		if line.File == "" {
			continue
		}
		for _, v := range line.Values {
			if v.Line >= line.Number {
				add(line.Number)
			}
			add(v.Line, v.Text)
		}
		add(line.Number, changeTexts(line.Changes)...)
	}

	for i := range summary {
		const kept = 3 // at each end of a long list
		all := texts[summary[i].Line]
		if len(slices.Compact(slices.Clone(all))) == 1 {
			all = all[:1]
		} else if len(all) > 2*kept+1 {
			all = slices.Replace(all, kept, len(all)-kept, "…")
		}
		summary[i].Text = strings.Join(all, " · ")
	}
	return summary
}

// changeTexts formats changes. It omits the elements that were added to or removed from a list,
// because the change of its length describes them.
func changeTexts(changes []Change) (texts []string) {
	var resized []string
	for _, c := range changes {
		if (c.Old == "" || c.New == "") && slices.ContainsFunc(resized, func(prefix string) bool {
			return strings.HasPrefix(c.Name, prefix)
		}) {
			continue
		}
		name := c.Name
		if c.Length {
			resized, name = append(resized, name+"["), name+" (length)"
		}
		if c.Old == "" {
			texts = append(texts, name+" = "+c.New)
		} else {
			texts = append(texts, name+": "+c.Old+" → "+cmp.Or(c.New, "undefined"))
		}
	}
	return texts
}
