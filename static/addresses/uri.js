// What to watch: the page's own query, a sim: uri, and the token that goes with an address.

export const SCENARIOS = [
	{ name: "first", title: "A plain cluster" },
	{ name: "away", title: "A server was away" },
];

/** The engine's own, which have no captions: those two, a cluster without clients, and the swarm's. */
const PLAIN = [...SCENARIOS.map(s => s.name), "quiet", "swarm"];

const DEFAULTS = { nodes: "5", seed: "7", store: "file", machine: "kv", scenario: "first" };
const KEYS = Object.keys(DEFAULTS);

/** What an address may say beside these: of the network, and where a link leads. */
const MORE = ["bug", "clients", "delay", "jitter", "loss", "duplicate", "reorder", "reach",
	"roundTrip", "electionTimeout", "elections", "fixes", "faultsUntil", "at", "run"];

/** What it may switch on or off, also in a run that was shared without that. */
const SWITCHES = ["preVote", "checkQuorum", "leaseReads", "varied"];

/** simOf reads the keys of a sim: uri or of the page's query; what is missing has its default. */
export function simOf(text) {
	const query = new URLSearchParams(text.replace(/^sim:/, ""));
	return { ...Object.fromEntries(KEYS.map(k => [k, query.get(k) || DEFAULTS[k]])), engine: engineOf(text) };
}

/** engineOf is the engine that an address names; empty for Raftarium's. */
export const engineOf = text => /[?&]engine=(etcd)\b/.exec(text)?.[1] ?? "";

const withEngine = (address, engine) => address + (engine && "&engine=" + engine);

/** more gives what else a query says of a simulation. */
const more = search => parts(search, MORE) + parts(search, SWITCHES);

function parts(search, keys) {
	const query = new URLSearchParams(search);
	return keys.filter(k => query.has(k))
		.map(k => `&${k}=${encodeURIComponent(query.get(k))}`).join("");
}

/** scenarioQuery is the page's query that asks for a scenario or a historical bug, with its engine. */
export const scenarioQuery = tour => withEngine(tourQuery(tour, tour.museum ? "museum" : "scenario"), engineOf(tour.uri))
	+ switchesIn(tour.uri);

/** SCRIPT is the name of the lesson that a link carries in its fragment (features/script/link.js). */
export const SCRIPT = "script";

const tourQuery = ({ name }, key) => (name === SCRIPT ? "?script" : `?${key}=${encodeURIComponent(name)}`);

