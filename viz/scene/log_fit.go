package scene

// This file divides the width of the logs among their columns.

// fitColumns fills w with the columns of a plan, as wide as the logs allow.
func (b *pen) fitColumns(w *window, plan *columnPlan) {
	if b.layOut(w, plan, roomy) {
		b.widenSnapshot(w, plan)
		return
	}
	for d := snug; d <= cramped; d++ {
		if b.layOut(w, plan, d) {
			b.spendSpareWidth(w, plan, d)
			return
		}
	}
	squeeze := min(plan.width/w.width(), 1)
	for c := range w.n {
		w.cols[c].right *= squeeze
	}
}

// spendSpareWidth widens the columns of w, which has the density d, until they fill the log. A
// label is drawn only if it fits completely, so an even distribution would waste the width. The
// snapshot is widened first, then the cells, and then one fold at a time.
func (b *pen) spendSpareWidth(w *window, plan *columnPlan, d density) {
	var wider window
	for goal := d - 1; goal >= snug; goal-- {
		b.layOut(&wider, plan, goal)
		if plan.base > 0 && goal <= tight { // the cells have their minimum legible width by now
			c := w.find(plan.base)
			w.grow(c, b.snapshotWidth(snug)-w.cols[c].right, plan.width)
		}
		w.share(&wider, plan.width, false)
		for c := w.n - 1; c >= 0; c-- {
			w.grow(c, wider.widthOf(c)-w.widthOf(c), plan.width)
		}
	}

	b.layOut(&wider, plan, roomy)
	w.share(&wider, plan.width, true)
}

// share widens the columns of w towards those of a wider window, all by the same fraction, as far
// as limit allows. It widens folds only if withFolds is set.
func (w *window) share(wider *window, limit float32, withFolds bool) {
	missing := func(c int) float32 {
		if w.cols[c].isFold && !withFolds {
			return 0
		}
		return max(wider.widthOf(c)-w.widthOf(c), 0)
	}

	var total float32
	for c := range w.n {
		total += missing(c)
	}
	fraction := min((limit-w.width())/max(total, 1), 1)
	for c := range w.n {
		w.grow(c, fraction*missing(c), limit)
	}
}

// widenSnapshot adds the unused width to the last fold within the leader's snapshot, so that the
// snapshot can show its values.
func (b *pen) widenSnapshot(w *window, plan *columnPlan) {
	end := w.find(plan.leaderBase)
	for fold := end; fold >= 0 && plan.leaderBase > 0; fold-- {
		if from, to := w.indexes(fold); (from == to && b.classify(to) != unheldIndex) ||
			to > plan.leaderBase {
			continue
		}
		// Leave room for the next write, so that the snapshot does not shrink with each one.
		limit := min(0.8*plan.width, maxSnapshot)
		if plan.last > plan.leaderBase {
			limit = min(0.48*plan.width, maxSnapshot)
		}
		needed := b.widthWithoutValues() + columnGap + 1
		if plan.lacksValues && needed-w.cols[end].right <= plan.width-w.width() {
			limit = max(limit, needed)
		}
		w.grow(fold, min(plan.width-w.width(), limit-w.cols[end].right), plan.width)
		return
	}
}
