// The run of the first screen. static/opening_test.go records it and checks this link.

/** OPENING_URI is a cluster that has committed x = 5, at the moment when its leader copies y = 7. */
export const OPENING_URI =
	"sim:?nodes=5&seed=7&store=file&machine=kv&scenario=first&clients=0&fixes=all&at=384000&run=AQTaAYC4FwIXAAJfkKEPCgAJAQAAAAF4ATVwyNAHCgAJAQAAAAF5ATcB2gE45bOcbhP5Xuegi3w";

/** OPENING_MICROS is the time at which that run opens. */
export const OPENING_MICROS = Number(/&at=(\d+)/.exec(OPENING_URI)?.[1]);

/** OPENING_TERMS has the term of the write that is being copied, for its colour in a sentence. */
export const OPENING_TERMS = { "y = 7": 1 };

/** EXPLORE_URI is the same run after both writes are committed on all servers. Explore starts with it. */
export const EXPLORE_URI =
	"sim:?nodes=5&seed=7&store=file&machine=kv&scenario=first&clients=0&fixes=all&at=500000&run=AQSrAqDCHgIXAAJfkKEPCgAJAQAAAAF4ATVwyNAHCgAJAQAAAAF5ATcBqwIJ22BU7Gv2GNErPYU";

/** @param {string} uri */
const runOf = uri => /[?&]run=([\w-]+)/.exec(uri)?.[1];

/**
 * isStartingRun reports whether a link opens that run. An action continues it, whereas any other
 * link stays as it was shared and gets a branch.
 * @param {string} uri
 */
export const isStartingRun = uri => [OPENING_URI, EXPLORE_URI].map(runOf).includes(runOf(uri));
