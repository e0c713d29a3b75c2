// The calls for snapshots and reads. See snapshots.go and reads.go.

Object.assign(Server.prototype, {
	saveSnapshot(snapshot) {
		recorder?.annotate("saved", true);
		emit("saveSnapshot", encode(snapshot));
	},

	applySnapshot(index, data) {
		spend(CALL_COST);
		emit("applySnapshot", `${describe(index)}\t${describe(data)}`);
	},

	answerRead(read) {
		spend(CALL_COST);
		emit("answerRead", describe(read));
	},

	refuseRead(read) {
		spend(CALL_COST);
		emit("refuseRead", describe(read));
	},
});
