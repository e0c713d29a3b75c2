// Rewords a linearizability verdict for the visitor, whom the checker knows only as a numbered client.

/**
 * addressVisitor puts the parts of a sentence that are about the visitor into the second person.
 * @param {string} text
 * @param {Receipt[]} receipts
 * @param {{at: number}[]} evidence the events that the sentence is about, oldest first. A client's
 * number may have belonged to another client before the visitor's first request.
 */
export function addressVisitor(text, receipts, evidence) {
	const isYou = (/** @type {string} */ client, at = Infinity) =>
		receipts.some(r => r.client === Number(client) && r.at <= at);
	const reworded = text.replace(/(?<=before it asked, )client (\d+)( had been told that )its/,
		(all, client, middle) => (isYou(client, evidence[0]?.at) ? `you${middle}your` : all));
	const [, client, rest] = /^Client (\d+) (.*)$/s.exec(reworded) ?? [];
	if (!isYou(client, evidence.at(-1)?.at)) return reworded;
	return "You " + rest.replace(/^(ask|read)s/, "$1").replace(/^is( told that )its/, "are$1your")
		.replace(/(?<=explains that: before )it/, "you");
}
