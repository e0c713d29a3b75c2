// Usage: node translate.mjs <static directory> <language code>
// Reads one JSON string from each line, and writes its translation in the same form.

import { readdirSync, readFileSync } from "node:fs";
import { createInterface } from "node:readline";

const [root, code] = process.argv.slice(2);
const directory = `${root}/features/languages`;
// Node.js 20 would load a .js file without a package.json as CommonJS.
const source = readFileSync(`${directory}/phrases.js`, "base64");
const { Phrases, rowsOf } = await import(`data:text/javascript;base64,${source}`);
const catalog = readdirSync(`${directory}/texts`)
  .filter(name => name.endsWith(".txt"))
  .map(name => readFileSync(`${directory}/texts/${name}`, "utf8"));
const phrases = new Phrases(rowsOf(catalog.join(""), code));
for await (const line of createInterface({ input: process.stdin })) {
  process.stdout.write(JSON.stringify(phrases.say(JSON.parse(line))) + "\n");
}
