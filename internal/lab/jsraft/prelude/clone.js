// Provides structuredClone, which browsers and Node.js have but QuickJS does not.

/** @param {any} value @param {Map<object, object>} copies keeps shared and circular references */
function clone(value, copies) {
	if (typeof value === "function" || typeof value === "symbol") {
		throw Object.assign(new Error(`structuredClone cannot copy a ${typeof value}`), { name: "DataCloneError" });
	}
	if (typeof value !== "object" || value === null) return value;
	if (copies.has(value)) return copies.get(value);
	spend(1);
	const whole = cloneBuiltIn(value);
	const copy = whole ?? emptyLike(value);
	copies.set(value, copy);
	if (value instanceof Set) {
		for (const element of value) copy.add(clone(element, copies));
	} else if (value instanceof Map) {
		for (const [key, element] of value) copy.set(clone(key, copies), clone(element, copies));
	} else if (whole === null) {
		for (const key of Object.keys(value)) {
			const field = { __proto__: null, value: clone(value[key], copies), writable: true, enumerable: true, configurable: true };
			Reflect.defineProperty(copy, key, field);
		}
	}
	return copy;
}

/** Returns an empty container of the same kind as an object. @param {any} value @returns {any} */
function emptyLike(value) {
	if (isArray(value)) return Array(value.length);
	if (value instanceof Set) return new Set();
	if (value instanceof Map) return new Map();
	return {};
}

/** Returns a copy of a built-in object that contains no other values, or else null. @param {any} value */
function cloneBuiltIn(value) {
	if (isArray(value) || Object.getPrototypeOf(value) === Object.prototype) return null;
	if (value instanceof HostDate) return new HostDate(+value);
	if (value instanceof RegExp) return new RegExp(value);
	if (value instanceof Error) return Object.setPrototypeOf(new Error(value.message), Object.getPrototypeOf(value));
	if (value instanceof DataView) return new DataView(value.buffer.slice(0), value.byteOffset, value.byteLength);
	return value instanceof ArrayBuffer || ArrayBuffer.isView(value) ? /** @type {any} */ (value).slice(0) : null;
}

/** @param {any} value */
globalThis.structuredClone = value => clone(value, new Map());
