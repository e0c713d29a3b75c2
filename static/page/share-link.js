// Shares a link through the system share sheet on touch devices, and through the clipboard
// elsewhere.

import { copyToClipboard } from "../text/clipboard.js";
import { time } from "../text/format.js";
import { setAddress } from "../addresses/history.js";
import { absoluteLink } from "../addresses/markdown.js";
import { withScript } from "../addresses/uri.js";
import { board, toast } from "./page.js";

/**
 * shareLink shares a message followed by a link. Like copyToClipboard, it must be called before any
 * await in the handler of a click.
 * @param {string} text already translated
 * @param {string | Promise<string>} address relative to the page
 */
export async function shareLink(text, address) {
	const url = Promise.resolve(address).then(absoluteLink);
	if (matchMedia("(pointer: coarse)").matches && navigator.share) {
		// The promise also rejects if the visitor closes the share sheet, which is not a refusal.
		const refused = await navigator.share({ text, url: await url })
			.then(() => false, error => error.name === "NotAllowedError");
		if (!refused) return;
	} else if (await copyToClipboard(url.then(link => `${text} ${link}`))) {
		return toast.say("The link is copied. Paste it into a chat.");
	}
	// The browser refused, as it does without HTTPS, so put the link in the address bar.
	const { search, hash } = new URL(await url);
	setAddress(search + hash);
	toast.say("The page’s address is now the link. Send it on.");
}

/**
 * copyRunLink copies a link to the moment that is shown.
 * @param {Promise<{query: string, address: string, why?: string}>} shared why is set if there is no link
 */
export async function copyRunLink(shared) {
	const copying = copyToClipboard(shared.then(({ address, why }) => {
		if (why) throw new Error(why);
		return absoluteLink(withScript(address));
	}));
	const { query, why } = await shared;
	if (why) return toast.say(why);
	const at = time(board.view.time.at, 2);
	if (await copying) return toast.say(`Copied: a link to this run at ${at}`);
	setAddress(absoluteLink(withScript(query)));
	toast.say(`The page's address is now a link to this run at ${at}`);
}
