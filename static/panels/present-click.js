// An action applies to the present, which may have another leader than the replay on the stage.

/** showsLivePast reports whether a view shows the past of a live cluster. @param {View} view */
export const showsLivePast = view => view.source.kind === "live" && !view.time.live;

/** PresentClick delays a click on a button until its panel shows the present. */
export class PresentClick {
	/** @type {{button: Element, label: string | null, act: () => void} | null} */ #waiting = null;
	#past = false;
	#replacement = 0; // of the latest view's source
	#skipToNow;

	/** @param {() => void} skipToNow */
	constructor(skipToNow) {
		this.#skipToNow = skipToNow;
	}

	/** run calls act as soon as the present is shown. @param {Element} button @param {() => void} act */
	run(button, act) {
		if (!this.#past) return act();
		this.#waiting = { button, label: button.textContent, act };
		this.#skipToNow();
	}

	/**
	 * update must be called after the panel has labelled its buttons for a view. It drops a waiting
	 * click if the label has changed, because the button would now do something else. It also
	 * drops a click that was meant for a cluster that has been replaced.
	 * @param {View} view
	 */
	update(view) {
		if (view.source.replacement !== this.#replacement) this.#waiting = null;
		this.#replacement = view.source.replacement;
		this.#past = showsLivePast(view);
		if (this.#past || !this.#waiting) return;
		const { button, label, act } = this.#waiting;
		this.#waiting = null;
		if (button.textContent === label) act();
	}
}
