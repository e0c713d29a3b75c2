// Sets up the page for the course (/?course): its controller, its panels and the browser's history.

import { board, find, page as untypedPage, toast } from "../../page/page.js";
import { rememberedStep } from "../../panels/progress.js";
import { drawable } from "../../stage/canvas.js";
import { fetched, summon } from "../../start/on-demand.js";
import { api } from "../../start/ready.js";
import { Course } from "./course.js";
import { addressedStep } from "./step-address.js";
import { findStep, loadCourse, resumeStep } from "./steps.js";

const page = /** @type {any} */ (untypedPage);

/** start opens the course at the step named in the URL, or else where the user left off. */
export async function start() {
	const data = await loadCourse();
	const asked = addressedStep();
	const index = asked ? findStep(data.steps, asked) : resumeStep(data.steps, rememberedStep());
	if (asked && index < 0) toast.say("This address names no step of the course, so it starts at the beginning.", 12000);
	const course = page.calm = new Course(data, Math.max(0, index));
	await Promise.all([fetched("course/chapter-menu"), fetched("course/course-card"), fetched("course/goal-tools")]);
	const card = await summon("course/course-card", document.body, board);
	find("#theatre").after(card);
	card.prepend(await summon("course/chapter-menu", card, board));
	card.find(".buttons").before(await summon("course/goal-tools", card, board));
	addEventListener("popstate", () => {
		const to = findStep(data.steps, addressedStep());
		if (to >= 0 && (to !== course.index || course.phase === "loading")) {
			course.takes({ type: "courseStep", act: "go", of: to });
		}
	});
	// Stop screen readers from announcing the cluster summary. The caption already describes the
	// cluster, and uses only terms that the course has defined.
	find("#summary").ariaLive = "off";
	api.on("view", () => course.observe(board.view));
	api.ready.catch(() => drawable() || course.useStills());
}
