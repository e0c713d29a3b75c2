// Shares a link through the system share sheet on touch devices, and through the clipboard
// elsewhere.

import { copyToClipboard } from "../text/clipboard.js";
import { toast } from "./page.js";

/**
 * shareLink shares a message followed by a link.
 * @param {string} text already translated
 * @param {string} address relative to the page
 */
export async function shareLink(text, address) {
	const url = new URL(address, location.href).href;
	if (matchMedia("(pointer: coarse)").matches && navigator.share) {
		await navigator.share({ text, url }).catch(() => {}); // the visitor closed the share sheet
	} else if (await copyToClipboard(`${text} ${url}`)) {
		toast.say("The link is copied. Paste it into a chat.");
	} else {
		// The clipboard API is unavailable without HTTPS, so put the link in the address bar.
		history.replaceState(history.state, "", address.slice(address.indexOf("?")));
		toast.say("The page’s address is now the link. Send it on.");
	}
}
