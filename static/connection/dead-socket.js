// Detects dead websockets with heartbeats. If the network silently drops packets, browsers keep a
// connection open for minutes, and JavaScript cannot send ping frames.

const TIMEOUT_SECONDS = 4;

/**
 * withHeartbeats adds query parameters that ask the server for an empty text frame every second,
 * and for event history and metrics (server/internal/hub/aside.go). They also decline old log entries in
 * periodic key frames (server/internal/hub/entries.go).
 * @param {URL} url the websocket URL, which is modified
 */
export function withHeartbeats(url) {
	url.searchParams.set("beats", "");
	url.searchParams.set("aside", "");
	url.searchParams.set("lean", "");
	return url;
}

/**
 * watchHeartbeats calls dead if no frame arrives for TIMEOUT_SECONDS. The check starts at the first
 * heartbeat, so it is inactive with servers that send none.
 * @param {WebSocket} socket
 * @param {() => void} dead
 */
export function watchHeartbeats(socket, dead) {
	let timer = 0;
	let idleSeconds = 0;
	const stop = () => clearInterval(timer);
	socket.addEventListener("message", e => {
		idleSeconds = 0;
		// Count timer ticks, not wall time: a suspended tab may still have unread frames queued.
		if (e.data === "" && !timer) {
			timer = setInterval(() => {
				if (++idleSeconds < TIMEOUT_SECONDS) return;
				stop();
				dead();
			}, 1000);
		}
	});
	socket.addEventListener("close", stop);
}
