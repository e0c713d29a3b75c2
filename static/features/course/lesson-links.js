// Links to the optional chapters, shown in the table of contents and in the course's last step.

import { mannered } from "../../addresses/uri.js";
import { completed } from "../../panels/progress.js";
import { html, icon } from "../../text/html.js";
import { OPTIONAL } from "./steps.js";

/**
 * tick returns a check mark if the user has completed the named lesson or chapter.
 * @param {string} name
 */
export const tick = name => completed(name) && html`${icon("commit")}<span class="unseen">completed</span>`;

/** optionalLessons returns a list item for each optional chapter. */
export const optionalLessons = () => OPTIONAL.map(({ name, title }) => html`
	<li><a class="button" href="${mannered(`?scenario=${name}&return=end`, location.search)}"
		><span>${title}</span>${tick(name)}</a></li>`);
