// Formats values for console.log and for error messages.

const MAX_INSPECT_DEPTH = 4;
const IDENTIFIER = /^[#A-Za-z_$][\w$]*$/;

/**
 * Returns a value as it would be written in JavaScript, on one line of about room characters.
 * @param {any} value @param {number} room @param {any[]} parents
 */
function inspect(value, room, parents = []) {
	if (typeof value === "string") return stringify(value.length > room ? value.slice(0, Math.max(room, 0)) + "…" : value);
	if (typeof value === "function") return "function";
	if (typeof value === "bigint") return `${value}n`;
	if (typeof value === "symbol") return "Symbol()";
	if (typeof value !== "object" || value === null) return `${value}`;
	if (parents.length === MAX_INSPECT_DEPTH || parents.includes(value)) return "…";
	if (value instanceof Error) return inspect(`${value.name}: ${value.message}`, room);
	if (value instanceof HostDate) return `Date(${+value})`;

	const path = [...parents, value];
	let text = "";
	/** @param {any} element */
	const part = element => inspect(element, room - text.length, path);
	/** @param {any} items @param {(item: any) => string} format */
	const list = (items, format) => {
		for (const item of items) {
			if (text.length > room) return `${text}, …`;
			text += (text && ", ") + format(item);
		}
		return text;
	};
	if (isArray(value)) return `[${list(value, part)}]`;
	if (value instanceof Set) return `Set {${list(value, part)}}`;
	if (value instanceof Map) return `Map {${list(value, ([key, element]) => `${part(key)} => ${part(element)}`)}}`;
	/** @param {any} key */
	const label = key => (IDENTIFIER.test(key) || `${+key}` === key ? key : part(key));
	return `{${list(Object.keys(value), key => `${label(key)}: ${part(value[key])}`)}}`;
}

/** Returns a short form of a value. It contains neither a tab nor a line break. @param {any} value */
const describe = value => (typeof value === "number" ? `${value}` : inspect(value, 40));

/** Returns the text of console.log for its arguments. @param {any[]} values */
function formatPrint(values) {
	/** @param {any} value */
	const format = value => (typeof value === "string" ? value.slice(0, limits.printLength) : inspect(value, limits.printLength));
	let next = 1;
	/** @param {string} code */
	const substitute = code => (next < values.length ? format(values[next++]) : code);
	let text = typeof values[0] === "string" ? format(values[0]).replace(/%[sdifoO]/g, substitute) : values.slice(0, 1).map(format).join("");
	while (next < values.length && text.length < limits.printLength) text += ` ${format(values[next++])}`;
	return text.slice(0, limits.printLength);
}
