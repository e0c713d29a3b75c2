// Drop-down menus. Each is a native popover, so a click outside closes it.

import { html, setAttr } from "../text/html.js";

const MARGIN = 8; // CSS pixels between a menu and its button, or the edge of the window
const ITEMS = "button, a.item";

/**
 * menuItem returns the markup of a button in a menu.
 * @param {string} name its class @param {string} text @param {string} [key] its keyboard shortcut
 */
export const menuItem = (name, text, key = "") =>
	html`<button type="button" class="item ${name}"><span>${text}</span><kbd>${key}</kbd></button>`;

/**
 * setRefusal marks a button as unavailable. It stays focusable, so that a click can show the reason.
 * @param {Element} button @param {string} reason empty if it is available @param {string} [title]
 */
export function setRefusal(button, reason, title) {
	const text = button.getAttribute("data-refusal"); // a toast may still show this reason
	if (text && text !== reason) document.dispatchEvent(new CustomEvent("intent", { detail: { type: "hush", text } }));
	setAttr(button, "data-refusal", reason || null); // in English, unlike the title
	setAttr(button, "aria-disabled", reason ? "true" : null);
	setAttr(button, "title", reason || title || null);
}

/** closeMenu closes the open menu. */
export function closeMenu() {
	const menu = /** @type {HTMLElement | null} */ (document.querySelector(".drop-down:popover-open"));
	menu?.hidePopover();
}

/**
 * connectMenu makes a panel's .drop-down the menu of the button before it. A click on an item closes
 * the menu, unless the item is within an element with data-stay.
 * @param {Element} panel
 * @param {() => void} [onOpen]
 */
export function connectMenu(panel, onOpen) {
	const menu = /** @type {HTMLElement} */ (panel.querySelector(".drop-down"));
	const opener = /** @type {HTMLButtonElement} */ (menu.previousElementSibling);
	menu.popover = "auto";
	opener.popoverTargetElement = menu;
	menu.addEventListener("beforetoggle", e => {
		if (/** @type {ToggleEvent} */ (e).newState !== "open") return menu.scrollTo(0, 0);
		onOpen?.();
		position(menu, opener.getBoundingClientRect());
	});
	addEventListener("resize", () => menu.matches(":popover-open") && position(menu, opener.getBoundingClientRect()));
	menu.addEventListener("click", e => {
		const item = /** @type {Element} */ (e.target).closest(".item, .close");
		if (item && !item.closest("[data-stay]")) menu.hidePopover();
	});
	for (const part of [opener, menu]) part.addEventListener("keydown", e => moveFocus(menu, e));
	return menu;
}

/**
 * position opens a menu next to its button, unless menu.css places it. On a phone, it stays below the
 * stage.
 * @param {HTMLElement} menu @param {DOMRect} button
 */
function position(menu, { left, top, bottom }) {
	const stage = document.querySelector("#theatre");
	const pinned = stage && getComputedStyle(stage).position === "sticky" ? stage.getBoundingClientRect().bottom : 0;
	const above = top >= pinned ? top - pinned : top, below = innerHeight - bottom;
	const x = `clamp(${MARGIN}px, ${left}px, 100% - ${getComputedStyle(menu).width} - ${MARGIN}px)`;
	menu.style.setProperty("--place", below > above ? `${bottom + MARGIN}px auto auto ${x}` : `auto auto ${innerHeight - top + MARGIN}px ${x}`);
	menu.style.setProperty("--space", `${Math.max(above, below) - 2 * MARGIN}px`);
}

/** @param {HTMLElement} menu @param {KeyboardEvent} e */
function moveFocus(menu, e) {
	const step = { ArrowDown: 1, ArrowUp: -1 }[e.key];
	if (!step || !(e.target instanceof HTMLElement && e.target.matches(ITEMS)) || !menu.matches(":popover-open")) return;
	e.preventDefault();
	const items = /** @type {HTMLElement[]} */ ([...menu.querySelectorAll(ITEMS)]).filter(item => item.offsetParent);
	items.at(Math.max(-1, items.indexOf(e.target) + step) % items.length)?.focus();
}
