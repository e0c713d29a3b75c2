// Replaces an outdated page of the static site with the current one. A deployment may delete the
// previous build at once, while its page is still open, in the HTTP cache or in the service worker's
// cache. scripts/build-wasm inlines this script in index.html, because any other file may be missing.
{
	const CHECK_TIMEOUT_MILLIS = 10_000;
	const MAX_RELOADS = 3; // in a row, without input from the visitor

	const ownBuild = document.documentElement.dataset.site;
	const scope = new URL(".", location.href).href;
	// The frames of a tab share its sessionStorage.
	const key = "raftarium.update " + (parent === window ? scope : location.href);
	const [arrival] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
	const reloaded = arrival?.type !== "navigate";
	let hadInput = false;
	/** @type {Promise<void> | null} */ let pending = null;

	/** @param {Response | undefined} page */
	const buildOf = async page => (page?.ok ? /<html[^>]* data-site="(\w+)"/.exec(await page.text())?.[1] : undefined);

	/**
	 * Records a reload, or returns false if it could be part of a loop. For example, a CDN may serve
	 * the new page for one address and the old page for another.
	 * @param {string} build
	 */
	const allowReload = build => {
		try {
			const last = JSON.parse((reloaded && sessionStorage.getItem(key)) || "{}");
			const count = hadInput ? 0 : last.count ?? 0;
			if ((last.from === ownBuild && last.to === build) || count >= MAX_RELOADS) return false;
			sessionStorage.setItem(key, JSON.stringify({ from: ownBuild, to: build, count: count + 1 }));
			return true;
		} catch {
			return hadInput || !reloaded; // storage is blocked
		}
	};

	const update = async () => {
		const build = await buildOf(await fetch(scope + "index.html",
			{ cache: "no-store", signal: AbortSignal.timeout(CHECK_TIMEOUT_MILLIS) }));
		if (!build || build === ownBuild) return;
		// A listener cancels this event if a reload would lose the visitor's work.
		if (!dispatchEvent(new Event("beforesiteupdate", { cancelable: true })) || !allowReload(build)) return;
		location.reload();
		await new Promise(() => {});
	};

	/** Reloads the page if the host has another build. It resolves only if the page stays. */
	const raftariumUpdate = () => {
		pending ??= update()
			.catch(error => console.info("raftarium: checking for a new version of the site:", error.message))
			.finally(() => { pending = null; });
		return pending;
	};
	Object.assign(globalThis, { raftariumUpdate }); // for start/parts.js

	addEventListener("error", ({ target }) => {
		if (target instanceof HTMLScriptElement || target instanceof HTMLLinkElement) raftariumUpdate();
	}, true);
	for (const type of ["pointerdown", "keydown"]) addEventListener(type, () => { hadInput = true; }, true);
	// After a downgrade, the service worker of release 0.12 may reload a page that lacks this lock.
	navigator.locks?.request("raftarium updates itself", { mode: "shared" }, () => new Promise(() => {}))
		.catch(() => {});
}
