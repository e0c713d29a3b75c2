// Finds text that cannot be read because it is faint, clipped or overlapped. See legibility_test.go.
/* global axe, testClock */

(() => {
	const CONTROL = "button, a, summary, label, [role=tab], [role=menuitem]";
	const OPENER = "[aria-haspopup], [aria-expanded=false], [role=tab][aria-selected=false], details:not([open]) > summary";
	const TOLERANCE = 1.5; // in CSS pixels

	/** @typedef {{left: number, top: number, right: number, bottom: number}} Box */

	/** @param {Element} e */
	const visible = e => e.checkVisibility({ visibilityProperty: true, opacityProperty: true });
	/** @param {string} selector */
	const shown = selector => [...document.querySelectorAll(selector)].filter(visible);
	/** @param {Element | null} e @returns {Element[]} e and its ancestors, up to the top layer */
	const lineage = e => (e ? [e, ...e.matches(":modal, :popover-open") ? [] : lineage(e.parentElement)] : []);

	/** @param {Element} e */
	function describe(e) {
		let panel = e;
		while (panel.parentElement && !panel.localName.includes("-")) panel = panel.parentElement;
		return `${panel.localName} ${[e.localName, ...e.classList].join(".")} "${e.textContent.trim().slice(0, 30)}"`;
	}

	/** textNodes returns the text that is meant to be seen. Some is only for screen readers. */
	function textNodes() {
		const nodes = [], walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
		while (walker.nextNode()) {
			const { data, parentElement: e } = walker.currentNode;
			if (data.trim() && visible(e) && !e.closest(".unseen, .skip, node-layer, svg")) nodes.push(walker.currentNode);
		}
		return nodes;
	}

	/**
	 * clipsOf returns the boxes that limit an element's text, from the inside out. Text may be scrolled
	 * out of view, and may end in an ellipsis unless it labels a control.
	 * @param {Element} e @param {Map<Element, object[]>} cache
	 */
	function clipsOf(e, cache) {
		if (cache.has(e)) return cache.get(e);
		const { overflowX, overflowY, textOverflow, webkitLineClamp, position, display } = getComputedStyle(e);
		if (e === document.body) return [{ e, box: new DOMRect(0, 0, innerWidth, innerHeight), y: overflowY !== "hidden" }];
		const floats = position === "fixed" || e.matches(":modal, :popover-open");
		let clips = clipsOf(floats ? document.body : e.parentElement, cache);
		if (display !== "contents" && (overflowX !== "visible" || e.localName === "button")) {
			const hasEllipsis = textOverflow === "ellipsis" && (!e.closest(CONTROL) || e.closest("li"));
			const shortened = webkitLineClamp !== "none" || hasEllipsis;
			clips = [{ e, box: e.getBoundingClientRect(), x: shortened || /auto|scroll/.test(overflowX),
				y: shortened || /auto|scroll/.test(overflowY) }, ...clips];
		}
		cache.set(e, clips);
		return clips;
	}

	/**
	 * clip shrinks a line of text to its visible part, and returns the element that cuts it off, if any.
	 * @param {Box} line @param {object[]} clips
	 */
	function clip(line, clips) {
		let culprit;
		for (const [from, to, axis] of [["left", "right", "x"], ["top", "bottom", "y"]]) {
			let excused = false;
			for (const { e, box, [axis]: mayExceed } of clips) {
				excused ||= mayExceed;
				if (!excused && (line[from] < box[from] - TOLERANCE || line[to] > box[to] + TOLERANCE)) culprit ??= e;
				line[from] = Math.max(line[from], box[from]);
				line[to] = Math.min(line[to], box[to]);
			}
		}
		return culprit;
	}

	/** surfaceOf returns the menu or card that an element is on, which may cover others. @param {Element} element */
	const surfaceOf = element => lineage(element).find(e => {
		const { position, zIndex, backgroundColor } = getComputedStyle(e);
		return (/absolute|fixed|sticky/.test(position) || zIndex !== "auto") && (e.localName.includes("-") || !backgroundColor.endsWith(", 0)"));
	});

	/** @param {Box} a @param {Box} b */
	const overlap = (a, b) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > TOLERANCE
		&& Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > TOLERANCE;

	/** layoutProblems lists clipped and overlapping text. */
	function layoutProblems() {
		const problems = [], lines = [], range = new Range(), cache = new Map();
		for (const node of textNodes()) {
			const element = node.parentElement, clips = clipsOf(element, cache);
			if (clips.some(({ box }) => box.width <= 1 || box.height <= 1)) continue; // hidden on purpose
			range.selectNodeContents(node);
			for (const { left, right, top, bottom, height } of range.getClientRects()) {
				// A line's box is taller than its letters.
				const line = { left, right, top: top + height / 6, bottom: bottom - height / 6, element };
				const culprit = clip(line, clips);
				if (culprit) problems.push(`${describe(element)} is clipped by ${culprit.localName}.${culprit.className}`);
				const other = lines.find(o => o.element !== element && overlap(o, line) && surfaceOf(o.element) === surfaceOf(element));
				if (other) problems.push(`${describe(element)} overlaps ${describe(other.element)}`);
				lines.push(line);
			}
		}
		return problems;
	}

	/**
	 * contrastWithAncestors decides the cases that axe leaves open, such as text in the colour of its
	 * background, symbols, and popovers above other content.
	 * @param {Element} element
	 */
	function contrastWithAncestors(element) {
		const { Color, flattenColors, getContrast } = axe.commons.color;
		const colour = (e, property) => new Color().parseString(getComputedStyle(e)[property]);
		const background = lineage(element).reduceRight((below, e) => flattenColors(colour(e, "backgroundColor"), below), new Color(255, 255, 255));
		return getContrast(background, colour(element, "color"));
	}

	const measured = new WeakSet(); // elements whose contrast axe has determined

	/** contrastProblems lists text with a contrast below 4.5 in either theme. It measures each element once. */
	async function contrastProblems() {
		const include = [...textNodes().map(n => n.parentElement), ...shown("input, select, textarea")].filter(e => !measured.has(e));
		if (include.length === 0) return [];
		const options = { ignoreLength: true, ignorePseudo: true, contrastRatio: { normal: { expected: 4.5 }, large: { expected: 4.5 } } };
		const problems = [], { dataset } = document.documentElement;
		for (const theme of dataset.bare === "print" ? ["light"] : ["dark", "light"]) {
			dataset.theme = theme;
			await testClock.idle();
			const { passes, violations, incomplete } = await axe.run({ include },
				{ runOnly: ["color-contrast"], checks: { "color-contrast": { options } }, elementRef: true, selectors: false, iframes: false, preload: false });
			const ratios = [...violations.flatMap(r => r.nodes).map(n => [n.element, n.any[0].data.contrastRatio]),
				...incomplete.flatMap(r => r.nodes).map(n => [n.element, contrastWithAncestors(n.element)])];
			for (const [element, ratio] of ratios) {
				if (ratio < 4.5) problems.push(`${describe(element)} has a contrast of ${ratio.toFixed(2)} in the ${theme} theme`);
			}
			for (const { element } of [...passes, ...incomplete].flatMap(r => r.nodes)) measured.add(element);
		}
		return problems;
	}

	/** openers returns the visible controls that open a menu, a dialog or a tab. */
	const openers = () => shown("button, summary").filter(e => (e.popoverTargetElement || e.matches(OPENER)) && !e.closest("node-layer"));

	function closeMenus() {
		for (const menu of shown(":popover-open")) menu.hidePopover();
		for (const dialog of shown("dialog")) dialog.close();
		for (const button of shown(".close")) button.click();
	}

	/**
	 * audit checks the page, then each menu that it can find, and then the given dialogs.
	 * @param {{click?: string, key?: string, open?: () => unknown, shows: string}[]} dialogs
	 * @param {boolean} withContrast
	 * @param {() => string[]} [moreProblems] a further check
	 * @param {string} [within] selects the elements in which to look for menus
	 */
	async function audit(dialogs, withContrast, moreProblems = () => [], within = "body") {
		const problems = [], opened = [];
		const check = async () => problems.push(...layoutProblems(), ...moreProblems(), ...withContrast ? await contrastProblems() : []);
		await check();
		for (const opener of openers().filter(e => e.closest(within))) {
			closeMenus();
			if (!visible(opener)) continue; // an earlier click has hidden it
			const tab = opener.closest("[role=tablist]")?.querySelector("[aria-selected=true]");
			opener.scrollIntoView({ block: "nearest" });
			opener.click();
			await testClock.step(2);
			await check();
			opened.push(describe(opener));
			closeMenus();
			if (opener.matches("summary, [aria-expanded=true]")) opener.click();
			tab?.click();
		}
		for (const { click, key, open, shows } of dialogs ?? []) {
			const press = key => document.activeElement.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true }));
			document.querySelector("#stage").focus();
			if (key) press(key);
			else if (open) await open();
			else document.querySelector(click)?.click();
			let steps = 0;
			if (!open) await testClock.step(2);
			while (shown(shows).length === 0 && ++steps < 20) await testClock.step(2);
			if (steps === 20) problems.push(`${shows} does not open`);
			await check();
			closeMenus();
			if (shown(shows).length > 0) press("Escape");
		}
		return { problems: [...new Set(problems)], opened };
	}

	window.legibility = { audit, clip, clipsOf, describe, overlap, shown };
})();
