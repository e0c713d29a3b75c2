// Loads the page's own files. On the static site, a file may be missing because a deployment has
// replaced this build, so every failure is first passed to site-update.js.

/** updateSite resolves unless the page is being replaced by a newer one. */
const updateSite = async () => /** @type {any} */ (globalThis).raftariumUpdate?.();

/** why returns the message for a file that could not be loaded. */
export const why = () => (navigator.onLine
	? "This part of the page could not be loaded. Reload the page and try again."
	: "This part of the page is not available offline.");

/**
 * partFailed rethrows the error of a file that could not be loaded, unless the page is being replaced.
 * @param {unknown} error @returns {Promise<never>}
 */
export async function partFailed(error) {
	await updateSite();
	throw error;
}

/**
 * fetchPart is fetch for a file of this build.
 * @param {string | URL} url @param {RequestInit} [options]
 */
export async function fetchPart(url, options) {
	const response = await fetch(url, options).catch(partFailed)
		.catch(error => { throw new Error(why(), { cause: error }); });
	// Some hosts respond with the front page if a file is missing.
	if (!response.ok || response.headers.get("Content-Type")?.startsWith("text/html")) await updateSite();
	return response;
}

/** startWorker starts engine-worker.js. */
export function startWorker() {
	const worker = new Worker(new URL("../engine-worker.js", import.meta.url));
	worker.addEventListener("error", updateSite);
	worker.addEventListener("message", e => {
		if (!e.data.partFailed) return;
		e.stopImmediatePropagation();
		updateSite();
	});
	return worker;
}
