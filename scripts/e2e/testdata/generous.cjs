// Elections for Maelstrom's protocol, with a bug: a server votes for every candidate of its term.
// It prints markup, which the page must show as text.
let id, peers, timer, term = 0, votes = 0, leads = false, messages = 0;

const send = (dest, body) => console.log(JSON.stringify({ src: id, dest, body: { term, ...body } }));
const broadcast = body => peers.forEach(peer => send(peer, { ...body, msg_id: ++messages }));

function wait() {
	clearTimeout(timer);
	timer = setTimeout(leads ? heartbeat : campaign, leads ? 50 : 200 + 100 * Math.random());
}

function campaign() {
	term++;
	votes = 1;
	broadcast({ type: "request_vote", candidate_id: id, last_log_index: 0, last_log_term: 0 });
	wait();
}

function heartbeat() {
	broadcast({ type: "append_entries", leader_id: id, prev_log_index: 0, prev_log_term: 0,
		entries: [], leader_commit: 0 });
	wait();
}

require("node:readline").createInterface({ input: process.stdin }).on("line", line => {
	const { src, body } = JSON.parse(line);
	const reply = fields => send(src, { ...fields, in_reply_to: body.msg_id });
	if (body.term > term) [term, votes, leads] = [body.term, 0, false];
	const current = body.term === term;
	if (body.type === "init") {
		id = body.node_id;
		peers = body.node_ids.filter(peer => peer !== id);
		reply({ type: "init_ok" });
		wait();
	} else if (body.type === "request_vote") {
		console.error(`<img src=x onerror=hacked()> votes for S1 in term ${term}`);
		reply({ type: "request_vote_res", vote_granted: current });
		if (current) wait();
	} else if (body.type === "append_entries") {
		reply({ type: "append_entries_res", success: current });
		if (current) wait();
	} else if (body.type === "request_vote_res") {
		if (current && body.vote_granted && !leads && ++votes > (peers.length + 1) / 2) {
			leads = true;
			heartbeat();
		}
	} else if (body.type !== "append_entries_res") {
		reply({ type: "error", code: 11 });
	}
});
