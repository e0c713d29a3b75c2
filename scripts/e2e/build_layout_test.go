package e2e

// levelControls is a script that returns the labels of a level's controls, including the header's,
// each step of a story, and the editor. As in Explore, the servers on the stage are not counted.
const levelControls = `[document, ` + editorRoot + `].flatMap(root => [...root.querySelectorAll(
		"a[href], button, input, select, summary, textarea, [contenteditable=true]")])
	.filter((e, i, all) => all.indexOf(e) === i && e.checkVisibility({ visibilityProperty: true })
		&& !e.matches(".skip, node-layer *"))
	.map(e => (e.ariaLabel ?? e.innerText).trim())`

// editorLines is a script that returns how many lines of code fit in the editor.
const editorLines = `(box => box.clientHeight / parseFloat(getComputedStyle(box).lineHeight))(
	document.querySelector("code-editor .listing"))`

// levelFits checks that a level has few controls, that its task and its result can be read without
// scrolling, and that the editor has space for minLines.
func (v visitor) levelFits(what string, minLines float64) {
	v.t.Helper()
	if labels := eval[[]string](v.browser, levelControls); len(labels) > 20 {
		v.t.Errorf("%s: got %d controls, want at most 20: %q", what, len(labels), labels)
	}
	for _, selector := range []string{"result-card .words", "level-task .task"} {
		if hidden := eval[float64](v.browser, `(e => Math.max(e.scrollHeight - e.clientHeight,
			e.scrollWidth - e.clientWidth, e.getBoundingClientRect().bottom - innerHeight))(
			document.querySelector(%q))`, selector); hidden > 1 {
			v.t.Errorf("%s: %.0f px of %s are cut off", what, hidden, selector)
		}
	}
	if lines := eval[float64](v.browser, editorLines); lines < minLines {
		v.t.Errorf("%s: the editor has %.1f lines, want at least %.0f", what, lines, minLines)
	}
}
