// The link back to the course, for a page that was opened from one of its steps (return=STEP).

import { mannered } from "../../addresses/uri.js";
import { element, html, icon } from "../../text/html.js";

/** offerReturn adds a link to the course to the side column if the URL has return=STEP. */
export function offerReturn() {
	const step = new URLSearchParams(location.search).get("return");
	if (!step) return;
	const address = mannered(`?course=${encodeURIComponent(step)}`, location.search, ["theme", "lang"]);
	const link = /** @type {Element} */ (element(html`<a href="${address}"
		class="button filled course-return">${icon("back")}Back to the course</a>`));
	document.querySelector("#context")?.append(link);
}
