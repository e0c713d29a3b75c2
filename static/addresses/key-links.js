// Parses the links with a key that run, attach and tap print.

import { liveUri } from "./uri.js";

/** isKey reports whether a text is a key (server/internal/auth/authz/keys.go). @param {string} text */
export const isKey = text => /^(owner|watch)[A-Z2-7]{26}$/.test(text);

/** KEY_IN_LINK also matches if a program has percent-encoded the "#". */
const KEY_IN_LINK = /(?:#key=|%23key(?:=|%3D)(?=(?:owner|watch)[A-Z2-7]{26}))(\w+).*/s;

/**
 * splitKey returns the key of a link, or "", and the part of the link before it.
 * @param {string} link
 */
export const splitKey = link => ({ key: KEY_IN_LINK.exec(link)?.[1] ?? "", rest: link.replace(KEY_IN_LINK, "") });

/**
 * clusterOf returns the websocket URI of the cluster that a link to the web UI shows, or "" if the link is no
 * URL. That is the cluster in its parameter attach, or else that of the link's own server.
 * @param {string} link without a key; its scheme may be missing
 */
export function clusterOf(link) {
	if (!URL.canParse(liveUri(link))) return "";

	const url = new URL(liveUri(link));
	const attach = url.searchParams.get("attach");
	if (attach) return URL.canParse(liveUri(attach)) ? liveUri(attach).split("#")[0] : "";

	// The path is a stream's, or the folder below which a proxy serves the web UI.
	const isStream = /\/v1\/(groups\/[^/]+\/)?watch$/.test(url.pathname);
	const path = isStream ? url.pathname : url.pathname.replace(/\/(index\.html)?$|$/, "/");
	return url.origin + (path === "/" ? "" : path);
}
