// Shows a still picture of the first screen's cluster until the simulation has loaded. This module
// imports nothing, so that the picture is requested before the WebAssembly download starts.

/** The sizes of the stage for which scripts/build-wasm draws the picture, in CSS pixels. */
const SIZES = [[360, 423], [490, 350], [1000, 577], [1406, 950]];

const root = document.documentElement;

/** closestSize returns the size that is most like that of a box. @param {Element} box */
function closestSize({ clientWidth, clientHeight }) {
	/** @param {number[]} size */
	const distance = ([width, height]) => Math.hypot(Math.log(width / clientWidth), Math.log(height / clientHeight));
	return SIZES.reduce((best, size) => (distance(size) < distance(best) ? size : best));
}

/** @param {HTMLElement} poster */
function showPicture(poster) {
	const picture = Object.assign(new Image(), { alt: "", fetchPriority: "high" });
	const dark = matchMedia("(prefers-color-scheme: dark)");
	const update = () => {
		if ("ready" in root.dataset) return;
		const theme = root.dataset.theme ?? (dark.matches ? "dark" : "light");
		const { href } = new URL(`../dist/opening/${root.lang}-${theme}-${closestSize(poster).join("x")}.svg`, import.meta.url);
		if (picture.src !== href) picture.src = href;
	};
	picture.addEventListener("error", () => delete root.dataset.opening); // the plain placeholder takes over
	update();
	poster.prepend(picture);
	dark.addEventListener("change", update);
	new ResizeObserver(update).observe(poster);
	new MutationObserver(update).observe(root, { attributeFilter: ["data-theme", "lang"] });
}

// before-paint.js sets data-opening if the page will open the run that the picture shows.
if ("opening" in root.dataset) showPicture(/** @type {HTMLElement} */ (document.querySelector("#poster")));
