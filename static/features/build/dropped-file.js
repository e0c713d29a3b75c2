// Opens a Raft or exported work that was dropped on a page other than the levels.

import { LOOKS, mannered } from "../../addresses/uri.js";
import { FINAL } from "./levels.js";
import { linkFor } from "./links.js";
import { importFile } from "./transfer.js";

/**
 * openInLevels shows a Raft at the last test, as a link would, so the visitor's work is unchanged.
 * @param {File} file
 */
export async function openInLevels(file) {
	const imported = await importFile(file);
	if (!("code" in imported)) {
		throw new Error("This file holds work from “Build your own Raft”. Open that page, and drop the file there.");
	}
	const { search, hash } = new URL(await linkFor({ code: imported.code, level: FINAL }));
	location.assign(mannered(search, location.search, LOOKS) + hash);
}
