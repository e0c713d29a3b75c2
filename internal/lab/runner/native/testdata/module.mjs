// An ES module with named imports and a top-level await.
import { randomUUID } from "node:crypto";
import { stdin, stdout } from "node:process";
import { createInterface } from "node:readline/promises";
import { setTimeout as sleep } from "node:timers/promises";

for await (const line of createInterface({ input: stdin })) {
	const { type } = JSON.parse(line).body;
	if (type === "raises") throw new TypeError("thrown"); // at:raises
	if (type === "ping") await sleep(500);
	const body = type === "init" ? { type: "init_ok" } : { type: "pong", value: randomUUID() };
	stdout.write(JSON.stringify({ src: "n0", dest: "c1", body }) + "\n");
}
