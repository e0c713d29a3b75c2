// Prepares the built-in objects. The files of the prelude are joined into one function, in the
// order of prelude.go, so the program cannot reach their variables. That function's parameters,
// limits and program, are described there too.

const { Array, Date: HostDate, Error, Map, Math, Number, Object, Reflect, Set, String } = globalThis;
const { parse, stringify } = JSON;
const { isArray } = Array;

/** The virtual time, in milliseconds. */
let now = 0;
/** The state of the random number generator, which is sfc32. */
let seed = [0, 0, 0, 0];

Math.random = function random() {
	const sum = (seed[0] + seed[1] + seed[3]) | 0;
	seed[0] = seed[1] ^ (seed[1] >>> 9);
	seed[1] = (seed[2] + (seed[2] << 3)) | 0;
	seed[2] = (((seed[2] << 21) | (seed[2] >>> 11)) + sum) | 0;
	seed[3] = (seed[3] + 1) | 0;
	return (sum >>> 0) / 2 ** 32;
};

/** @param {any[]} parts */
function Date(...parts) {
	if (!new.target) return new HostDate(now).toString();
	return Reflect.construct(HostDate, parts.length > 0 ? parts : [now], new.target);
}
Object.assign(globalThis, { Date });
Object.assign(Date, { prototype: HostDate.prototype, now: () => now, parse: HostDate.parse, UTC: HostDate.UTC });
HostDate.prototype.constructor = Date;

// These run code after a handler has returned or without line markers, read another clock, or
// depend on the garbage collector.
for (const name of ["Promise", "queueMicrotask", "eval", "performance", "WeakRef", "FinalizationRegistry"]) {
	delete globalThis[name];
}
// The getters of watchMissingFields must not make undeclared variables exist.
Object.setPrototypeOf(globalThis, null);

/**
 * Makes the existing properties of an object constant. The program may still add others.
 * @param {any} object
 */
function lock(object) {
	for (const key of Reflect.ownKeys(object)) {
		const isData = Object.hasOwn(Reflect.getOwnPropertyDescriptor(object, key), "value");
		Reflect.defineProperty(object, key, isData ? { writable: false, configurable: false } : { configurable: false });
	}
}

// The prelude relies on these, so the program must not replace their methods.
for (const type of [Array, Map, Set, String, Number, RegExp]) {
	lock(type);
	lock(type.prototype);
}
for (const iterable of [[], new Map(), new Set()]) lock(Object.getPrototypeOf(iterable[Symbol.iterator]()));
[Object, JSON, Math, Reflect, Date].forEach(lock);