/** withScript appends the page's fragment to an address that asks for the script in it. */
export const withScript = address => (/[?&](tour=)?script\b[^#]*$/.test(address) ? address + location.hash : address);

/** variedUri is the run of a scenario with what a query switches on or off, and with its engine.
 * Historical bugs are in Raftarium's alone. */
export function variedUri(uri, search) {
	const own = withEngine(parts(search, SWITCHES.slice(0, -1)), /[?&]bug=/.test(uri) ? "" : engineOf(search));
	return own && uri.includes("run=") ? `${uri}${own}&varied=1` : uri + own;
}

/**
 * fixesOf returns the parameter that names a lesson's fixes in its link. A script's text decides its own.
 * @param {{name: string, uri: string}} tour
 */
const fixesOf = ({ name, uri }) => (name === SCRIPT ? "" : parts(uri, ["fixes"]));

/**
 * withLinkedFixes returns a lesson's URI with the fixes that a query names. A share link, which has an
 * edition, names none only if it is from release 0.12 or earlier. The URI then names none either, as
 * in that release. internal/runs/sharelink does the same.
 * @param {{name: string, uri: string}} tour @param {string} search
 */
export function withLinkedFixes({ name, uri }, search) {
	const fixes = parts(search, ["fixes"]), isShared = parts(search, ["edition"]) !== "";
	return name !== SCRIPT && (fixes || isShared) ? uri.replace(/&fixes=[^&]*/, fixes) : uri;
}

/** switchesIn is what an address switches on or off, to be appended to another one. */
export const switchesIn = uri => parts(uri.replace(/^sim:/, ""), SWITCHES.slice(0, -1));

/** simUri writes them again. */
export const simUri = sim => withEngine("sim:?" + new URLSearchParams(KEYS.map(k => [k, String(sim[k])])),
	sim.engine);

/** namesNoSource reports whether a query has neither a simulation parameter nor a cluster to attach to. */
export function namesNoSource(search) {
	const query = new URLSearchParams(search);
	return ![...KEYS, ...MORE, ...SWITCHES, "engine", "attach", "museum", "script"].some(key => query.has(key));
}

/** fromPage is what the page's address asks for, without a token. */
export function fromPage(search) {
	const query = new URLSearchParams(search);
	const attach = query.get("attach");
	if (attach) return liveUri(attach).split("#")[0];
	// The first cluster that somebody sees has no pre-votes: they are the hardest idea, and would come
	// first. internal/runs/sharelink reads a bare address in the same way.
	const bare = ![...KEYS, ...MORE, ...SWITCHES].some(key => query.has(key));
	return simUri(simOf(search)) + (bare ? "&preVote=off" : more(search));
}

/** What an address may ask of the page itself, whatever it shows. */
const MANNERS = ["embed", "present", "theme", "lang", "layout", "details", "start", "end", "follow", "teach", "return"];

/** withoutManners removes the parameters in MANNERS, such as the theme, from a query. @param {string} search */
export const withoutManners = search => "?" + search.slice(1).split("&").filter(p => !MANNERS.includes(p.split("=")[0])).join("&");

/** LOOKS are those of them that also apply to a link to another page. A teacher keeps the class on that page. */
export const LOOKS = ["theme", "lang", "layout", "teach"];

/** mannered adds to a query what the page's own says of these, so that it stays in the address. */
export function mannered(query, search, keys = MANNERS) {
	const asked = new URLSearchParams(search);
	if (keys === LOOKS && asked.get("layout") === "sequence") asked.delete("layout"); // other pages start on the stage
	return query + keys.filter(k => asked.has(k))
		.map(k => `&${k}${asked.get(k) ? "=" + encodeURIComponent(asked.get(k)) : ""}`).join("");
}

/**
 * askAddress returns the address of a page of Ask, with the theme and language of this page's address.
 * @param {string} [path] below ask/, such as "terms/"
 * @param {string} [text] what to search for
 */
export function askAddress(path = "", text = "") {
	const query = mannered(text && "&q=" + encodeURIComponent(text), location.search, ["theme", "lang"]);
	return `ask/${path}${query.replace("&", "?")}`;
}

/**
 * sharedQuery is the page's query that leads others to what is seen. On the way of a scenario it
 * asks for the scenario, with its captions; in a branch for the run that the link holds, and tells
 * from which moment on the captions are not about it.
 */
export function sharedQuery(link, tour, { time, branches }) {
	if (!tour) return toQuery(link);
	const name = withEngine(encodeURIComponent(tour.name), engineOf(tour.uri));
	const left = leftAt(tour, branches);
	return left === Infinity
		? `${withEngine(tourQuery(tour, "scenario"), engineOf(tour.uri))}&at=${Math.round(time.at)}&edition=${editionOf(tour.uri)}${fixesOf(tour)}${switchesIn(tour.uri)}`
		: `${toQuery(link)}&tour=${name}&left=${left}`;
}

/** leftAt is the time at which the branch that is shown left a lesson; Infinity if it has not. */
export function leftAt(tour, branches) {
	const on = branches.findIndex(b => b.on);
	return Math.round(Math.min(tour.left ?? Infinity, ...branches.slice(1, on + 1).map(b => b.at)));
}

/** editionOf tells the run of a scenario from what another build makes of it: the checksum of its
 * link, with the rules' version and the rungs in it. */
export const editionOf = uri => /run=[\w-]*?([\w-]{6})(?:&|$)/.exec(uri)?.[1] ?? "";

/** rulesOf is the version of the simulation that made the run of a link; 0 where the link names none.
 * Behind run= stands a 1, the form of the link, and then the version (raft/branch/link.go). */
export function rulesOf(uri) {
	const [, run] = /[?&]run=(A[Q-Za-f][\w-]{2})/.exec(uri) ?? [];
	return run ? atob(run.replaceAll("-", "+").replaceAll("_", "/")).charCodeAt(1) : 0;
}

/** linkedTour is the scenario that a link left, and when; nothing when it is not said. */
export function linkedTour(search) {
	const query = new URLSearchParams(search);
	const left = Number(query.get("left"));
	if (!query.has("run") || !query.get("tour") || !(left >= 0)) return null;
	return { name: query.get("tour"), left };
}

/** tourIn is the scenario of the library, or the bug of the museum, that the page's address asks for;
 * empty for none. */
export function tourIn(search) {
	const query = new URLSearchParams(search);
	const name = query.get("scenario") || query.get("museum") || (query.get("script") === "" ? SCRIPT : "");
	const own = query.has("run") || query.has("attach") || PLAIN.includes(name);
	return own ? "" : name;
}

/** inspectedIn returns the key of the selection that a query asks to inspect, or "". */
export const inspectedIn = search => new URLSearchParams(search).get("inspect") ?? "";

/** settingIn returns the name of the control of the Settings tab that a query asks for, or "". */
export const settingIn = search => new URLSearchParams(search).get("setting") ?? "";

/** isBuildRun reports whether a uri is a run of code that was written in the page. */
export const isBuildRun = uri => uri.startsWith("build:?");

/** isLabRun reports whether a uri is such a run, or one that `raftarium lab` serves. */
export const isLabRun = uri => isBuildRun(uri) || /^wss?:\/\/[^?#]*\/v1\/lab\/runs\//.test(uri);

/** toQuery is the page's query that asks for a uri; a token never enters it, nor does a file. */
export const toQuery = uri => (uri.startsWith("rec:") ? "?" : isLabRun(uri) ? "?lab" : uri.startsWith("sim:")
	? uri.slice(4)
	: "?" + new URLSearchParams({ attach: uri.split("#")[0] }));

const store = "raftarium.token";
const unstored = new Map(); // tokens by place, if the browser blocks storage; they last until a reload

/** What a token is for: a host, or a path of it, below which a proxy has a cluster. */
export const placeOf = address => {
	try {
		const { host, pathname } = new URL(address);
		return host + pathname.replace(/(?:v1\/(?:groups\/[^/]*\/)?watch|[^/]*)$/, "").replace(/^\/$/, "");
	} catch {
		return "";
	}
};

/** groupOf is the Raft group that the address of a live cluster names. */
export const groupOf = address => /\/v1\/groups\/([a-z0-9-]+)\/watch$/.exec(address.split("#")[0])?.[1] ?? FIRST;

const FIRST = "first";

/** inGroup is the address of another Raft group of the same cluster. */
export const inGroup = (address, group) => liveUri(address.split("#")[0]
	.replace(/\/?(?:v1\/(?:groups\/[^/]*\/)?watch)?$/, group === FIRST ? "" : `/v1/groups/${group}/watch`));

/** tokenFor is the token that this tab knows for an address. */
export function tokenFor(address) {
	if (unstored.has(placeOf(address))) return unstored.get(placeOf(address));
	try {
		return JSON.parse(sessionStorage.getItem(store) ?? "{}")[placeOf(address)] ?? "";
	} catch {
		return "";
	}
}

/** keepToken remembers a token for an address, in this tab alone. */
export function keepToken(address, token) {
	try {
		const all = JSON.parse(sessionStorage.getItem(store) ?? "{}");
		sessionStorage.setItem(store, JSON.stringify({ ...all, [placeOf(address)]: token }));
	} catch {
		unstored.set(placeOf(address), token);
	}
}

/** home is where the server that this page came from has its cluster: a host, with the path below
 * which a proxy has both. */
export const home = () => placeOf(location.href);

// A page that came by https may open a plain socket to the very machine that it is on alone.
const schemeFor = bare => (/^https:/.test(bare) || isSecure() && (!isHere(bare) || bare === home())
	? "wss://" : "ws://");
const isSecure = () => globalThis.location?.protocol === "https:";
const isHere = address => /^(?:https?:\/\/|ws:\/\/)?(?:localhost|127\.\d+\.\d+\.\d+|\[::1\])(?=[:/]|$)/i
	.test(address);

/** barred says why a page like this one may not connect to an address; empty if it may. */
export const barred = address => (isSecure() && /^ws:/.test(address) && !isHere(address)
	? "This page was loaded over https, so the browser only allows wss:// addresses, and ws:// on "
		+ "this machine. Put a remote cluster behind a proxy with TLS, or open the page that "
		+ "“raftarium run” serves."
	: "");

/**
 * liveUri makes the uri of a live cluster from what a person typed. The token stands after
 * "#token=", which the stage puts into its first frame; it is never part of an address on the wire.
 */
export function liveUri(typed) {
	// The query of a printed link is for the web UI, and not for the cluster.
	const bare = typed.trim().split("#")[0].replace(/\?(live|(follow|teach)=[\w-]*)$/, "");
	const named = bare.replace(/^https?:\/\//, "");
	const address = /^wss?:\/\//.test(bare) ? bare : schemeFor(bare) + named;
	const token = tokenFor(address);
	return token ? `${address}#token=${encodeURIComponent(token)}` : address;
}
