// The question that ends an impossible goal: after an attempt, the visitor chooses why it fails.

/** The question opens by itself after this many failed attempts. */
const MAX_ATTEMPTS = 3;

/** GoalQuestion counts the attempts at a goal, and holds the visitor's answer. */
export class GoalQuestion {
	attempts = 0;
	/** available is true once the visitor has tried enough to be asked. */
	available = false;
	open = false;
	/** @type {number | undefined} */ chosen;
	#goal;

	/** @param {import("./steps.js").Goal} goal */
	constructor(goal) { this.#goal = goal; }

	/** answered is true while the card shows the verdict. */
	get answered() { return this.open && this.chosen !== undefined; }

	/** countAttempt records a failed attempt. */
	countAttempt() {
		this.available = true;
		if (++this.attempts === MAX_ATTEMPTS) this.open = true;
	}

	/**
	 * content returns the parts of the card's content that the question changes.
	 * @returns {Partial<import("./course-card.js").Content>}
	 */
	get content() {
		const { impossible, reasons, right, because } = this.#goal, { chosen, answered } = this;
		if (!impossible) return { next: "Show me", quiet: true };
		if (!this.open) return { next: this.available ? "Say why it fails" : "Skip", quiet: !this.available };
		const question = { title: "Why can it not work?", text: "", verdict: undefined, answers: reasons, next: "" };
		if (!answered) return question;
		return { ...question, chosen, right, next: "Next", quiet: false,
			feedback: { right: chosen === right, text: chosen === right ? "Right." : "Not quite.", explanation: because } };
	}
}
