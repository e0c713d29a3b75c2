// The runs of the museum as scenarios: what was wrong in a system, and what it breaks. Each has a twin,
// the same faults at the same moments by the right rule.

const RIGHT = "-right";

/**
 * exhibitNamed gives the scenario of a bug, or its twin; nothing when there is none of that name. Some
 * bugs are shown by a scenario of the library.
 * @param {any[]} all what museum.json holds
 * @param {string} name
 * @param {any[]} [library] the scenarios
 */
export function exhibitNamed(all, name, library = []) {
	const right = name.endsWith(RIGHT);
	const bug = right ? name.slice(0, -RIGHT.length) : name;
	const place = all.findIndex(x => x.name === bug);
	if (place < 0) return undefined;
	const { room, title, risk, rule, section, origin, source, seen, scenario, layout, uri, at, text } = all[place];
	const neighbours = all.filter(x => x.room === room);
	const shared = { name, museum: true, group: room, number: neighbours.indexOf(all[place]) + 1, of: neighbours.length,
		next: all[place + 1]?.name ?? "" };
	const about = { risk, rule, origin, source, seen };
	if (scenario) {
		const tour = !right && library.find(t => t.name === scenario);
		return tour ? { ...tour, ...shared, ...about, section } : undefined;
	}
	// Those of the first version have neither a heading nor steps, and no rule.
	const { heading = title, wrong = title, steps = [{ at: 0, text: "" }, { at, text }] } = all[place];
	const [first, last] = steps;
	const base = { ...shared, title: heading, lesson: wrong, section, layout };
	if (!right) {
		return { ...base, ...about, bug, uri, twin: name + RIGHT,
			steps: [{ ...first, text: `${title} ${first.text}`.trim() }, last] };
	}
	// Embeds and films show only the captions, so these must state the rule.
	const stating = (/** @type {string} */ caption) => `${caption} ${rule ?? ""}`.trim();
	return { ...base, uri: uri.replace(`&bug=${bug}`, "") + "&varied=1", twin: bug, steps: [
		{ at: first.at, skip: first.skip,
			text: stating("This is the same run, with the same faults, but with the right rule.") },
		{ at: last.at, text: stating("At this moment the bug broke a promise. The right rule prevents that.") }] };
}
