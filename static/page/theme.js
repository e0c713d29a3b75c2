// Dark or light, calm or moving: read from the system and the reader's choice, told to the stage.

const dark = matchMedia("(prefers-color-scheme: dark)");
const calm = matchMedia("(prefers-reduced-motion: reduce)");
const contrast = matchMedia("(prefers-contrast: more)");
const forced = matchMedia("(forced-colors: active)");

const KEY = "raftarium.theme";

/** chosen is what the address or the reader has chosen, auto, light or dark: see before-paint.js. */
export const chosen = () => document.documentElement.dataset.theme ?? "auto";

/** next is the theme after another; it looks different where the other was the system's. */
export function next(name) {
	const all = dark.matches ? ["auto", "light", "dark"] : ["auto", "dark", "light"];
	return all[(all.indexOf(name) + 1) % all.length];
}

/** choose keeps and shows a theme. */
export function choose(name) {
	try {
		localStorage.setItem(KEY, name);
	} catch {
		// Then it holds for this visit.
	}
	if (name === "auto") delete document.documentElement.dataset.theme;
	else document.documentElement.dataset.theme = name;
}

/** now is what the stage is told: [dark, reducedMotion, contrast]. */
export function now() {
	const { theme } = document.documentElement.dataset;
	const isDark = theme ? theme === "dark" : dark.matches;
	return [isDark, calm.matches, contrast.matches || forced.matches];
}

/** onChange calls f when the theme or the system's preferences change. */
export function onChange(f) {
	for (const query of [dark, calm, contrast, forced]) query.addEventListener("change", f);
	new MutationObserver(() => f()).observe(document.documentElement, { attributeFilter: ["data-theme"] });
}
