// Formats the levels' tasks and hints, in which names from the code are set in the code's font.

import { spoken } from "../../text/html.js";
import { withInlineCode } from "../languages/inline-code.js";

const CODE = /(\bthis(?:\.[a-zA-Z]\w*|\[\w+\])+(?:\(\w*\);?)?|\b[a-z]+(?:[A-Z][a-z]*)+\b)/;

/**
 * prose returns the markup of a text in the page's language. The text is translated as a whole, so the
 * caller must render it again when the language changes.
 * @param {string} english
 */
export const prose = english => withInlineCode(String(spoken.text(english)), CODE);
