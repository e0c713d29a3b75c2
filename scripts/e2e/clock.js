// The tests' clock. The tests inject this script into every page and frame before the page's own
// scripts. It replaces timers, animation frames and performance.now, so that time passes only when a
// test calls testClock.step(). The simulation follows, because it advances only on request from a
// frame.
//
// A step ends when the page is idle: no download, compilation or worker request is pending. A slow
// machine therefore needs longer for a step, but the page goes through the same states.
//
// A page with an open WebSocket talks to a real process. Its clock then runs by itself in real time.

(() => {
	const FRAME_MILLIS = 100;
	// A step goes on for this long after its frame, because the stage publishes its view from a timer.
	const AFTER_FRAME_MILLIS = 4;

	const realTimeout = setTimeout.bind(window);
	const realFrame = requestAnimationFrame.bind(window);
	const realNow = performance.now.bind(performance);

	let now = 0, lastId = 0;
	const timers = new Map(); // by ID: {at, interval, callback}
	const frameCallbacks = new Map();
	const pending = new Set(); // operations that the page is waiting for
	const sockets = new Set();

	// Timers and frames

	const schedule = repeats => (callback, millis = 0, ...args) => {
		const delay = Math.max(1, millis); // a timer that sets itself again must not stop the clock
		timers.set(++lastId, { at: now + delay, interval: repeats && delay, callback: () => callback(...args) });
		return lastId;
	};
	window.setTimeout = schedule(false);
	window.setInterval = schedule(true);
	window.clearTimeout = id => void timers.delete(id);
	window.clearInterval = window.clearTimeout;
	window.requestAnimationFrame = callback => {
		frameCallbacks.set(++lastId, callback);
		return lastId;
	};
	window.cancelAnimationFrame = id => void frameCallbacks.delete(id);
	performance.now = () => now;
	// Go adds Date.now to its clock. Only multiples of 4 ms become nanoseconds without a rounding error.
	const realDate = Date.now;
	Date.now = () => 4 * Math.floor(realDate() / 4);

	// An animation that a script starts is paused until a timer finishes it. The browser sends the finish
	// event in its next real frame, so the page is busy until then.
	const timedAnimations = new WeakSet(), realAnimate = Element.prototype.animate;
	Element.prototype.animate = function (...args) {
		const animation = realAnimate.apply(this, args);
		timedAnimations.add(animation);
		animation.pause();
		setTimeout(() => {
			if (animation.playState !== "paused") return; // the page has cancelled it
			track(new Promise(done => animation.addEventListener("finish", done)));
			animation.finish();
		}, animation.effect.getComputedTiming().endTime);
		return animation;
	};

	function invoke(callback) {
		try {
			callback(now);
		} catch (error) {
			reportError(error);
		}
	}

	async function runTimers(millis) {
		const end = now + millis;
		for (;;) {
			const [id, timer] = [...timers].sort(([, a], [, b]) => a.at - b.at)[0] ?? [];
			if (!timer || timer.at > end) break;
			now = Math.max(now, timer.at);
			if (timer.interval) timer.at += timer.interval;
			else timers.delete(id);
			invoke(timer.callback);
			await idle();
		}
		now = end;
	}

	function runFrame() {
		for (const id of [...frameCallbacks.keys()]) {
			const callback = frameCallbacks.get(id);
			if (frameCallbacks.delete(id)) invoke(callback);
		}
	}

	// The browser also renders between steps, so size changes are reported only after a step's frame.
	const resized = new Map(); // callbacks by observer
	window.ResizeObserver = class extends ResizeObserver {
		constructor(callback) {
			super((entries, observer) => resized.set(observer, () => callback(entries, observer)));
		}
	};

	function reportSizes() {
		const callbacks = [...resized.values()];
		resized.clear();
		callbacks.forEach(invoke);
	}

	// Pending operations

	function track(promise) {
		pending.add(promise);
		const done = () => pending.delete(promise);
		promise.then(done, done);
		return promise;
	}

	for (const [owner, ...names] of [
		[window, "fetch", "createImageBitmap"],
		[Response.prototype, "arrayBuffer", "blob", "json", "text"],
		[Blob.prototype, "arrayBuffer", "text"],
		[HTMLImageElement.prototype, "decode"],
		[WebAssembly, "compile", "compileStreaming", "instantiate", "instantiateStreaming"],
	]) {
		for (const name of names) {
			const original = owner[name];
			owner[name] = function (...args) { return track(original.apply(this, args)); };
		}
	}
	// A finished download counts as progress, like a frame; see wait_test.go.
	new PerformanceObserver(list => list.getEntries().forEach(() => window.testStep?.(""))).observe({ type: "resource" });
	window.raftariumLoading = track; // import() cannot be wrapped; see static/start/on-demand.js

	// The lab's worker reports that it is idle while it tests a visitor's code, because those tests run
	// in the background. Their heartbeats show that the page is making progress; see eventually.
	let labHeartbeats = 0;
	const labJobs = new Set();
	function observeLab({ type, id, update }) {
		if (type === "heartbeat" && labJobs.has(id)) labHeartbeats++;
		else if (update?.final) labJobs.delete(id);
		else if (update) labJobs.add(id);
	}

	// Each message to an engine is followed by an idle request; see static/engine-worker.js.
	window.Worker = class extends Worker {
		#unanswered = 0;
		#isEngine;

		constructor(url, options) {
			super(url, options);
			this.#isEngine = String(url).endsWith("/engine-worker.js");
			this.addEventListener("error", () => this.#stop());
			this.addEventListener("message", e => {
				if (e.data.died !== undefined) this.#stop();
				if (typeof e.data.response === "string") observeLab(JSON.parse(e.data.response));
				if (!e.data.idle) return;
				e.stopImmediatePropagation();
				if (--this.#unanswered === 0) pending.delete(this);
			});
		}

		postMessage(...args) {
			super.postMessage(...args);
			if (!this.#isEngine) return;
			this.#unanswered++;
			pending.add(this);
			super.postMessage({ idle: true });
		}

		terminate() {
			this.#stop();
			super.terminate();
		}

		#stop() {
			this.#isEngine = false;
			pending.delete(this);
		}
	};

	window.WebSocket = class extends WebSocket {
		constructor(...args) {
			super(...args);
			sockets.add(this);
			this.addEventListener("close", () => sockets.delete(this));
			top.testClock.followRealTime();
		}
	};

	let latestNavigation; // a listener can start one navigation while it cancels another
	navigation.addEventListener("navigate", e => {
		if (e.destination.sameDocument || e.downloadRequest !== null) return;
		pending.add(navigation);
		latestNavigation = e;
		e.signal.addEventListener("abort", () => e === latestNavigation && pending.delete(navigation));
	});

	// A new iframe holds an empty document, which counts as complete, until the response for its src
	// arrives. A lazy iframe is not waited for, because it may never come into view and load.
	const awaitsDocument = iframe => iframe.src.startsWith("http") && iframe.loading !== "lazy"
		&& iframe.contentDocument?.URL === "about:blank";

	// Steps. Only the top window's clock is stepped, and it advances the clocks of its frames.

	const clocks = () => Array.from(window.frames).flatMap(frame => frame.testClock?.clocks() ?? [])
		.concat(window.testClock);
	const busy = () => pending.size > 0 || document.readyState !== "complete"
		|| [...document.querySelectorAll("iframe")].some(awaitsDocument);
	const anyBusy = () => clocks().some(clock => clock.busy());
	const inRealTime = () => clocks().some(clock => clock.sockets.size > 0);
	const sleep = millis => new Promise(done => realTimeout(done, millis));
	const nextTask = () => scheduler.postTask(() => {});

	// idle also ends CSS transitions, which would otherwise run in real time.
	async function idle() {
		await nextTask();
		while (anyBusy()) await sleep(1);
		for (const animation of document.getAnimations()) {
			if (timedAnimations.has(animation)) continue;
			if (animation.effect.getComputedTiming().endTime < Infinity) animation.finish();
		}
	}

	// render calls f in a real frame, and resolves to its result after the browser has laid that frame out.
	async function render(f = () => {}) {
		const result = await new Promise(done => realFrame(() => done(f())));
		await nextTask();
		for (const clock of clocks()) clock.reportSizes();
		return result;
	}

	async function advance(millis) {
		await idle();
		for (const clock of clocks()) await clock.runTimers(millis - AFTER_FRAME_MILLIS);
		for (let drawn = false; !drawn;) { // the page may start an operation before the real frame
			await idle();
			drawn = await render(() => !anyBusy() && clocks().map(clock => clock.runFrame()));
		}
		await idle();
		for (const clock of clocks()) await clock.runTimers(AFTER_FRAME_MILLIS);
		window.testStep?.("");
	}

	let lastStep = Promise.resolve(), following = false;
	const enqueue = millis => {
		lastStep = lastStep.then(() => advance(millis));
		return lastStep;
	};

	async function followRealTime() {
		if (following) return;
		following = true;
		for (let last = realNow(); inRealTime();) {
			await sleep(last + FRAME_MILLIS - realNow());
			const elapsed = realNow() - last;
			last += elapsed;
			// After a stall, a browser does not make up for the ticks that an interval has missed.
			await enqueue(Math.min(elapsed, 1000));
		}
		following = false;
	}

	const step = (frames = 1) => (following ? sleep(30) : enqueue(frames * FRAME_MILLIS));

	// A test's pending call must end when the tab navigates, even if the page enters the back/forward cache.
	let leave;
	const untilLeft = promise => new Promise((resolve, reject) => {
		leave = () => reject(new Error("the page was left"));
		promise.then(resolve, reject);
	});
	addEventListener("pagehide", () => {
		pending.delete(navigation);
		leave?.();
	});

	// settle lets time pass until a value settles, if it is a promise.
	async function settle(result) {
		if (!(result instanceof Promise)) return result;
		let settled = false;
		result.catch(() => {}).then(() => { settled = true; });
		for (await idle(); !settled;) await step();
		return result;
	}

	window.testClock = {
		step: frames => untilLeft(step(frames)),
		idle: () => untilLeft(idle()),
		labHeartbeats: () => labHeartbeats,
		settle: value => untilLeft(settle(value)),
		render: () => untilLeft(render()),
		nextLiveFrame: () => following && untilLeft(settle(new Promise(done => frameCallbacks.set(++lastId, done)))),
		requestsFrame: () => frameCallbacks.size > 0,
		clocks, busy, sockets, runTimers, runFrame, reportSizes, followRealTime,
	};
})();
