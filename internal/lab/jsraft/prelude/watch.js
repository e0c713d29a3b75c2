// Detects the changes of the server's fields, as step.Change describes them.

/** @typedef {{name: string, length: boolean, old: string, new: string}} Change */
/** @typedef {{field: string, depth: number}} Write See writes.go. */

const MAX_WATCH_DEPTH = 5;
const MAX_ELEMENTS = 4096; // of a larger collection, only the length is recorded
// Only this many elements at the end of an array are checked for changes inside them. The
// replacement of an element is detected at any position.
const ACTIVE_ELEMENTS = 32;

/** The readers of private fields, by the prototype of their class. */
const privateFields = new Map();
/** The number of values that have been compared in this call. */
let watchWork = 0;
/** @type {Map<object, number>} For each object, the number of paths by which it is watched. */
const pathCounts = new Map();
/** The number of paths that lead to an object which has another path. A write changes all of them. */
let aliases = 0;

/** @param {object} value @param {1 | -1} difference */
function countPath(value, difference) {
	const before = pathCounts.get(value) ?? 0;
	const after = before + difference;
	if (after === 0) pathCounts.delete(value);
	else pathCounts.set(value, after);
	if (before > 0 && after > 0) aliases += difference;
}

/** @param {any} value */
function scalar(value) {
	if (typeof value === "number") return Number.isFinite(value) ? `${value}` : `"${value}"`;
	if (typeof value === "string") return inspect(value, 60);
	return value === null || value === undefined || typeof value === "boolean" ? `${value}` : "";
}

/** A value that has parts, as it was last read. */
class Watched {
	/** @type {any[]} */ keys = []; // not used for an array
	/** @type {any[]} */ values = [];
	/** @type {(Watched | null)[]} */ children = []; // for each part, a Watched or null
	length = "";

	/** @param {string} name @param {any} value @param {Watched | null} parent */
	constructor(name, value, parent) {
		this.name = name;
		this.value = value;
		this.parent = parent;
		/** @type {number} */
		this.depth = parent === null ? 0 : parent.depth + 1;
		this.isArray = isArray(value);
		this.isCollection = this.isArray || value instanceof Map || value instanceof Set;
		this.readers = [];
		for (let p = Object.getPrototypeOf(value); privateFields.has(p); p = Object.getPrototypeOf(p)) {
			this.readers.push(...Object.entries(privateFields.get(p)));
		}
	}

	/**
	 * Adds the changes since the last call to a list. It compares the value's own parts, and depth
	 * further levels below them. If isGone is set, all parts are removed.
	 * @param {Change[]} changes @param {number} depth @param {boolean} [isGone]
	 */
	refresh(changes, depth, isGone) {
		const { value } = this;
		let keys = [];
		let values = [];
		let size = 0;
		if (this.isCollection) size = this.isArray ? value.length : value.size;
		if (isGone || size > MAX_ELEMENTS) {
			// It has no parts.
		} else if (this.isArray) {
			values = value;
		} else if (this.isCollection) {
			keys = [...value.keys()];
			values = value instanceof Set ? keys.map(() => true) : [...value.values()];
		} else {
			keys = Object.keys(value);
			values = Object.values(value);
			if (this.readers.length > 0) this.readPrivateFields(keys, values);
		}
		const length = this.isCollection && !isGone ? `${size}` : "";
		if (length !== this.length) changes.push({ name: this.name, length: true, old: this.length, new: length });
		this.length = length;
		this.compare(changes, depth, keys, values);
	}

	/**
	 * Is like refresh, but compares only the field of a write. It reports whether that field is known.
	 * @param {Change[]} changes @param {Write} write
	 */
	refreshField(changes, { field, depth }) {
		const i = field === "" ? -1 : this.keys.indexOf(field);
		if (i < 0) return false;
		watchWork += 4;
		const value = field[0] === "#" ? this.readers.find(([name]) => name === field)[1](this.value) : this.value[field];
		if (!Object.is(value, this.values[i])) this.set(i, value, changes);
		else if (depth > 0) this.children[i]?.refresh(changes, depth - 1);
		return true;
	}

