// The Copy button of an answer, which offers its link, and the selected run as a picture or as Mermaid.

import { openLayer, watchEscape } from "../../commands/escape.js";
import { copyToClipboard } from "../../text/clipboard.js";
import { saveFile } from "../files/save-file.js";
import { find } from "./page.js";
import { pictureOf } from "./picture.js";
import { saveSelection, withSelection } from "./selection.js";

/** address returns the answer's address, without the reader's theme. */
const address = () => location.origin + location.pathname.replace(/index\.html$/, "");

/** @param {Blob} blob @param {string} extension */
function saveInstead(blob, extension) {
	saveFile(blob, `${address().split("/").at(-2)}.${extension}`);
	return "The browser does not allow copying here, so it was saved as a file.";
}

/**
 * Each of FORMATS copies something, and returns the message for the reader.
 * @type {Record<string, (run: HTMLElement) => Promise<string>>}
 */
const FORMATS = {
	async link() {
		saveSelection(); // Play may have changed the step
		return await copyToClipboard(withSelection(address())) ? "The link is copied." : "Copy the link from the address bar.";
	},
	async picture(run) {
		const png = pictureOf(run);
		if (await copyToClipboard(png, "image/png")) return "The picture is copied.";
		return saveInstead(await png, "png");
	},
	async mermaid(run) {
		const text = JSON.parse(run.querySelector(".mermaid")?.textContent ?? "");
		return await copyToClipboard(text) ? "The diagram is copied. On GitHub, paste it into a code block of the language mermaid."
			: saveInstead(new Blob([text]), "mmd");
	},
};

/** @param {boolean} open */
function showFormats(open) {
	find("#formats").hidden = !open;
	find(".copy").setAttribute("aria-expanded", String(open));
	find(open ? "#formats button" : ".copy").focus();
}

/**
 * offerCopy adds the listeners of the Copy button and its formats.
 * @param {() => HTMLElement} selectedRun @param {(message: string) => void} say
 */
export function offerCopy(selectedRun, say) {
	find(".copy").addEventListener("click", () => showFormats(find("#formats").hidden));
	openLayer(find("#formats"), () => showFormats(false)); // it counts as open while it is visible
	watchEscape(() => {});
	for (const button of find("#formats").children) {
		button.addEventListener("click", async () => {
			showFormats(false);
			say(await FORMATS[button.value](selectedRun()).catch(() => "The browser could not create the picture. Take a screenshot instead."));
		});
	}
}
