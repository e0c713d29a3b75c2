// The language menu of the first screen and the course.

import { html, setText } from "../../text/html.js";

const { languages = "en" } = /** @type {HTMLElement} */ (document.querySelector("[data-languages]")).dataset;

/** languageCodes are the page's languages. */
export const languageCodes = languages.split(" ");

/** languageName returns a language's own name for itself. @param {string} code */
export const languageName = code => new Intl.DisplayNames([code], { type: "language" }).of(code);

/** languagePicker returns the menu's markup. The owner sends the intent "language" on a change. */
export const languagePicker = () => html`<label class="language-picker" title="Language"><b
	aria-hidden="true" translate="no"></b><span class="unseen">Language</span><select translate="no"
	>${languageCodes.map(code => html`<option value="${code}">${languageName(code)}</option>`)}</select></label>`;

/** showLanguage sets the menu inside an element to the page's language. @param {Element} owner */
export function showLanguage(owner) {
	const { lang } = document.documentElement;
	const select = /** @type {HTMLSelectElement} */ (owner.querySelector(".language-picker select"));
	setText(owner.querySelector(".language-picker b"), lang);
	if (select.value !== lang && document.activeElement !== select) select.value = lang;
}
