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

// spendSpareWidth widens the columns of w, which has the density d, until they fill the log. A text
// needs its whole width, so single columns are widened first, as long as that completes a text.
func (b *pen) spendSpareWidth(w *window, plan *columnPlan, d density) {
	var wider window
	for goal := d - 1; goal >= snug; goal-- {
		b.layOut(&wider, plan, goal)
		if plan.base > 0 && goal <= tight { // the cells have their least legible width by now
			c := w.find(plan.base)
			w.grow(c, b.snapshotWidth(snug)-w.cols[c].right, plan.width)
		}
		for _, i := range plan.unfolded[:plan.n] {
			w.widen(w.find(i), &wider, plan.width)
		}
		for c := w.n - 1; c >= 0; c-- {
			w.widen(c, &wider, plan.width)
		}
	}

	// Share the rest among the columns that are not yet roomy.
	b.layOut(&wider, plan, roomy)
	var missing float32
	for c := range w.n {
		missing += max(wider.widthOf(c)-w.widthOf(c), 0)
	}
	share := min((plan.width-w.width())/max(missing, 1), 1)
	for c := range w.n {
		w.grow(c, share*(wider.widthOf(c)-w.widthOf(c)), plan.width+0.01)
	}
}

// widenSnapshot gives spare width to the last fold within the leader's snapshot, which can then
// show its values.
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
		w.grow(fold, min(plan.width-w.width(), limit-w.cols[end].right), plan.width+0.01)
		return
	}
}
