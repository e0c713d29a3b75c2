// Text becomes markup in one place only, and is escaped there.

import { hasMarks, unmarked } from "./opaque.js";

const entities = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;", "'": "&#39;" };

/** escaped returns a text as it stands in markup. */
export const escaped = text => String(text).replace(/[&<>"']/g, c => entities[c]);

/** Markup that may be put into the page: made by html`...` alone. */
class Markup {
	constructor(text) { this.text = text; }
	toString() { return this.text; }
}

const print = value => {
	if (value instanceof Markup) return value.text;
	if (Array.isArray(value)) return value.map(print).join("");
	if (value === null || value === undefined || value === false) return "";
	return escaped(value);
};

/** html`<b>${text}</b>`: every value is escaped, but what html`` itself made. */
export function html(strings, ...values) {
	return new Markup(strings.reduce((text, s, i) => text + print(values[i - 1]) + s));
}

/** What people read and look for passes through these; features/languages/language.js puts another language there. */
export const spoken = { text: unmarked, markup: root => void root, sought: text => text };

/** READ are the attributes that people read or hear. */
export const READ = /^(title|label|placeholder|aria-(label|valuetext|roledescription))$/;

/** icon names a sign of the sprite in index.html. */
export const icon = name =>
	html`<svg class="icon" aria-hidden="true"><use href="#i-${name}"></use></svg>`;

/** origins holds the English of text nodes and attributes that show something else, by node and name. */
export const origins = new WeakMap();

/** remember records the English of a text or an attribute for a change of language, and returns text. */
export function remember(node, name, english, text) {
	if (text !== english) origins.set(node, { ...origins.get(node), [name]: { text, english } });
	return text;
}

// removeMarks removes the marks of opaque.js from the texts and attributes in a node.
function removeMarks(parent) {
	for (const node of parent.childNodes) {
		if (hasMarks(node.nodeValue)) node.data = remember(node, "data", node.data, unmarked(node.data));
		for (const { name, value } of node.attributes ?? []) {
			if (hasMarks(value)) node.setAttribute(name, remember(node, name, value, unmarked(value)));
		}
		removeMarks(node);
	}
}

/** fill replaces what an element holds by markup. */
export function fill(element, markup) {
	if (!(markup instanceof Markup)) throw new TypeError("fill takes html`...` only");
	element.innerHTML = markup.text;
	if (hasMarks(markup.text)) removeMarks(element.content ?? element);
	spoken.markup(element.content ?? element);
}

/** shown is where an element keeps the English that setText gave it. */
export const shown = Symbol("shown");

/** setText writes text only when it is another one; the browser then has nothing to lay out. */
export function setText(element, text) {
	if (element[shown] === text) return;
	element[shown] = text;
	element.textContent = spoken.text(text);
}

/** setAttr writes an attribute only when it differs; null and false remove it, true is empty. */
export function setAttr(element, name, value) {
	if (value === null || value === undefined || value === false) {
		if (element.hasAttribute(name)) element.removeAttribute(name);
		return;
	}
	const english = value === true ? "" : String(value);
	const text = READ.test(name) ? spoken.text(english) : unmarked(english);
	if (element.getAttribute(name) !== text) element.setAttribute(name, remember(element, name, english, text));
}

/** setIcon shows another sign of the sprite in an icon that is there. */
export const setIcon = (element, name) =>
	setAttr(element.querySelector("use"), "href", "#i-" + name);

/** pool gives an element exactly n children, made by make(i) when missing. */
export function pool(element, n, make) {
	while (element.children.length > n) element.lastElementChild.remove();
	while (element.children.length < n) element.append(make(element.children.length));
	return element.children;
}

/** element makes one element from markup. */
export function element(markup) {
	const box = document.createElement("template");
	fill(box, markup);
	return box.content.firstElementChild;
}
