// Keeps the page for when there is no network. It is there in a site alone (scripts/build-wasm
// -site), which writes a first line with what it is to keep: self.site = {build, files}. All files
// of a build are kept together or not at all, and never mixed with those of another: they lie in a
// folder of their own. Without that line, as `raftarium run` serves it, it takes itself away: a
// page that was kept of a site on the same address must not stand before a live cluster.
//
// Which build a visitor sees hangs on the page that is kept, not on the worker that serves it: any
// worker serves any build. So a new one need not push out the old one, which goes wrong if the page
// asks for something just then: Chromium wakes the old one again, lets the new one wait for minutes,
// and a reload meanwhile may never be answered. It takes over when no page is open.
//
// optional holds groups of files that not everybody needs: "lab" for /?build, and one for each language.
// A group is cached only after the visitor has used it, and from then on with every new build.
//
// The pages of Ask have a worker of their own, features/ask/offline-worker.js.

"use strict";

const { build, files, optional } = self.site ?? {};
const OURS = `raftarium ${self.registration.scope} `; // other pages of this host have their own
const mine = OURS + build;
const PAGE = OURS + "page"; // where the page of the newest build lies that is kept whole
const OUTDATED = self.registration.scope + "outdated"; // in PAGE, if the host has another page
const held = key => "raftarium build " + key;

self.addEventListener("install", e => {
	e.waitUntil(build ? keep() : withdraw());
});

self.addEventListener("activate", e => e.waitUntil(build ? begin() : retire()));

self.addEventListener("fetch", e => {
	if (!build || e.request.method !== "GET") return;
	const url = new URL(e.request.url);
	if (!url.href.startsWith(self.registration.scope)) return;
	if (e.request.mode === "navigate") {
		// A navigation that this worker repeats could look same-origin to the server's API.
		const top = new URL(self.registration.scope).pathname;
		if (url.pathname === top || url.pathname === top + "index.html") e.respondWith(page(e.request));
	} else if (url.href === self.registration.scope + "index.html") e.respondWith(checkPage(e.request));
	else e.respondWith(part(e.request));
});

// A page says this when it holds the lock that tells which build it is of.
self.addEventListener("message", e => {
	if (build && e.data === "sweep") e.waitUntil(sweep());
	if (build && e.data === "cacheLab") { // for any group; pages of older builds send this name too
		e.waitUntil(self.navigator.locks.request(held(build), { mode: "shared" }, cacheOptional));
	}
});

/** keep fetches the whole build, and only then its page takes the place of the one before; if a file
 * is missing there is no new build. It holds the lock that an open page holds, so nobody sweeps it. */
function keep() {
	return self.navigator.locks.request(held(build), { mode: "shared" }, async () => {
		const { scope } = self.registration;
		const page = await got(scope, "no-cache");
		if (!(await page.clone().text()).includes(build)) {
			throw new Error("the page is of another build"); // which is just being published
		}
		const cache = await caches.open(mine);
		try {
			for (const name of files) await take(cache, new URL(name, scope).href);
			await cacheOptional();
			const pages = await caches.open(PAGE);
			await pages.put(scope, page);
			await pages.delete(OUTDATED);
		} catch (error) {
			await caches.delete(mine);
			throw error;
		}
	});
}

/** cacheOptional caches the groups that features/offline/offline.js has recorded as used. */
async function cacheOptional() {
	const { scope } = self.registration;
	for (const [group, names] of Object.entries(optional)) {
		if (!await caches.match(scope + "uses-" + group, { cacheName: PAGE })) continue;
		const cache = await caches.open(mine);
		for (const name of names) await take(cache, new URL(name, scope).href);
	}
}

async function take(cache, url) {
	if (!await cache.match(url)) await cache.put(url, await got(url, "default"));
}

// What the browser has already it need not fetch again: only index.html is ever another one.
async function got(url, cache) {
	const answer = await fetch(url, { cache });
	if (!answer.ok) throw new Error(`keeping ${url}: ${answer.status}`);
	return answer;
}

async function begin() {
	await self.clients.claim();
	await sweep();
}

function reload(client) {
	// Navigating to the same address with a fragment would only scroll. before-paint.js removes the ";".
	const url = new URL(client.url);
	if (url.hash) url.search += ";";
	client.navigate(url).catch(() => {});
}

/** sweep lets go of older builds, but of those that a page which is open consists of. In this order
 * it sees each new one: while that is being fetched it is locked, and afterwards it is the page's. */
async function sweep() {
	const names = await caches.keys();
	const { held: locks } = await self.navigator.locks.query();
	const used = new Set(locks.map(lock => lock.name));
	const page = await (await kept())?.text() ?? "";
	for (const name of names) {
		const key = name.slice(OURS.length);
		const old = name.startsWith(OURS) && name !== PAGE && !page.includes(key);
		if (old && !used.has(held(key))) await caches.delete(name);
	}
}

/** withdraw deletes the cached page, so that the next visit gets the page of the server whichever
 * worker handles it. This cannot be left to retire, because activation may be delayed for minutes. */
async function withdraw() {
	await caches.delete(PAGE);
	self.skipWaiting();
}

async function retire() {
	for (const name of await caches.keys()) {
		if (name.startsWith(OURS)) await caches.delete(name);
	}
	await self.registration.unregister();
	for (const client of await self.clients.matchAll({ type: "window" })) reload(client);
}

const kept = () => caches.match(self.registration.scope, { cacheName: PAGE });

/** page answers with the one page that there is; its query is read by its own program. */
async function page(request) {
	const cached = await kept();
	if (!cached) return fetch(request);
	if (!await caches.match(OUTDATED, { cacheName: PAGE })) return cached;
	return got(self.registration.scope, "no-store").catch(() => cached);
}

/** checkPage fetches the host's page for site-update.js. If it differs from the cached page, that one
 * is from then on served only without a network, until the new build is cached. */
async function checkPage(request) {
	const response = await fetch(request);
	if (response.ok && await response.clone().text() !== await (await kept())?.text()) {
		await (await caches.open(PAGE)).put(OUTDATED, new Response()).catch(() => {}); // storage is full
	}
	return response;
}

/** part answers with a file of any build that is kept. */
async function part(request) {
	return await caches.match(request, { ignoreSearch: true, ignoreVary: true }) ?? fetch(request);
}
