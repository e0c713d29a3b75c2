// Ring or rows: which layout the stage is asked for. The address's layout= or the visitor's stored
// choice (start/before-paint.js) comes first, then a lesson's suggestion, then the stage's own.

const KEY = "raftarium.layout";

const { dataset } = document.documentElement;

let suggested = "auto";

/** wanted returns ring, rows or auto. */
export const wanted = () => dataset.layout ?? suggested;

/** suggest sets the layout for visitors who have not chosen one. @param {string} layout */
export function suggest(layout) { suggested = layout; }

/** choose stores the visitor's choice; auto removes it. @param {string} layout */
export function choose(layout) {
	if (layout === "auto") delete dataset.layout;
	else dataset.layout = layout;
	try {
		localStorage.setItem(KEY, layout);
	} catch {
		// Storage is blocked, so the choice lasts for this visit only.
	}
	// The address would override the choice after a reload.
	const query = location.search.replace(/([?&]layout=)[^&]*/, "$1" + layout);
	if (query !== location.search) history.replaceState(history.state, "", query);
}

/** withLayout adds the chosen layout, if there is one, to a page's query. @param {string} query */
export const withLayout = query => (dataset.layout ? `${query}&layout=${dataset.layout}` : query);
