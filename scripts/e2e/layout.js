// Checks the positions of menus, dialogs, tabs and toasts. See layout_test.go.
/* global legibility */

(() => {
	const { clip, clipsOf, describe, overlap, shown } = legibility;
	const SURFACE = ":popover-open, dialog, [role=dialog], node-menu, link-menu";
	const CONTROL = "a[href], button, input, select, textarea, summary, [role=slider], [contenteditable=true]";
	const NEAR = 16; // CSS pixels between boxes that count as touching
	const TOASTS = ["The log is empty.", "This run had too many actions to be restored, so it starts again."];

	const seen = new Set(); // the names of the elements around each surface that was open
	/** @param {Element} e */
	const box = e => e.getBoundingClientRect();
	/** @param {DOMRect} r */
	const outside = r => r.left < -1 || r.top < -1 || r.right > innerWidth + 1 || r.bottom > innerHeight + 1;
	/** @param {DOMRect} a @param {DOMRect} b */
	const distance = (a, b) => Math.max(a.left - b.right, b.left - a.right, a.top - b.bottom, b.top - a.bottom);
	/** @param {DOMRect} r */
	const isSheet = r => r.width >= innerWidth - NEAR && r.bottom >= innerHeight - NEAR;

	function* surfaceProblems() {
		for (const surface of shown(SURFACE)) {
			for (let e = surface; e; e = e.parentElement) seen.add(e.localName);
			if (surface.matches(".class-code")) seen.add("class-bar"); // which appends it to the body
			// The side column's cards scroll with it.
			if (!surface.matches("#side > *") && outside(box(surface))) yield `${describe(surface)} is outside the window`;
		}
		for (const menu of shown(":popover-open, share-card")) {
			const button = [...document.querySelectorAll("button")].find(b => (menu.popover ? b.popoverTargetElement === menu : b.matches(".share")));
			if (distance(box(menu), box(button)) > NEAR && !isSheet(box(menu))) yield `${describe(menu)} is far from its button`;
		}
		for (const e of shown(`html, [role=tabpanel], node-table .scroll, ${SURFACE}`)) {
			if (e.scrollWidth > e.clientWidth + 1) yield `${describe(e)} is cut off at the side`;
		}
		for (const menu of shown("action-bar :popover-open")) {
			if (menu.scrollHeight > menu.clientHeight + 1) yield "More faults is cut off at the bottom";
			if (/Add S/.test(menu.querySelector(".server").textContent)) yield "More faults lists Add under a server";
		}
		for (const card of shown("share-card, action-bar :popover-open")) {
			if (shown("#stage, sequence-view").some(e => overlap(box(e), box(card)))) yield `${describe(card)} covers the picture`;
		}
	}

	// The questions of why-card are separate buttons, which may fill several lines.
	function* wrappedRows() {
		for (const row of shown("[role=tablist], tab-set > .top, page-header nav, .segments:not(why-card *)")) {
			const tabs = [...row.querySelectorAll("a, button")].filter(e => e.checkVisibility() && !e.closest("[popover]")).map(box);
			if (tabs.some(tab => tab.top >= tabs[0].bottom - 2)) yield `${describe(row)} wraps`;
			if (tabs.some(tab => tab.right > box(row).right + 1)) yield `${describe(row)} is too long`;
		}
		for (const { firstChild: text } of shown("server-tray .what, server-tray .what > *")) {
			const range = new Range(), start = text?.data?.search(/log /i) ?? -1;
			if (start < 0) continue;
			range.selectNodeContents(text);
			range.setStart(text, start);
			if (range.getClientRects().length > 1) yield `"${range}" wraps in Members`;
		}
	}

	/** controls returns the visible part of each control in a box that is not behind a surface or the stage. @param {DOMRect} within */
	function controls(within) {
		const cache = new Map(), surfaces = shown(`${SURFACE}, #theatre`);
		// The buttons of the servers and the select of the language are transparent.
		const all = [...document.querySelectorAll(CONTROL)].filter(e => overlap(box(e), within) && e.checkVisibility({ visibilityProperty: true }));
		return all.flatMap(element => {
			const area = box(element).toJSON();
			clip(area, clipsOf(element, cache));
			const front = document.elementFromPoint((area.left + area.right) / 2, (area.top + area.bottom) / 2);
			return surfaces.some(s => s.contains(front) && !s.contains(element)) ? [] : [{ ...area, element }];
		});
	}

	function* toastProblems() {
		const toast = document.querySelector("quick-toast");
		for (const text of TOASTS) {
			toast.say(text);
			// The header makes space for the toast. Modal dialogs and popovers are drawn above it.
			const covered = controls(box(toast)).find(area => overlap(area, box(toast)) && !area.element.closest(":modal, :popover-open"));
			if (covered) yield `the toast "${text}" covers ${describe(covered.element)} with [${shown(SURFACE).map(describe)}] open`;
			if (shown("#theatre").some(stage => box(stage).top >= 0 && overlap(box(stage), box(toast)))) yield `the toast "${text}" covers the stage`;
			if (outside(box(toast)) || toast.scrollWidth > toast.clientWidth || toast.scrollHeight > toast.clientHeight) yield `the toast "${text}" is cut off`;
		}
		toast.hush();
	}

	const problems = () => [...surfaceProblems(), ...wrappedRows(), ...toastProblems()];
	window.layoutAudit = { problems, seen };
})();
