// The page's entry point. It loads the other modules after the static placeholder (the poster) is
// painted.

import { fetched } from "./on-demand.js";
import { partFailed } from "./parts.js";
import { alone, api, say, shown } from "./ready.js";

/** @type {Record<string, () => Promise<any>>} */
const layouts = { print: () => fetched("sharing/print-sheet"), compare: () => fetched("compare/compare-desk"),
	museum: () => fetched("scenarios/museum-hall"), lessons: () => fetched("scenarios/lesson-hall", false) };
const first = () => (alone ? layouts[alone]().then(m => m.lay()).then(() => api.standAlone())
	: import("../app.js").catch(partFailed));
// Pages without app.js must remove a key from their address too.
const takeKey = () => import("../addresses/address-key.js").catch(partFailed);
const header = () => import("../panels/layout/page-header.js").catch(partFailed);

const { lang } = document.documentElement; // see before-paint.js
const speak = async () => (await fetched("languages/language", false)).speak(lang);
const translated = lang !== "en" && speak().catch(error => {
	document.documentElement.lang = "en"; // fall back to English
	console.info("raftarium: reading the translations:", error);
});

shown.then(() => translated).then(() => Promise.all([takeKey(), header(), first()])).catch(error => {
	api.fail(error.message);
	delete document.documentElement.dataset.opening; // the message needs the space
	say("A part of this page could not be loaded. Check the connection and reload the page.");
	console.error("raftarium:", error);
});
