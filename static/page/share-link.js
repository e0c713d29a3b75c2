// Lets the visitor send a link on: through the system's share sheet on touch devices, and through
// the clipboard elsewhere.

import { copied } from "../text/clipboard.js";
import { toast } from "./page.js";

/**
 * shareLink offers a message with a link.
 * @param {string} text already translated
 * @param {string} address relative to the page
 */
export async function shareLink(text, address) {
	const url = new URL(address, location.href).href;
	if (matchMedia("(pointer: coarse)").matches && navigator.share) {
		await navigator.share({ text, url }).catch(() => {}); // the visitor closed the share sheet
	} else if (await copied(`${text} ${url}`)) {
		toast.say("The link is copied. Paste it into a chat.");
	} else {
		// Pages that are not served over HTTPS have no clipboard.
		history.replaceState(history.state, "", address.slice(address.indexOf("?")));
		toast.say("The page’s address is now the link. Send it on.");
	}
}
