// Records the values that the hooks of jsmark.MarkValues report. values.go turns them into texts.
//
// The limits here only shorten what is shown. docs/build-api.md#limits lists them.

const MAX_VALUE_WORK = 6000; // the values and their parts that one call formats
const VALUE_ROOM = 160; // the approximate number of characters of a value
const MIN_PART_ROOM = 10;
/** If it is false, reading a field cannot run the program's code, and needs no precautions. */
const { hasGetters } = program;

/** @typedef {{fields: {name: string, line: number}[], values: any[], earlier?: Origin}} Origin */

/** @type {any[]} Four elements for each value of this call: the index of its line, its frame, its site and its texts. */
const valueLog = [];
let valueWork = 0;
/** @type {Map<object, Origin>} Where this call last set fields of an object. */
const fieldOrigins = new Map();

const { __lookupGetter__: lookupGetter } = /** @type {any} */ (Object.prototype);
/** @type {(object: object, key: string | number) => unknown} */
const getterOf = lookupGetter.call.bind(lookupGetter);
/** Stands for a field whose value only the program's own code could compute. */
const UNREAD = Symbol();

/** Reads a field without calling a getter. @param {any} object @param {string | number} key */
const peek = (object, key) => (Object.hasOwn(object, key) && !(hasGetters && getterOf(object, key)) ? object[key] : UNREAD);

/**
 * Is like inspect, but calls no getter, and shortens nested values so that later fields fit too.
 * @param {any} value @param {number} room
 */
function preview(value, room) {
	if (typeof value !== "object" || value === null) return value === UNREAD ? "…" : inspect(value, 40);
	if (value === server) return "this";
	const keys = isArray(value) ? null : Object.keys(value);
	const count = keys === null ? value.length : keys.length;
	if (count === 0 && keys !== null) return previewCollection(value, room);
	let text = "";
	let i = 0;
	for (; i < count && text.length < room - MIN_PART_ROOM; i++) {
		const key = keys === null ? i : keys[i];
		const part = hasGetters ? peek(value, key) : value[key];
		text += (keys === null ? ", " : labels[key] ?? addLabel(keys[i])) + (typeof part === "number" ? part : preview(part, room * 0.4));
	}
	valueWork += keys === null ? i : count;
	text = (i < count ? `${text}, …` : text).slice(2);
	return keys === null ? "[" + text + "]" : "{" + text + "}";
}

/** @param {object} value an object without fields @param {number} room */
function previewCollection(value, room) {
	if (value instanceof Set) return `Set {${preview(firstOf(Set.prototype.values, value), room).slice(1, -1)}}`;
	if (value instanceof Map) return `Map ${preview(firstOf(Map.prototype.entries, value), room)}`;
	return value instanceof HostDate ? "Date" : "{}";
}

/** Returns more elements of a collection than preview shows. @param {any} iterate @param {any} collection */
function firstOf(iterate, collection) {
	const elements = [];
	for (const element of Reflect.apply(iterate, collection, [])) if (elements.push(element) > VALUE_ROOM / 3) break;
	return elements;
}

/** @type {Record<string, string>} The text before the value of a field, by the field's name. */
const labels = Object.create(null);

/** @param {string} key */
function addLabel(key) {
	const label = `, ${inspect(key, 40).slice(1, -1)}: `;
	labels[key] = label;
	return label;
}

/** Reads from a value that may be a Proxy, whose traps are the program's code. @param {() => any} read */
function safely(read) {
	try {
		return hasGetters ? recorder.unrecorded(read) : read();
	} catch {
		return undefined;
	}
}

/** @param {any} value */
function valueText(value) {
	if (typeof value === "number" || typeof value === "boolean") return value;
	return hasGetters ? safely(() => preview(value, VALUE_ROOM)) ?? "…" : preview(value, VALUE_ROOM);
}

/** Returns the texts of some variables. @param {any[]} values */
function valueTexts(values) {
	let text = "" + valueText(values[0]);
	for (let i = 1; i < values.length; i++) text += "\v" + valueText(values[i]);
	return text;
}

/**
 * Records that a site has set some fields of an object.
 * @param {RecordedFrame} frame @param {number} site @param {any} object
 */
function recordFields(frame, site, object) {
	const fields = program.fields[site] ?? [];
	const values = [];
	for (let i = 0; i < fields.length; i++) {
		values[i] = peek(object, fields[i].name);
		if (fields[i].site >= 0) frame.value(fields[i].site, values[i]);
	}
	valueWork += fields.length;
	fieldOrigins.set(object, { fields, values, earlier: fieldOrigins.get(object) });
}

/**
 * Returns the line that set each field of a message. The line is 0 if the field has been changed in
 * a way that no hook reports.
 * @param {any} message
 */
const fieldLinesOf = message => safely(() => {
	const lines = Object.create(null);
	for (let origin = fieldOrigins.get(message); origin !== undefined; origin = origin.earlier) {
		const { fields, values } = origin;
		for (let i = fields.length - 1; i >= 0; i--) {
			const { name, line } = fields[i];
			lines[name] ??= peek(message, name) === values[i] ? line : 0;
		}
	}
	return lines;
});

/** Returns the values of this call, and prepares for the next call. */
function takeValues() {
	const log = valueLog.join("\t");
	valueLog.length = 0;
	valueWork = 0;
	fieldOrigins.clear();
	return log;
}
