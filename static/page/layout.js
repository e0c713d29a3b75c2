// Selects the layout of the servers: ring or rows. The URL's layout= or the user's stored choice
// (start/before-paint.js) takes precedence over a lesson's suggestion. The default is auto.
//
// The layout "sequence" covers the stage, which keeps one of the others. That choice is not stored,
// because the first screen and the lessons are about the stage. The URL keeps it for a reload.

import { setParameter } from "../addresses/history.js";

const KEY = "raftarium.layout";

const { dataset } = document.documentElement;

let suggested = "auto";

/** The value of layout= in the URL, or null. */
const inAddress = () => new URLSearchParams(location.search).get("layout");

/** @type {boolean | null} whether the visitor has chosen the sequence diagram; null follows the suggestion */
let sequence = null;

let details = false;

/** readAddress opens or closes the sequence diagram, as the URL says. */
export function readAddress() {
	sequence = inAddress() ? inAddress() === "sequence" : null;
	details = new URLSearchParams(location.search).has("details");
}

readAddress();

/** wanted returns the layout of the stage: "ring", "rows" or "auto". */
export const wanted = () => dataset.layout ?? (suggested === "sequence" ? "auto" : suggested);

/** wantsSequence reports whether the sequence diagram covers the stage. */
export const wantsSequence = () => sequence ?? suggested === "sequence";

/** wantsDetails reports whether the sequence diagram shows the details instead of the summary. */
export const wantsDetails = () => details;

/** sequenceParameters returns the part of a link that opens the sequence diagram as it is shown. */
export const sequenceParameters = () => "&layout=sequence" + (details ? "&details" : "");

/** suggest sets the layout for visitors who have not chosen one. @param {string} layout */
export function suggest(layout) { suggested = layout; }

/** choose stores the visitor's choice; auto removes it. @param {string} layout */
export function choose(layout) {
	chooseSequence(layout === "sequence");
	if (layout === "sequence") return;
	if (layout === "auto") delete dataset.layout;
	else dataset.layout = layout;
	try {
		localStorage.setItem(KEY, layout);
	} catch {
		// Storage is blocked, so the choice lasts for this visit only.
	}
	// Update layout= in the URL, which would otherwise override this choice after a reload.
	if (inAddress()) setInAddress(layout);
}

/** chooseSequence opens or closes the sequence diagram. @param {boolean} on */
export function chooseSequence(on) {
	sequence = on || (suggested === "sequence" ? false : null);
	if (on) setInAddress("sequence");
	else if (inAddress() === "sequence") setInAddress("");
}

/** chooseDetails selects the details or the summary. @param {boolean} on */
export function chooseDetails(on) {
	details = on;
	setInAddress(inAddress() ?? "");
}

/** setInAddress sets layout= in the URL, and details if it applies. @param {string} layout "" for none */
function setInAddress(layout) {
	setParameter("layout", layout || null);
	setParameter("details", details && wantsSequence() ? "" : null);
}

/**
 * withLayout appends the user's chosen layout, if any, to a query string.
 * @param {string} query
 */
export const withLayout = query => (dataset.layout ? `${query}&layout=${dataset.layout}` : query);
