// Converts exhibits from the museum of bugs into lessons. Each exhibit has a twin, which replays
// the same faults with the bug fixed.

const FIXED_SUFFIX = "-right";

/** frontRoom returns the staged exhibits. @param {any[]} all the contents of museum.json */
export const frontRoom = all => all.filter(x => x.stages);

/**
 * otherExhibits returns the exhibits of the bugs that are not staged. The earlier run of a staged
 * bug is not listed, but links still find it by name.
 * @param {any[]} all the contents of museum.json
 */
export const otherExhibits = all => all.filter(x => !x.stages && !all.some(({ stages }) => stages === x.name));

/**
 * exhibitNamed returns the lesson for a bug, or for its twin if the name ends in "-right". It
 * returns undefined for an unknown name. Some exhibits reuse a lesson from the library.
 * @param {any[]} all the contents of museum.json
 * @param {string} name
 * @param {any[]} [library] the contents of scenarios.json
 */
export function exhibitNamed(all, name, library = []) {
	const right = name.endsWith(FIXED_SUFFIX);
	const bug = right ? name.slice(0, -FIXED_SUFFIX.length) : name;
	const place = all.findIndex(x => x.name === bug);
	if (place < 0) return undefined;
	const { room, title, risk, rule, section, origin, source, seen, scenario, layout, uri } = all[place];
	const { stages, hidden, check, promise } = all[place];
	const route = stages ? frontRoom(all) : otherExhibits(all);
	const neighbours = route.filter(x => stages || x.room === room);
	const shared = { name, museum: true, group: room, number: neighbours.indexOf(all[place]) + 1, of: neighbours.length,
		next: route.find(x => all.indexOf(x) > place)?.name ?? "" };
	const about = { risk, rule, origin, source, seen };
	if (scenario) {
		// The library has a lesson for the bug, and another one for the right rule.
		const lesson = library.find(t => t.name === scenario);
		const tour = right ? library.find(t => t.name === lesson?.twin) : lesson;
		const twin = right ? bug : lesson?.twin && name + FIXED_SUFFIX;
		return tour && { ...tour, ...shared, ...(!right && { ...about, section }), twin };
	}
	const { heading, wrong, steps } = all[place];
	const [first, last] = steps;
	const base = { ...shared, title: heading, lesson: wrong, section, layout, hidden };
	if (!right) {
		return { ...base, ...about, bug: stages ?? bug, check, promise, uri, twin: name + FIXED_SUFFIX,
			steps: stages ? steps : [{ ...first, text: `${title} ${first.text}`.trim() }, last] };
	}
	// Embeds and films show only the captions, so append the rule to each caption.
	const withRule = (/** @type {string} */ caption) => `${caption} ${rule}`;
	const end = all[place].right
		?? { at: last.at, hidden: last.hidden, text: withRule("At this moment the bug broke a promise. The right rule prevents that.") };
	const named = `${end.named ?? ""} on:${stages ?? bug}`.trim();
	return { ...base, uri: uri.replace(`&bug=${stages ?? bug}`, "") + "&varied=1", twin: bug, steps: [
		{ ...first, named, text: withRule("This is the same run, with the same faults, but with the right rule.") },
		{ ...end, named }] };
}
