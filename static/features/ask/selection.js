// Stores an answer's selected run, steps and view in its address, as in ?run=2&step=1&step2=3&view=logs.
// Each parameter is named after a group of radio buttons.

/** @type {HTMLInputElement[]} */
const radios = Array.from(document.querySelectorAll(".runs input"));

/** @param {HTMLInputElement} radio */
const valueOf = radio => radio.value.replace("run-", "");

/** withSelection returns an address with the current selection. @param {string} address */
export function withSelection(address) {
	const url = new URL(address);
	for (const radio of radios.filter(r => r.checked)) url.searchParams.set(radio.name, valueOf(radio));
	return url.href;
}

/** saveSelection updates the address bar. */
export const saveSelection = () => history.replaceState(history.state, "", withSelection(location.href));

/** restoreSelection applies the address, and reports whether that changed anything. It ignores unknown values. */
export function restoreSelection() {
	const query = new URLSearchParams(location.search);
	const changed = radios.filter(radio => !radio.checked && query.get(radio.name) === valueOf(radio));
	for (const radio of changed) radio.checked = true;
	return changed.length > 0;
}
