// Focuses the main button of a part of the page when the visitor enters it.

/**
 * focusOnEntry focuses a button, unless the visitor has already focused something. In a frame it does
 * nothing, because it would take the focus from the surrounding page.
 * @param {HTMLElement | null} button
 */
export function focusOnEntry(button) {
	if (document.activeElement === document.body && window.parent === window) button?.focus({ preventScroll: true });
}
