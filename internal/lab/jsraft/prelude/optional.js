// The calls for snapshots and reads. See snapshots.go and reads.go.

Object.assign(Server.prototype, {
	/** @param {unknown} snapshot */
	saveSnapshot(snapshot) {
		recorder?.annotate("saved", true);
		emit("saveSnapshot", encode(snapshot));
	},

	/** @param {unknown} index @param {unknown} data */
	applySnapshot(index, data) {
		spend(CALL_COST);
		emit("applySnapshot", `${describe(index)}\t${describe(data)}`);
	},

	/** @param {unknown} read */
	answerRead(read) {
		spend(CALL_COST);
		emit("answerRead", describe(read));
	},

	/** @param {unknown} read */
	refuseRead(read) {
		spend(CALL_COST);
		emit("refuseRead", describe(read));
	},
});
