// Tests of the files and links that carry the visitor's work. library_test.go runs them.

import assert from "node:assert/strict";
import { File } from "node:buffer";
import { readFileSync } from "node:fs";
import test from "node:test";
import { gzipSync } from "node:zlib";
import { linkFor, readLink } from "./features/build/links.js";
import { exportText, importFile } from "./features/build/transfer.js";

globalThis.location = new URL("https://example.org/raft/?build=watch&theme=dark");

const CODE = "// raftarium api 1\nclass Raft extends Server {\n  // Größe, 选举 </script>\n}\n";
const EXPORT = readFileSync("work/export-1.json", "utf8");
const imported = (bytes, name = "a.js") => importFile(new File([bytes], name));
const utf16 = text => Buffer.from(text, "utf16le");
const hashOf = payload => "#code=1." + gzipSync(payload).toString("base64url");

const SAVED_AS = {
	"UTF-8": text => text,
	"UTF-8 with a BOM": text => "\uFEFF" + text,
	"UTF-8 with two BOMs": text => "\uFEFF\uFEFF" + text,
	"CRLF": text => text.replaceAll("\n", "\r\n"),
	"CR": text => text.replaceAll("\n", "\r"),
	"UTF-16LE with a BOM and CRLF": text => utf16("\uFEFF" + text.replaceAll("\n", "\r\n")),
	"UTF-16BE with a BOM": text => utf16("\uFEFF" + text).swap16(),
	"a block of Markdown": text => "```js\n" + text + "```\n",
};

for (const [name, save] of Object.entries(SAVED_AS)) {
	test(`a Raft and an export of format 1 open when saved as ${name}`, async () => {
		assert.deepEqual(await imported(save(CODE), "myraft.js.txt"), { code: CODE });
		const { contents } = await imported(save(EXPORT));
		assert.equal(contents.code.votes, CODE);
		assert.equal(exportText(contents), EXPORT);
	});
}

test("an export with a comment before it is not taken for code", async () => {
	assert.equal(exportText((await imported("// my backup\n" + EXPORT)).contents), EXPORT);
});

test("a wrong file gets a message that names the cause", async () => {
	const edited = change => JSON.stringify({ ...JSON.parse(EXPORT), ...change });
	for (const [bytes, cause] of [
		["", /is empty/], [" \r\n", /is empty/],
		["PK\x03\x04\x14\0", /plain \.js/], [gzipSync(CODE), /plain \.js/], ["{\\rtf1 x}", /formatted document/],
		["<!doctype html>", /web page/], ["\x89PNG\r\n\0\0", /not UTF-8 text/],
		[Buffer.from("/\0\0\0/\0\0\0"), /save it as UTF-8/], [utf16(CODE), /save it as UTF-8/],
		[Buffer.from("\xef\xbb\xbf// raftarium api 1\n// Größe", "latin1"), /Line 2 .* UTF-8/],
		[utf16("\uFEFF// raftarium api 1\n// \uD83E"), /Line 2 .* UTF-8/],
		[Buffer.from("// raftarium api 1\n\n// Größe", "latin1"), /Line 3 .* UTF-8/],
		["package raft", /first line must be/], ["// raftarium api 2\n", /later version/],
		[CODE + " ".repeat(65536), /64 KiB/], [edited({ code: { votes: "x".repeat(65537) } }), /64 KiB/],
		[`{"name":"x"}`, /not work exported/], [EXPORT.slice(0, -20), /incomplete/],
		[edited({ version: 2 }), /later version/], [edited({ code: { votes: 1 } }), /damaged/],
		[edited({ passed: ["a b"] }), /damaged/], [edited({ versions: [null] }), /damaged/],
	]) await assert.rejects(imported(bytes), cause);
});

test("a link carries the code, its level and its seed, and nothing in its query but the level", async () => {
	for (const shared of [{ code: CODE, level: "votes" }, { code: "", level: "final", seed: "18446744073709551615" },
		{ code: "x".repeat(65536), level: "votes" }]) {
		const url = new URL(await linkFor(shared));
		assert.equal(url.href.split("#")[0], `https://example.org/raft/?build=${shared.level}`);
		assert.deepEqual(await readLink(url), shared);
	}
	assert.equal(await readLink({ hash: "" }), null);
	await assert.rejects(linkFor({ code: "x".repeat(65537), level: "votes" }), /64 KiB/);
});

test("a link of format 1 opens, also as it comes out of a mail", async () => {
	const { hash } = new URL(readFileSync("work/link-1.txt", "utf8"));
	for (const pasted of [hash, hash + ").", hash + "%3E", hash.slice(0, 40) + "%20" + hash.slice(40)]) {
		assert.deepEqual(await readLink({ hash: pasted }), { code: CODE, level: "votes", seed: "12" });
	}
});

test("a truncated or damaged link is refused", async () => {
	const { hash } = new URL(readFileSync("work/link-1.txt", "utf8"));
	for (let length = "#code".length; length < hash.length; length++) {
		await assert.rejects(readLink({ hash: hash.slice(0, length) }), /incomplete or damaged/);
	}
	for (const damaged of [hash.slice(0, 60) + "AAAA" + hash.slice(64), hashOf("no header"),
		hashOf(`{"level":"<b>"}\n`), hashOf(`{"level":"votes","seed":"-1"}\n`)]) {
		await assert.rejects(readLink({ hash: damaged }), /incomplete or damaged/);
	}
	await assert.rejects(readLink({ hash: hash.replace("=1.", "=2.") }), /later version/);
});

test("a link that expands beyond the limit is refused before its end is read", async () => {
	const truncated = hashOf(Buffer.alloc(16 << 20)).slice(0, -100);
	for (const hash of [truncated, hashOf(`{"level":"votes"}\n` + "x".repeat(65537))]) {
		await assert.rejects(readLink({ hash }), /64 KiB/);
	}
});
