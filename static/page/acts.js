// What the page does about acts: it acknowledges them.

import { fetched } from "../start/on-demand.js";
import { wanted } from "./layout.js";

const ROWS = "The view has changed to rows, which show the disks. Press Ring to change back.";

// One stroke cuts many links: what comes of it is told as one, also when several views bring it.
const STROKES = new Set(["cut", "heal", "link"]);
const APART = 600; // milliseconds between two strokes
const LONG = 4000; // and behind one across many links, of which a slow machine tells bit by bit
const MANY = 50;

const SOON = 300; // milliseconds after the last of several acts

/** branchHint names the timeline's button by its current label, if the mode has that button. @param {number} count */
const branchHint = count => "A branch begins here."
	+ (document.querySelector("time-line button")?.offsetParent ? ` The original run is under “${count} branches”.` : "");

/** Acts looks at each view for what somebody has done. */
export class Acts {
	#say;
	#branches = 0; // that there were
	#uri = "";
	#begun = false; // another one has, and the act with which it does is told next
	#layout = "";   // of the previous view
	#rows = false;  // a slow disk has changed the layout since the last act
	#acts = [];     // those told last
	#timer = 0;     // after which done is called
	#last = 0;      // and when

	/** done is called soon after somebody has done something. */
	done = () => {};

	/** @param {(hint: string, echo?: string) => void} say shows a hint; the echo of an action is for screen readers */
	constructor(say) {
		this.#say = say;
	}

	/** take looks at a view. */
	take(view) {
		if (this.#branched(view)) this.#begun = true;
		const rows = this.#changedToRows(view);
		if (rows || view.acts.length > 0) this.#rows = rows;
		if (rows && view.acts.length === 0) this.#say(ROWS);
		if (view.acts.length > 0) {
			this.#gather(view.acts);
			// Its texts cannot be loaded while the server is down. The action itself has still taken effect.
			this.#tell(view, this.#begun).catch(error => console.info("raftarium: no hint for an action:", error.message));
			this.#begun = false;
			clearTimeout(this.#timer);
			this.#timer = setTimeout(() => this.done(), SOON);
		}
	}

	// The automatic layout changes to rows when a disk has a fault, because the ring has no space for disks.
	#changedToRows({ layout, nodes }) {
		const before = this.#layout;
		this.#layout = layout;
		return before === "ring" && layout === "rows" && wanted() === "auto" && nodes.some(n => n.diskMicros > 0);
	}

	#gather(acts) {
		const now = performance.now();
		const [{ type }] = acts;
		const same = STROKES.has(type) && this.#acts[0]?.type === type && now - this.#last < (this.#acts.length > MANY ? LONG : APART);
		this.#acts = same ? [...this.#acts, ...acts] : acts;
		this.#last = now;
	}

	// A branch without what was done is how undo is seen; it gives whether another one has begun.
	#branched({ branches, source }) {
		const { undone } = branches.at(-1) ?? {};
		const more = source.uri === this.#uri && branches.length > Math.max(1, this.#branches);
		this.#branches = branches.length;
		this.#uri = source.uri;
		if (!more || !undone) return more;
		this.#say(`Undone: ${undone}. The run continues without it.`);
		return false;
	}

	async #tell({ nodes, source, branches }, begun) {
		const acts = this.#acts;
		const { acknowledge } = await fetched("why/acknowledge", false);
		if (source.uri !== this.#uri) return; // another cluster is shown by now
		// The Settings tab shows its own changes.
		const obvious = acts[0].type === "set" && document.activeElement?.closest("settings-tab");
		const echo = obvious ? "" : acknowledge(acts, nodes, source.unowned);
		const hint = [this.#rows && ROWS, begun && branchHint(branches.length)].filter(Boolean).join(" ");
		if (hint || echo) this.#say(hint, echo);
	}
}
