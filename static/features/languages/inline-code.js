// Formats a text that is translated as a whole and contains pieces of code.

import { html } from "../../text/html.js";

/**
 * withInlineCode returns the markup of a text that is already in the page's language. language.js skips
 * it. The browser's own translation may translate it, except for the code.
 * @param {string} text @param {RegExp} [code] its one group matches a piece of code; by default, between backticks
 */
export const withInlineCode = (text, code = /`([^`\n]+)`/) => html`<span data-translated>${text.split(code)
	.map((part, i) => (i % 2 ? html`<code translate="no">${part}</code>` : part))}</span>`;
