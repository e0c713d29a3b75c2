// The links to the optional chapters, which the contents and the course's last step both list.

import { mannered } from "../../addresses/uri.js";
import { completed } from "../../panels/progress.js";
import { html, icon } from "../../text/html.js";
import { OPTIONAL } from "./steps.js";

/** tick marks something that the visitor has completed. @param {string} name */
export const tick = name => completed(name) && html`${icon("commit")}<span class="unseen">completed</span>`;

/** optionalLessons returns a list item for each optional chapter. */
export const optionalLessons = () => OPTIONAL.map(({ name, title }) => html`
	<li><a class="button" href="${mannered(`?scenario=${name}&return=end`, location.search)}"
		><span>${title}</span>${tick(name)}</a></li>`);
