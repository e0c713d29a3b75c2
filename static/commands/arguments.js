// Validators for the arguments of intents and commands. Each returns the value if it is valid, and
// otherwise throws a TypeError that describes the problem.

/** @param {string} type @param {string} what */
export const malformed = (type, what) => new TypeError(`${type}: ${what}`);

/**
 * node validates a server ID.
 * @param {string} type @param {any} value @returns {number}
 */
export function node(type, value, from = 1) {
	if (!Number.isInteger(value) || value < from || value > 0xffffffff) {
		throw malformed(type, `a node is a whole number from ${from}, not ${value}`);
	}
	return value;
}

/** @param {string} type @param {string} name @param {any} value @param {number} min @returns {number} */
export function number(type, name, value, min) {
	if (typeof value !== "number" || !Number.isFinite(value) || value < min) {
		throw malformed(type, `${name} is a number from ${min}, not ${value}`);
	}
	return value;
}

/** @param {string} type @param {string} name @param {any} value @returns {string} */
export function text(type, name, value) {
	if (typeof value !== "string") throw malformed(type, `${name} is a text, not ${typeof value}`);
	return value;
}

// The Go side rejects texts over 1 MiB. One extra character is enough to trigger that, so longer
// texts are truncated instead of copied in full.
const MAX_TEXT_LENGTH = (1 << 20) + 1;

/**
 * bulk validates a possibly long string and truncates it to MAX_TEXT_LENGTH.
 * @param {string} type @param {string} name @param {any} value
 */
export const bulk = (type, name, value) => text(type, name, value).slice(0, MAX_TEXT_LENGTH);

/**
 * flag validates an optional boolean, which defaults to otherwise.
 * @param {string} type @param {string} name @param {any} value @param {boolean} otherwise
 */
export function flag(type, name, value, otherwise) {
	if (value === undefined) return otherwise;
	if (typeof value !== "boolean") {
		throw malformed(type, `${name} is true or false, not ${JSON.stringify(value)}`);
	}
	return value;
}

/** @template T @param {string} type @param {string} name @param {T} value @param {T[]} list */
export function oneOf(type, name, value, list) {
	if (!list.includes(value)) {
		throw malformed(type, `${name} is one of ${list.join(", ")}, not ${value}`);
	}
	return value;
}
