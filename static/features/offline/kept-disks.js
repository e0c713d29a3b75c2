// Where this browser keeps the disks of clusters (internal/runs/saveddisks): in files of its own for this page. The
// engine's Worker writes them, and the page wipes them. Who opens a cluster's disks last has them.

const FOLDER = "raftarium-disks";

const LOST = {
	QuotaExceededError: "This browser’s storage is full. The run continues, but is no longer saved.",
	InvalidStateError: "These disks were wiped, or another tab is using them. The run continues, "
		+ "but is no longer saved.",
};
const NEVER = "This browser does not let the page store data, as in some private windows. "
	+ "The run continues, but a reload starts it again.";

/** open gives the two files of a cluster. Write gives why it has failed, a sentence; empty if not. */
export async function open(name) {
	let files, gone = false;
	const release = () => {
		gone = true;
		files?.forEach(f => f.close());
	};
	try {
		const folder = await (await navigator.storage.getDirectory())
			.getDirectoryHandle(FOLDER, { create: true });
		await new Promise((done, failed) => {
			navigator.locks.request(`${FOLDER} ${name}`, { steal: true }, () => {
				done();
				return new Promise(() => {});
			}).catch(error => { release(); failed(error); });
		});
		files = await Promise.all([0, 1].map(async k => {
			const file = await folder.getFileHandle(`${name}.${k}`, { create: true });
			return free(() => file.createSyncAccessHandle());
		}));
		if (gone) release();
	} catch (error) {
		console.info("raftarium: nothing is kept:", error);
		return { read: () => new Uint8Array(), write: () => NEVER, empty() {} };
	}
	return {
		read(k) {
			const bytes = new Uint8Array(files[k].getSize());
			files[k].read(bytes, { at: 0 });
			return bytes;
		},
		write(k, at, bytes) {
			try {
				// In a full private window Chromium throws nothing and gives 4294967288.
				if (files[k].write(bytes, { at }) !== bytes.length) return LOST.QuotaExceededError;
				if (at === 0) files[k].flush(); // the other file is emptied then
				return "";
			} catch (error) {
				return LOST[error.name] ?? `${LOST.QuotaExceededError} (${error.message})`;
			}
		},
		empty(k) {
			try {
				files[k].truncate(0);
			} catch {
				// The next write tells.
			}
		},
	};
}

/** wipe takes away what is kept of all clusters. */
export async function wipe() {
	const root = await navigator.storage?.getDirectory?.().catch(() => null);
	if (!root) return; // it keeps nothing
	const { held } = await navigator.locks.query();
	await Promise.all(held.filter(l => l.name.startsWith(FOLDER))
		.map(l => navigator.locks.request(l.name, { steal: true }, () => {})));
	await free(() => root.removeEntry(FOLDER, { recursive: true })).catch(error => {
		if (error.name !== "NotFoundError") throw error;
	});
}

// What browsers call a file that the page before still holds; Safari uses the second name.
const HELD = ["NoModificationAllowedError", "InvalidStateError"];

/** free does something with files as soon as who had them has let go. */
async function free(act) {
	for (let tries = 0; ; tries++) {
		try {
			return await act();
		} catch (error) {
			if (!HELD.includes(error.name) || tries === 100) throw error;
			await new Promise(done => setTimeout(done, 20));
		}
	}
}
