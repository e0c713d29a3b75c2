/**
 * copyToClipboard writes text to the clipboard and reports whether that succeeded.
 * @param {string} text
 */
export async function copyToClipboard(text) {
	try {
		await navigator.clipboard.writeText(text);
		return true;
	} catch {
		return false; // includes pages without HTTPS, which have no clipboard API
	}
}
