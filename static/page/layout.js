// Selects the layout of the servers: ring or rows. The URL's layout= or the user's stored choice
// (start/before-paint.js) takes precedence over a lesson's suggestion. The default is auto.

const KEY = "raftarium.layout";

const { dataset } = document.documentElement;

let suggested = "auto";

/** wanted returns the layout in effect: "ring", "rows" or "auto". */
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
	// Update layout= in the URL, which would otherwise override this choice after a reload.
	const query = location.search.replace(/([?&]layout=)[^&]*/, "$1" + layout);
	if (query !== location.search) history.replaceState(history.state, "", query);
}

/**
 * withLayout appends the user's chosen layout, if any, to a query string.
 * @param {string} query
 */
export const withLayout = query => (dataset.layout ? `${query}&layout=${dataset.layout}` : query);
