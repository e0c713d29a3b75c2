// A partial server for the tests of traces. The tests find lines by their "at:" comments.
import { EventEmitter } from "node:events"
import { createInterface } from "node:readline"
import { setTimeout as sleep } from "node:timers/promises"
import shared from "./traced.cjs"

let handled = 0
const touch = () => console.log("touched")
const encode = (type) => JSON.stringify({ src: "n0", dest: "c1", body: { type } })

function send(type) {
	console.log("sending", type)
	console.log(encode(type)) // at:send
}

class Raft extends EventEmitter {
	#role = "follower"
	get #secret() { touch() }
	constructor() {
		super()
		this.term = 0 // at:init
		this.votedFor = null
		this.log = []
		this.match = new Map([["n1", 0]])
		this.touchy = [{ get shown() { touch() }, toString: touch }, new Proxy({}, { ownKeys: touch, getPrototypeOf: touch })]
	}
	nextTerm() { return this.term + 1 }
	change() {
		this.term = this.nextTerm() // at:term
		this.log.push({ // at:append
			term: this.term, value: "é" })
		this.match.set("n1", 1) // at:match
		if (this.term > 5) return
		else this.#role = "leader" // at:role
		for (; this.log.length > 0; this.log.pop()) // at:cut
			continue
		send("changed")
	}
	concurrent() {
		setTimeout(() => this.term = 7, 2) // at:late
		this.wait()
		Promise.resolve().then(() => { this.votedFor = "n1" }) // at:other
	}
	async wait() {
		this.match.set("n1", await sleep(3, 8)) // at:task
	}
	long() {
		for (let i = 0; i < 300_000; i++) this.term++
	}
	async crash() {
		this.term = 9; // at:crash
		(await this).missing()
	}
}

const raft = new Raft()
for await (const line of createInterface({ input: process.stdin })) {
	const { type } = JSON.parse(line).body
	if (type === "init") send("init_ok")
	else if (type === "count") {
		handled++ // at:global
		shared()
	} else raft[type]?.()
}
