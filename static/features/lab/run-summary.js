// The one-line description of a lab run at the top of the side column.

import { grouped } from "../../text/format.js";
import { html } from "../../text/html.js";
import { labText } from "./lab-text.js";

/** runSummary returns markup such as "src/raft1 · seed 4 · shortened from 1 212 messages to 9".
 * @param {import("./lab-link.js").Show} show */
export function runSummary({ title, status, run, verdict }) {
	const facts = verdict ? [`seed ${verdict.seed}`] : [];
	if (verdict && verdict.originalMessages > verdict.messages) {
		facts.push(`shortened from ${grouped(verdict.originalMessages)} messages to ${grouped(verdict.messages)}`);
	}
	// Include the status only if there is a run. Without a run, the lab's card already shows the
	// status.
	const words = run && status && html` · ${labText(status)}`;
	return html`<bdi translate="no">${title}</bdi>${facts.map(fact => html` · <span>${fact}</span>`)}${words}`;
}
