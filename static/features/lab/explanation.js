// A short explanation of `raftarium lab`, for visitors who have not run it.

import { html } from "../../text/html.js";

const MANUAL = "https://github.com/raftarium/raftarium/blob/main/docs/lab.md";
const COMMANDS = `raftarium lab ~/6.5840
raftarium lab -- python3 raft.py`;

/** explanation returns the HTML of the text that introduces the lab. */
export const explanation = () => html`
	<p>Are you writing your own Raft, for the MIT course 6.5840 or for Maelstrom? This command runs your
		program unchanged, on your machine, through crashes and network faults.</p>
	<pre translate="no" tabindex="0">${COMMANDS}</pre>
	<p>If the program breaks a rule, the lab shortens the run and shows the first wrong decision in this
		page, step by step. It never shows a solution.</p>
	<p><a href="${MANUAL}" target="_blank"
		rel="noopener noreferrer">How to install and use it</a></p>`;
