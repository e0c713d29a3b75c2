package panel

func (l *Logs) write(w *writer) {
	w.object("log")
	numberAt(w, "from", l.From)
	numberAt(w, "to", l.To)
	numberAt(w, "last", l.Last)
	w.list("rows")
	for i := range l.Rows {
		l.Rows[i].write(w)
	}
	w.close(']')
	numberAt(w, "commit", l.Commit)
	w.boolAt("fixed", l.Fixed)
	if l.Reported.Index > 0 {
		w.object("reported")
		numberAt(w, "index", l.Reported.Index)
		numberAt(w, "term", l.Reported.Term)
		w.close('}')
	}
	if l.Lost.Index > 0 {
		w.object("lost")
		numberAt(w, "index", l.Lost.Index)
		numberAt(w, "term", l.Lost.Term)
		w.close('}')
	}
	w.close('}')
}

func (r *LogRow) write(w *writer) {
	w.open('{')
	numberAt(w, "id", r.ID)
	w.boolAt("leader", r.Leader)
	numberAt(w, "base", r.Base)
	numberAt(w, "snapshot", r.Snapshot)
	numberAt(w, "snapshotTerm", r.SnapshotTerm)
	w.list("cells")
	for _, c := range r.Cells {
		w.open('{')
		numberAt(w, "i", c.Index)
		numberAt(w, "t", c.Term)
		w.textAt("c", c.Label)
		w.textAt("w", c.Text)
		numberAt(w, "s", c.Marks)
		w.close('}')
	}
	w.close(']')
	if len(r.Cuts) > 0 {
		w.list("cuts")
		for _, c := range r.Cuts {
			w.open('{')
			numberAt(w, "from", c.From)
			numberAt(w, "to", c.To)
			numberAt(w, "t", c.Term)
			w.textAt("text", c.Text)
			w.close('}')
		}
		w.close(']')
	}
	w.close('}')
}

func (l *Lanes) write(w *writer) {
	w.object("lanes")
	numberAt(w, "from", l.From)
	numberAt(w, "to", l.To)
	w.list("nodes")
	for i := range l.Nodes {
		w.open('{')
		numberAt(w, "id", l.Nodes[i].ID)
		w.list("spans")
		for _, s := range l.Nodes[i].Spans {
			w.quad(int64(s.From), int64(s.To), int64(s.Term), int64(s.Kind))
		}
		w.close(']')
		w.close('}')
	}
	w.close(']')
	w.list("faults")
	for _, f := range l.Faults {
		w.open('[')
		w.number(int64(f.From))
		w.number(int64(f.To))
		w.text(f.Name)
		w.close(']')
	}
	w.close(']')
	w.list("marks")
	for _, m := range l.Marks {
		w.open('[')
		w.number(int64(m.At))
		w.text(m.Name)
		w.close(']')
	}
	w.close(']')
	writeStints(w, "outages", l.Outages)
	if len(l.Unknown) > 0 {
		writeStints(w, "unknown", l.Unknown)
	}
	w.close('}')
}

func writeStints(w *writer, name string, stints []Stint) {
	w.list(name)
	for _, s := range stints {
		w.open('[')
		w.number(int64(s.From))
		w.number(int64(s.To))
		w.close(']')
	}
	w.close(']')
}

func (w *writer) quad(a, b, c, d int64) {
	w.open('[')
	w.number(a)
	w.number(b)
	w.number(c)
	w.number(d)
	w.close(']')
}
