// What may be done now, and if not, why not: for the menu, the tools and the keys alike.

import { nearestSpeed, SPEEDS, unresponsive } from "../text/format.js";
import { opaque } from "../text/opaque.js";
import { lacking } from "./refusals.js";

export { lacking };

/** isolated reports whether every link of a node is cut, both ways. */
export const isolated = (view, id) => view.nodes.some(n => n.id === id && n.isolated);

/** anyCut reports whether some link is cut. */
export const anyCut = view => view.links.some(l => l.cut || l.clog);

const down = node => (unresponsive(node) ? `${node.name} is not responding.` : node.alive ? "" : `${node.name} is down.`);

function rising(view, node) {
	if (node.canRestart === false && !view.source.unowned) {
		return node.whyNot || `${node.name} cannot be restarted.`;
	}
	return lacking(view, "kill");
}

function standing(view, node) {
	if (down(node)) return down(node);
	if (node.paused) return `${node.name} is paused.`;
	if (!elects(view, node.id)) return `${node.name} has no vote.`;
	return node.role === "leader" ? "It is already the leader." : lacking(view, "campaign");
}

/** cutting returns why no link can be cut, or "". */
export function cutting(view) {
	return lacking(view, "cut") || (view.nodes.length < 2 ? "There is no other server to cut it off from." : "");
}

/**
 * actions lists what a person may do to a node: {type, text, key, icon, why, note, intent}; why is
 * empty when it may be done now, note says what follows from it, and intent is what is asked for when
 * that is more than {type, node}. What is rarely done comes last, and says so.
 */
export const actions = (view, node) => (view.source.looked ? administration(view, node)
	: view.source.lab ? doings(view, node).filter(a => a.type !== "campaign" || view.source.caps.includes("campaign"))
	: [...doings(view, node),
		...[...ailments(view, node), ...memberships(view, node)].map(a => ({ ...a, rare: true }))]);

// The capability that each action on a server needs. etcd has no command to start an election.
const NEEDS = { kill: "kill", restart: "kill", pause: "pause", resume: "pause", isolate: "cut", rejoin: "cut",
	links: "cut", write: "propose" };

// Of a cluster of another program the leader and the members can be changed, if its operator allows
// that. Each change names the cluster, and wants a second press. Where its processes or its links are
// in our hands, these can be broken too.
function administration(view, node) {
	const of = clusterOf(view);
	const { caps } = view.source;
	const broken = doings(view, node).filter(a => caps.includes(NEEDS[a.type]));
	const why = doings(view, node).at(-1);
	if (broken.length > 0 && !caps.includes("administer")) return [...broken, why];
	const changes = memberships(view, node).filter(a => a.type !== "wipe" && a.type !== "add")
		.map(a => ({ ...a, sure: `This changes the etcd cluster of ${of}. Press again to do it.` }));
	changes.push({ type: "addMember", text: "Add a member", icon: "config", why: changing(view), note: "",
		intent: { type: "addMember" } });
	return [...broken, why, ...changes.map(a => ({ ...a, rare: broken.length > 0 }))];
}

/** clusterOf names a cluster of another program by its members. */
export const clusterOf = view => view.nodes.filter(n => n.member !== false)
	.map(n => opaque(n.facts?.find(f => f.name === "Name")?.value) ?? n.name).join(", ");

// The signs of events that make a server what it is.
const LIFE = ["leader", "follower", "learner", "vote", "preVote", "kill", "down", "restart", "pause"];

function doings(view, node) {
	const alone = isolated(view, node.id);
	const pause = lacking(view, "pause");
	return [
		node.alive
			? { type: "kill", text: "Kill", key: "K", icon: "kill", why: lacking(view, "kill"),
				note: forgetful(node) ? "It runs in memory: it will lose its vote and its log." : "" }
			: { type: "restart", text: "Restart", key: "R", icon: "restart",
				why: rising(view, node) },
		node.paused
			? { type: "resume", text: "Resume", key: "P", icon: "play", why: pause }
			: { type: "pause", text: "Pause", key: "P", icon: "pause",
				why: down(node) || pause },
		{ type: "campaign", text: "Start an election", key: "E", icon: "vote",
			why: standing(view, node) },
		{ type: alone ? "rejoin" : "isolate", text: alone ? "Reconnect" : "Cut off", key: "I",
			icon: alone ? "heal" : "cut", why: cutting(view) },
		{ type: "links", text: "Links", key: "J", icon: "link", why: cutting(view) },
		{ type: "write", text: "Write here", key: "W", icon: "client",
			why: down(node) || lacking(view, "propose") },
		{ type: "inspect", text: "Inspect", icon: "eye", why: "", intent: { type: "inspect", key: `S${node.id}` } },
	];
}

/** lastRoleChange returns the arguments of the intent "because" that find a server's last change of role. */
export const lastRoleChange = node => ({ of: node.name, node: node.name, signs: LIFE });

