// The first screen's part in the page: what the stage leaves out while it is shown, what a tap on a
// server does, and the switch to the full view.

import { fromPage, toQuery } from "../addresses/uri.js";
import { isCommand } from "../commands/commands.js";
import { classesOf } from "../panels/tools/class-chips.js";
import { api } from "../start/ready.js";
import { addressTo, ask, board, find, page as untypedPage, stageBox, tellSize } from "./page.js";

const page = /** @type {any} */ (untypedPage);

/** HIDDEN is what the stage leaves out on the first screen. */
const HIDDEN = ["values", "captions", "client"];

/** Shortcuts, besides commands to the cluster, that need none of the full view's panels. */
const STAGE_SHORTCUTS = ["select", "menu", "dismiss", "isolate", "toggle", "theme"];

/** welcome is page.calm while the first screen is shown. */
export const welcome = {
	/** open prepares the stage. It returns false, because the page opens its usual cluster. */
	open() {
		ask({ type: "filter", hidden: HIDDEN });
		let first = "";
		const off = api.on("view", () => {
			const { uri } = board.view.source;
			first ||= uri;
			if (uri !== first) leave(); // the page's API has opened another source
			if (page.calm !== welcome) off();
		});
		return false;
	},

	/** takes handles an intent, and reports false if the page is to handle it as usual.
	 * @param {any} intent */
	takes({ type, node, live }) {
		if (type === "menu") {
			const { alive } = board.view.nodes.find((/** @type {any} */ n) => n.id === node);
			ask({ type: alive ? "kill" : "restart", node });
			return true;
		}
		if (type !== "fullView") return false;
		leave();
		if (live) find("page-header [data-mode=live]").click();
		else rememberFullView();
		stageBox.focus({ preventScroll: true });
		return true;
	},

	/** allowsShortcut allows every shortcut, and opens the full view for those that need it.
	 * @param {{type: string}} intent */
	allowsShortcut({ type }) {
		if (!isCommand(type) && !STAGE_SHORTCUTS.includes(type)) leave();
		return true;
	},
};

function leave() {
	if (page.calm !== welcome) return;
	page.calm = null;
	delete document.documentElement.dataset.bare;
	if (page.uri !== fromPage(location.search)) addressTo(toQuery(page.uri));
	if (board.view.source.kind) ask({ type: "filter", hidden: classesOf(page.hidden) });
	tellSize();
	board.refresh();
}

// start/before-paint.js reads this.
function rememberFullView() {
	try {
		localStorage.setItem("raftarium.view", "full");
	} catch {
		// Storage is blocked, so the next visit starts on the first screen again.
	}
}
