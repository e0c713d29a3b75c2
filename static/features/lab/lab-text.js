// Texts that the lab has written, such as verdicts. They have translations of their own, which are
// loaded only by the pages that import this module.

import { html } from "../../text/html.js";
import { withInlineCode } from "../languages/inline-code.js";
import { includeLabTexts } from "../languages/language.js";

includeLabTexts();

/** labText returns the markup of a text from the lab. @param {string} text in English */
export const labText = text => html`<span data-lab-text="${text}">${withInlineCode(text ?? "")}</span>`;