// What a simulation can do to a disk and a clock, and undo.
function ailments(view, node) {
	if (view.source.kind !== "simulation") return [];
	const why = lacking(view, "kill");
	const { id } = node;
	const slow = node.diskMicros > 0;
	const wrong = Boolean(node.skewMicros || node.drift);
	return [
		{ type: "disk-slow", icon: "down", why,
			text: slow ? "Make its disk fast again" : "Slow its disk",
			note: slow ? "" : "Each write takes 200 ms longer.",
			intent: { type: "disk", node: id, slowMicros: slow ? 0 : 200000 } },
		{ type: "clock", icon: "down", why,
			text: wrong ? "Correct its clock" : "Make its clock run fast",
			note: wrong ? "" : "It runs 40 % too fast, so its timeouts end early.",
			intent: { type: "clock", node: id, drift: wrong ? 0 : 400000 } },
	];
}

const forgetful = node => node.store === "memory";

/** leaderOf is who leads now, in the newest term; undefined for nobody. */
export const leaderOf = view => view.nodes.find(n => n.id === view.group.leader);

/** nextId is the number of the next server. */
export const nextId = view => Math.max(0, ...view.nodes.map(n => n.id)) + 1;

/** votersOf lists who votes; all nodes while nothing is known of that. */
export function votersOf(view) {
	const { voters } = view.group.config;
	return voters.length > 0 ? voters : view.nodes.map(n => n.id);
}

// Who leaves a joint configuration votes until that is over.
const elects = (view, id) => votersOf(view).includes(id)
	|| view.group.config.outgoing.includes(id);

// What is asked of the group itself: who leads, who takes part.
function memberships(view, node) {
	const { id, name } = node;
	const next = nextId(view);
	const votes = elects(view, id);
	const learns = node.alive && view.group.config.learners.includes(id);
	return [
		learns
			? { type: "promote", text: `Give ${name} a vote`, icon: "config", why: changing(view),
				note: "Once it has caught up, it counts towards majorities.",
				intent: { type: "change", vote: [id] } }
			: handing(view, node, votes),
		{ type: "add", text: `Add S${next}`, icon: "config", why: changing(view),
			note: "It starts empty, copies the log, and gets a vote once it has caught up.",
			intent: { type: "change", vote: [next] } },
		{ type: "remove", text: `Remove ${name}`, icon: "config", why: removing(view, node, votes),
			note: leaderOf(view)?.id === id ? "It leads until the change is committed."
				: "It receives no more entries.", intent: { type: "change", remove: [id] } },
		{ type: "wipe", icon: "down", why: wiping(view, node),
			text: forgetful(node) && !node.alive ? `Replace ${name}`
				: node.member === false ? `Wipe the disk of ${name}` : `Wipe the disk, replace ${name}`,
			note: node.member === false ? "All its saved data is lost."
				: `All its saved data is lost. S${next} replaces it and starts empty.` },
	];
}

export const NEEDS_LEADER = "This action needs a leader.";

function handing(view, node, votes) {
	const leader = leaderOf(view);
	const leads = leader?.id === node.id;
	const why = () => {
		if (!leader) return NEEDS_LEADER;
		if (down(node)) return down(node);
		if (!votes) return `${node.name} has no vote.`;
		if (node.paused) return `${node.name} is paused.`;
		if (leader.handsTo) return `${leader.name} is already handing over to S${leader.handsTo}.`;
		if (leads && votersOf(view).length < 2) return "There is no server to hand over to.";
		return lacking(view, "transfer");
	};
	return { type: "transfer", icon: "transfer", why: why(),
		text: leads ? "Hand over" : `Hand over to ${node.name}`,
		note: leads ? "It accepts no writes until another server has its whole log. Then that server becomes leader."
			: `${leader?.name ?? "The leader"} accepts no writes until the other server has the whole log. Then that server becomes leader.`,
		intent: { type: "transfer", node: leads ? 0 : node.id } };
}

function changing(view) {
	if (view.group.config.outgoing.length > 0) {
		return "A membership change is in progress. Wait until the change is committed.";
	}
	return lacking(view, "change") || view.story.deadEnd;
}

function removing(view, node, votes) {
	if (node.member === false) return `${node.name} is not a member.`;
	if (votes && votersOf(view).length < 2) return `${node.name} is the only server with a vote.`;
	return changing(view);
}

function wiping(view, node) {
	if (node.down === "wiped") return `${node.name} has already been wiped.`;
	return lacking(view, "kill") || view.story.deadEnd;
}

/** otherPace is the intent that switches between the automatic tempo and the speed in force. */
export const otherPace = ({ auto, speed }) => ({ type: "speed",
	...(auto ? { factor: SPEEDS[nearestSpeed(speed > 0 ? speed : 1)] } : { auto: true }) });
