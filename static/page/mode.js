// The base class of the page's modes, and Explore. A mode declares its layout, its keys and its
// picture. modes.js applies them when the mode is entered, so a mode never has to restore them.

/** @typedef {{type: string, [argument: string]: any}} Intent */
/** @typedef {Record<string, Intent>} Keys intents by the key's name (commands/keys.js) */
/**
 * Tour is a lesson or an exhibit. features/scenarios/library.js describes its other fields.
 * @typedef {{name: string, uri: string, museum: boolean, steps: any[], left?: number, [field: string]: any}} Tour
 */
/**
 * @typedef {"welcome" | "explore" | "course" | "lesson" | "dare" | "presentation" | "embed" | "levels"
 *   | "lab" | "position" | "answer" | "script"} ModeName
 */
/**
 * Slide is the text below the picture, in a presentation and in an exported picture.
 * @typedef {object} Slide
 * @property {string[]} headings
 * @property {string} text
 * @property {string[]} legend
 * @property {string} [question] the next question, which follows the other texts
 * @property {number} [step] the index of the caption, if it is one of several
 * @property {number} [steps] their number
 * @property {string} [next] what the next key press does; empty at the end
 * @property {boolean} [hasButton] whether a button does the same
 */

/** Mode has the behaviour of Explore. A subclass overrides what differs. */
export class Mode {
	/** @type {string[] | null} the parts of the picture to hide, or null for the visitor's choice */
	hidden = null;
	/** @type {string | null} the layout of the servers, or null for the visitor's choice */
	layout = null;
	/** what the picture highlights at first (see scene.ParseSpotlight) */
	spotlight = "";
	/** whether screen readers announce the cluster's summary; false if a caption replaces it */
	announcesSummary = true;
	/** the magnification of the picture */
	zoom = 1;
	/** @type {Tour | null} the lesson whose captions are shown */
	tour = null;
	/** @type {Tour | null} the lesson whose captions the visitor has closed */
	closedTour = null;

	/**
	 * @param {ModeName} name
	 * @param {string} [frame] the root element's data-bare, which selects the page's layout
	 */
	constructor(name, frame = "") {
		this.name = name;
		this.frame = frame;
	}

	/** calm reports whether the mode replaces Explore's panels. It then sets the address itself. */
	get calm() { return this.frame !== ""; }

	/** @returns {Keys} the keys that take precedence over the page's shortcuts */
	get keys() { return {}; }

	/** setUpEnd is the time before which clients only set up the logs. The sequence diagram omits their requests. */
	get setUpEnd() { return 0; }

	/** hasOwnActions reports whether the mode replaces Explore's action bar. */
	get hasOwnActions() { return false; }

	/** sharedQuery is the query of a shared link, or "" for a link to the run. */
	get sharedQuery() { return ""; }

	/** questionQuery is the query that presents the mode without its answers, or "". */
	get questionQuery() { return ""; }

	/** printQuery is the query of a printable sheet other than a lesson's, or "". */
	get printQuery() { return ""; }

	/** @returns {Slide | null} the text that replaces the explanation of the latest event */
	get slide() { return null; }

	/** @returns {string[]} for each server, what a screen reader says instead of its commit index and last index */
	get logTexts() { return []; }

	/** shareParameters is appended to the query of a shared link. */
	get shareParameters() { return ""; }

	/**
	 * enter adds the mode's panels and listeners. The signal is aborted when the mode is left.
	 * @type {(signal: AbortSignal) => void}
	 */
	enter() {}

	/** leave undoes any changes other than the declared layout, keys and picture. Only modes.js calls it. */
	leave() {}

	/**
	 * open is called for the page's first mode once the canvas is running. It returns true if the
	 * page must not open the source that its address names.
	 * @type {(saved: import("./place.js").Place | null) => boolean | Promise<boolean>}
	 */
	open() { return false; }

	/** reopen shows the course step, level or lab run that the URL names, after Back or Forward. */
	async reopen() {}

	/** @returns {Partial<import("./place.js").Place>} what the mode adds to the record of the history entry */
	toPlace() { return {}; }

	/** opened is called for an enclosing mode once the page has opened its first source. */
	opened() {}

	/** owns reports whether the mode opened a source. Any other source starts Explore. @type {(uri: string) => boolean} */
	owns() { return false; }

	/** observe is called with every view. @type {(view: View) => void} */
	observe() {}

	/** render is called before the panels are rendered. @type {(view: View) => void} */
	render() {}

	/**
	 * clickAction names what a click on a server does (see click-hint.js), or returns "" for nothing.
	 * @type {(server: Server, view: View) => string}
	 */
	clickAction() { return "menu"; }

	/** invitesClick reports whether the mode's text says what a click does. @type {(server: Server) => boolean} */
	invitesClick() { return this.hasOwnActions; }

	/** takes returns true if the mode has handled an intent. @type {(intent: Intent) => boolean} */
	takes() { return false; }

	/**
	 * takesAlways is like takes, but the page's first mode receives it in other modes too. It
	 * serves the controls that lead back.
	 * @type {(intent: Intent) => boolean}
	 */
	takesAlways() { return false; }

	/** allowsShortcut reports whether one of the page's shortcuts works. @type {(intent: Intent) => boolean} */
	allowsShortcut() { return true; }
}

/** Explore is free play with all panels. */
export class Explore extends Mode {
	/** @param {Tour | null} [closedTour] */
	constructor(closedTour = null) {
		super("explore");
		this.closedTour = closedTour;
	}

	toPlace() {
		const { name, uri, left } = this.closedTour ?? {};
		return name ? { mode: { type: "lesson", name, uri, left, closed: true } } : {};
	}
}
