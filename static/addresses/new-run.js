// Builds the address of a new run that keeps the settings of the current one.

import { fromPage, simOf } from "./uri.js";

/**
 * Settings are a simulation's settings at the playback position.
 * @typedef {object} Settings
 * @property {number} roundTripMicros
 * @property {number} lossPpm
 * @property {number} electionMinMicros
 * @property {number} electionMaxMicros
 * @property {boolean} manualElections
 * @property {number} clients
 * @property {boolean} preVote
 * @property {boolean} checkQuorum
 * @property {boolean} leases
 * @property {boolean} timeoutFixed the election timeout cannot change during the run
 */

/** @typedef {Record<string, string>} Keys the parameters of an address */

/** @type {Keys} the values of sim.DefaultConfig, which an address can omit */
const DEFAULTS = { delay: "8", jitter: "4", loss: "0", clients: "2", electionTimeout: "150-300",
	elections: "timer", preVote: "on", checkQuorum: "on", leaseReads: "off" };

/** @param {number} micros */
const millis = micros => Math.round(micros / 1000);

/** @param {boolean} on */
const onOff = on => (on ? "on" : "off");

/**
 * settingsAt returns the settings at the playback position. The address sets two of them by commands
 * at time 0, which a view does not reflect until the first events arrive.
 * @param {View} view
 * @returns {Settings | null}
 */
export function settingsAt({ settings, source, time }) {
	if (!settings || time.events > 0) return settings;
	const { roundTrip, elections } = keysOf(source.uri, null);
	return { ...settings, manualElections: elections === "manual",
		roundTripMicros: Number(roundTrip) * 1000 || settings.roundTripMicros };
}

/**
 * keysOf returns the settings of a run as address parameters, without its recorded actions.
 * @param {string} uri
 * @param {Settings | null} settings null if the run has not reported any
 * @returns {Keys}
 */
export function keysOf(uri, settings) {
	/** @type {Keys} */
	const keys = { ...DEFAULTS, bug: "", ...Object.fromEntries(new URLSearchParams(uri.replace(/^sim:/, ""))),
		...simOf(uri), fixes: "", at: "", run: "", varied: "" };
	if (!settings) return keys;
	const roundTrip = millis(settings.roundTripMicros);
	return { ...keys,
		roundTrip: roundTrip === 2 * Number(keys.delay) + Number(keys.jitter) ? "" : String(roundTrip),
		loss: String(settings.lossPpm),
		electionTimeout: `${millis(settings.electionMinMicros)}-${millis(settings.electionMaxMicros)}`,
		elections: settings.manualElections ? "manual" : "timer",
		clients: String(settings.clients),
		preVote: onOff(settings.preVote),
		checkQuorum: onOff(settings.checkQuorum),
		leaseReads: onOff(settings.leases) };
}

/**
 * withDependencies adds what a change implies: leases need pre-vote and CheckQuorum.
 * @param {Keys} change
 * @returns {Keys}
 */
export function withDependencies(change) {
	if (change.leaseReads === "on") return { ...change, preVote: "on", checkQuorum: "on" };
	return change.preVote === "off" || change.checkQuorum === "off" ? { ...change, leaseReads: "off" } : change;
}

/**
 * newRunUri returns the address of a new run that differs from the given one only by change.
 * @param {string} uri @param {Settings | null} settings @param {Keys} [change]
 */
export function newRunUri(uri, settings, change = {}) {
	const random = uri.includes("scenario=swarm"); // its settings are derived from the seed
	const keys = Object.entries({ ...keysOf(uri, random ? null : settings), ...change });
	return fromPage("?" + new URLSearchParams(keys.filter(([key, value]) => value && value !== DEFAULTS[key])));
}