	/** @param {any[]} keys @param {any[]} values */
	readPrivateFields(keys, values) {
		for (const [name, read] of this.readers) {
			try {
				values.push(read(this.value));
				keys.push(name);
			} catch {
				// The field has not been initialized yet.
			}
		}
	}

	/** @param {Change[]} changes @param {number} depth @param {any[]} keys @param {any[]} values */
	compare(changes, depth, keys, values) {
		const { keys: oldKeys, values: old, children } = this;
		const count = values.length;
		watchWork += 4 + count;
		let common = count < old.length ? count : old.length;
		if (!this.isArray) for (let i = 0; i < common; i++) if (keys[i] !== oldKeys[i]) common = i;
		if (common < old.length) this.removeFrom(common, changes);
		this.keys = keys;
		let active = 0;
		if (depth === 0) active = common;
		else if (this.isArray) active = count - ACTIVE_ELEMENTS;
		let i = 0;
		while (i < active && i < common && values[i] === old[i]) i++;
		for (; i < count; i++) {
			if (i >= common || (values[i] !== old[i] && !Object.is(values[i], old[i]))) this.set(i, values[i], changes);
			else if (i >= active && children[i] !== null) children[i].refresh(changes, depth - 1);
		}
	}

	/** @param {number} first @param {Change[]} changes */
	removeFrom(first, changes) {
		for (let i = first; i < this.values.length; i++) this.set(i, Watched, changes); // a function has no value
		this.values.length = first;
		this.children.length = first;
	}

	/** @param {number} i @param {any} value @param {Change[]} changes */
	set(i, value, changes) {
		watchWork += 16;
		const name = this.partName(i);
		const old = i < this.values.length ? scalar(this.values[i]) : "";
		if (this.children[i]) {
			this.children[i].refresh(changes, 0, true);
			countPath(this.values[i], -1);
		}
		this.values[i] = value;
		this.children[i] = null;
		if (name === "") return;
		if (old !== scalar(value)) changes.push({ name, length: false, old, new: scalar(value) });
		if (typeof value !== "object" || value === null || this.depth === MAX_WATCH_DEPTH) return;
		for (let /** @type {Watched} */ outer = this; outer !== null; outer = outer.parent) {
			if (outer.value !== value) continue;
			aliases++; // a cycle is not watched, so it is never subtracted
			return;
		}
		countPath(value, 1);
		this.children[i] = new Watched(name, value, this);
		this.children[i].refresh(changes, 0);
	}

	/** Returns the name of a part, or "" if its key is an object. @param {number} i */
	partName(i) {
		const key = this.isArray ? i : this.keys[i];
		if (!this.isCollection && `${+key}` === key) return `${this.name}[${key}]`;
		if (!this.isCollection && IDENTIFIER.test(key)) return this.name === "" ? key : `${this.name}.${key}`;
		return scalar(key) && `${this.name}[${scalar(key)}]`;
	}
}

/**
 * Returns the changes of a root. It compares only what some writes name if that is enough, and
 * otherwise everything down to a depth. A variable that was removed and added again has one change.
 * @param {Watched} root @param {Write[] | null} writes @param {number} depth
 */
function changesOf(root, writes, depth) {
	const changes = [];
	let isComplete = writes !== null && aliases === 0;
	for (let i = 0; isComplete && i < writes.length; i++) isComplete = root.refreshField(changes, writes[i]);
	if (!isComplete) root.refresh(changes, depth);
	if (changes.length < 2) return changes;
	const merged = new Map();
	for (const change of changes) {
		const key = `${change.length}${change.name}`;
		if (merged.has(key)) merged.get(key).new = change.new;
		else merged.set(key, change);
	}
	return [...merged.values()].filter(change => change.old !== change.new);
}
