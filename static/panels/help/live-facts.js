// Suggests a terminal command for a live cluster.

import { credentialFor } from "../../addresses/keys.js";
import { groupOf, placeOf } from "../../addresses/uri.js";

/**
 * terminalCommand returns a command that works against the cluster, or an empty string if one would
 * need a token or a certificate. Only the local cluster of `raftarium run` is offered a write, because
 * any other may hold real data.
 * @param {View} view
 */
export function terminalCommand({ source: { kind, engine, uri, machine, caps, error } }) {
	const place = placeOf(uri), local = /^(localhost|127\.0\.0\.1|\[::1\]):\d+$/.test(place);
	if (kind !== "live" || engine !== "raftarium" || error || !local || !uri.startsWith("ws:")) return "";
	if (credentialFor(uri)) return "";
	// The page's own server may be `raftarium attach`, which serves only events.
	if (place === globalThis.location?.host && !caps.includes("kill")) return "";
	const group = groupOf(uri), path = group === "first" ? "v1" : `v1/groups/${group}`;
	const url = (/** @type {string} */ rest) => (place.startsWith("[") ? `"${place}/${path}/${rest}"` : `${place}/${path}/${rest}`);
	return machine === "kv" && caps.includes("kill") ? `curl -X PUT -d 6 ${url("kv/x")}` : `curl ${url("status")}`;
}
