// Finds a position for the toast. No fixed position is free of controls in every mode and window.

const CONTROLS = "a[href], button, input, select, textarea, summary, [role=slider], [contenteditable=true]";
const MENUS = ":popover-open, :modal"; // these are drawn above the toast
const CARDS = "[role=dialog], node-menu, link-menu, #theatre"; // these can hide other elements
const GAP = 2; // CSS pixels around the toast
const HOME_TOP = 8;
const WIDTHS = [800, 540, 360, 280, 200];
const LEGEND_HEIGHT = 30; // at the bottom of the stage

/** @typedef {{left: number, top: number, right: number, bottom: number}} Box */

/** @param {Box} a @param {Box} b */
const sharedArea = (a, b) => Math.max(0, Math.min(a.right, b.right) - Math.max(a.left, b.left))
	* Math.max(0, Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top));

/**
 * visibleBoxes returns the parts of the matching elements that are in view.
 * @param {string} selector @param {Box} area elements outside it are skipped
 */
function visibleBoxes(selector, area = new DOMRect(0, 0, innerWidth, innerHeight)) {
	return [...document.querySelectorAll(selector)].flatMap(element => {
		const box = element.getBoundingClientRect().toJSON();
		if (sharedArea(box, area) === 0 || getComputedStyle(element).visibility === "hidden") return [];
		for (let e = element; e.parentElement && getComputedStyle(e).position !== "fixed"; e = e.parentElement) {
			if (getComputedStyle(e).overflowY === "visible") continue;
			box.top = Math.max(box.top, e.getBoundingClientRect().top);
			box.bottom = Math.min(box.bottom, e.getBoundingClientRect().bottom);
		}
		const margin = box.width / 10; // a wide control may stick out at both sides of a card
		const [first, last] = [[box.left + margin, box.top + 1], [box.right - margin, box.bottom - 1]]
			.map(([x, y]) => document.elementFromPoint(x, y)?.closest(CARDS));
		const covered = first && first === last && !first.contains(element);
		return box.top < box.bottom && !covered ? [/** @type {Box} */ (box)] : [];
	});
}

/** @param {HTMLElement} toast */
export function coversControl(toast) {
	const area = toast.getBoundingClientRect();
	return visibleBoxes(CONTROLS, area).some(box => sharedArea(box, area) > 0);
}

/**
 * positionToast moves the toast to where it hides the least: controls count most, then menus, headlines, the
 * picture, other text and the legend. It prefers the middle of the header.
 * @param {HTMLElement} toast
 */
export function positionToast(toast) {
	const legends = visibleBoxes("#stage").map(box => ({ ...box, top: box.bottom - LEGEND_HEIGHT }));
	const obstacles = [
		...visibleBoxes(CONTROLS).map(box => ({ ...box, weight: 1e6 })),
		...visibleBoxes(MENUS).map(box => ({ ...box, weight: 100 })),
		...visibleBoxes("h2, h3, why-line p, page-header :is(h1, span)").map(box => ({ ...box, weight: 10 })),
		...visibleBoxes("#stage").map(box => ({ ...box, bottom: box.bottom - LEGEND_HEIGHT, weight: 2 })),
		...visibleBoxes("p, li, table, output").map(box => ({ ...box, weight: 1 })),
		...legends.map(box => ({ ...box, weight: 0.2 })),
	];
	toast.style.minWidth = "";
	let best = { cost: Infinity, left: GAP, top: GAP, maxWidth: WIDTHS[0] };
	for (const maxWidth of WIDTHS.map(width => Math.min(width, innerWidth - 2 * GAP))) {
		toast.style.maxWidth = `${maxWidth}px`;
		const { offsetWidth: width, offsetHeight: height } = toast;
		for (const top of new Set([HOME_TOP, ...legends.map(l => l.bottom - GAP - height),
			...obstacles.flatMap(o => [o.bottom + GAP, o.top - GAP - height])])) {
			const row = obstacles.filter(o => o.top < top + height && o.bottom > top);
			for (const left of [(innerWidth - width) / 2, GAP, ...row.flatMap(o => [o.right + GAP, o.left - GAP - width])]) {
				const box = { left, top, right: left + width, bottom: top + height };
				if (left < 0 || top < 0 || box.right > innerWidth || box.bottom > innerHeight) continue;
				const distance = Math.hypot((innerWidth - width) / 2 - left, HOME_TOP - top);
				const cost = row.reduce((sum, o) => sum + o.weight * sharedArea(o, box), distance);
				if (cost < best.cost) best = { cost, left, top, maxWidth };
			}
		}
	}
	toast.style.maxWidth = `${best.maxWidth}px`;
	// A partly hidden legend looks broken, so the toast takes the place of all of it.
	const legend = legends.find(l => best.top >= l.top && best.top < l.bottom && best.left < l.right);
	const row = legend && { ...legend, top: legend.bottom - GAP - toast.offsetHeight };
	if (row && !obstacles.some(o => o.weight > 1 && sharedArea(o, row) > 0)) {
		toast.style.minWidth = `${row.right - row.left - 2 * GAP}px`;
		best.left = row.left + GAP;
		best.top = row.top;
	}
	toast.style.translate = `${Math.round(best.left)}px ${Math.round(best.top)}px`;
}
