// Gives the editor all the space above a phone's keyboard. Most browsers do not resize the page for the
// keyboard, so a media query cannot detect it.

const root = document.documentElement;

// With less visible height than this, in CSS pixels, the task would leave only a few lines of code.
const MIN_UPRIGHT_HEIGHT = 540, MIN_LANDSCAPE_HEIGHT = 280;

/** followScreenKeyboard maintains the root's data-keyboard for build-start.css. @param {HTMLElement} listing */
export function followScreenKeyboard(listing) {
	const viewport = window.visualViewport;
	if (!viewport) return;
	const update = () => {
		const height = viewport.height * viewport.scale; // zooming in is not a keyboard
		const isShort = height < (innerWidth < 560 ? MIN_UPRIGHT_HEIGHT : MIN_LANDSCAPE_HEIGHT);
		if (!root.toggleAttribute("data-keyboard", isShort && listing.matches(":focus-within"))) return;
		root.style.setProperty("--visible-top", `${viewport.offsetTop}px`);
		root.style.setProperty("--visible-height", `${height}px`);
	};
	viewport.addEventListener("resize", update);
	viewport.addEventListener("scroll", update);
	// After a change of focus, wait for the end of the tap, so that nothing moves under the finger.
	for (const kind of ["click", "keyup"]) document.addEventListener(kind, update);
}
