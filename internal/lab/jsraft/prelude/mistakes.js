// Collects the facts from which the Go code explains a mistake. See fields.go and exceptions.go.

/** @type {any[]} The arguments of the running handler. */
let handlerArguments = [];
/** The fields of the latest "missing" record, and its line. */
let lastMissing = { line: -1, fields: "" };
/** The latest expression that was null or undefined when one of its fields was needed. */
let lastAbsent = { line: -1, fields: "" };
/** @type {Record<string, number>} The lines that have last assigned currentTerm and role. */
const assignedAt = { currentTerm: 0, role: 0 };
/** The missing fields that have been reported. */
const reported = new Set();

const currentLine = () => (current === null ? 0 : current.line);

/** @param {any} value */
function kindOf(value) {
	if (value instanceof Server) return "server";
	if (value instanceof Number) return "number"; // destructuring converts a number to an object
	if (typeof value !== "object") return typeof value;
	if (value === handlerArguments[1]) return handlerArguments.length === 3 ? "reply" : "request";
	if (value === handlerArguments[2]) return "request";
	if (isArray(value)) return "array";
	if (value instanceof Set) return "Set";
	if (value instanceof Map) return "Map";
	if (value === handlerArguments[0]) return "saved"; // only onStart gets an object first
	return Object.hasOwn(value, "term") && Object.hasOwn(value, "command") ? "entry" : "object";
}

/** Returns the names of a value's fields and methods. @param {any} value */
function namesOf(value) {
	let names = [];
	for (let o = Object(value); o !== null && o !== Object.prototype; o = Object.getPrototypeOf(o)) {
		if (!isArray(o) || o.length === 0) names = names.concat(Object.getOwnPropertyNames(o).slice(0, 100));
	}
	return names.filter(name => IDENTIFIER.test(name) && name !== "constructor").join(" ");
}

/** Reports each read of one of these names from a value that has no such field. @param {string[]} names */
function watchMissingFields(names) {
	for (const name of names.filter(name => !(name in Object.prototype))) {
		Object.defineProperty(Object.prototype, name, {
			configurable: true,
			get() {
				const [line, kind] = [currentLine(), kindOf(this)];
				const key = `${line} ${name} ${kind}`;
				if (reported.has(key) || recorder?.isPaused) return undefined;
				reported.add(key);
				lastMissing = { line, fields: `${name}\t${kind}\t${namesOf(this)}` };
				emit("missing", lastMissing.fields);
				return undefined;
			},
			/** @param {any} value */
			set(value) {
				const field = { __proto__: null, value, writable: true, enumerable: true, configurable: true };
				Reflect.defineProperty(Object(this), name, field);
			},
		});
	}
}

/** The guards of guards.go call these functions. */
const guards = {
	/** @param {number} site @param {any} value @param {any} index */
	absent(site, value, index) {
		lastAbsent = { line: currentLine(), fields: `${site}\t${value}\t${describe(index)}` };
		return value;
	},
	/** @param {string} name @param {number} line @param {any} object */
	assigns(name, line, object) {
		assignedAt[name] = line;
		return object;
	},
};

/** @param {any} error */
function reportException(error) {
	const line = currentLine();
	/** @param {{line: number, fields: string}} fact @param {string} none */
	const recent = (fact, none) => (fact.line === line ? fact.fields : none);
	const isError = error instanceof Error;
	const text = isError ? `${error.name}: ${error.message}` : describe(error);
	emit("exception", `${stringify(text.slice(0, 200))}\t${recent(lastAbsent, "\t\t")}\t${recent(lastMissing, "\t\t")}`, line);
}

/** Returns the key and the description of the first part of a value that JSON would lose. @param {any} value */
function findLoss(value) {
	let loss = "";
	stringify(value, (key, part) => {
		const isLost = typeof part === "number" ? !Number.isFinite(part) : part instanceof Set || part instanceof Map;
		if (isLost && loss === "") loss = `${IDENTIFIER.test(key) ? key : ""}\t${describe(part)}`;
		return part;
	});
	return loss || "\t";
}
