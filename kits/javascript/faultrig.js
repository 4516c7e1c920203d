// A node of a distributed system that faultrig runs, simulates and replays.
//
//   run((node) => {
//     const data = new Map();
//     node.on("read", (request) =>
//       node.reply(request, { type: "read_ok", value: data.get(request.body.key) ?? null }));
//   });
//
// `run` calls the function whenever the node starts, many times while the program runs. Keep values
// in the function or on the disk, never in a global variable.
// Handlers are synchronous: no promises, no real clocks, no Math.random (there is node.random).
"use strict";
const fs = require("node:fs");
const { StringDecoder } = require("node:string_decoder");

/**
 * @typedef {Record<string, any>} Body
 * @typedef {{src: string, dest: string, body: Body}} Message
 * @typedef {(message: Message) => void} Handler
 */

/** The files of this node, which survive it. Records are any JSON values. */
class Disk {
  #node;
  #files;
  #last = 0;
  writes = new Map();

  constructor(node, files) {
    this.#node = node;
    this.#files = files;
  }

  /** The records as they were when the node started; one that a crash cut off is left out. */
  read(file) {
    return (this.#files[file] ?? "").split("\n").flatMap((line) => {
      try {
        return JSON.parse(line);
      } catch {
        return []; // an empty line, or the torn end of a write that nobody was promised
      }
    });
  }

  /** `then` is called once the write is safe: only then may anybody be promised anything. */
  append(file, record) {
    // The line break comes first, so that a torn record never runs into the next one; in brackets
    // no beginning of a record is a record.
    return this.#write("append", file, "\n" + JSON.stringify([record]));
  }

  /** The whole file at once: after a crash it is the old or the new one. */
  replace(file, records) {
    return this.#write("replace", file, records.map((record) => JSON.stringify([record])).join("\n"));
  }

  #write(kind, file, text) {
    const id = ++this.#last;
    const callbacks = [];
    this.writes.set(id, callbacks);
    this.#node.say({ [kind]: file, text, id });
    const write = { then: (callback) => (callbacks.push(callback), write) };
    return write;
  }
}

class Node {
  said = [];
  #handlers = new Map();
  #replies = new Map();
  #timers = [];
  #lastMessage = 0;
  #chance;

  constructor(given) {
    const { node_id, node_ids, stepped } = given.body;
    this.clocks = given;
    this.id = node_id;
    this.ids = node_ids; // all nodes, this one included
    this.bugs = stepped.bugs; // planted bugs that are switched on
    this.options = stepped.options; // of the manifest
    this.workload = stepped.workload;
    this.disk = new Disk(this, stepped.disk);
    this.#chance = stepped.seed >>> 0;
    // Answers to an earlier life find nobody. Microseconds, since nanoseconds outgrow a number.
    this.#lastMessage = Math.floor(given.now / 1000);
  }

  /** Milliseconds; only `now` measures lengths of time. */
  get now() {
    return this.clocks.now / 1e6;
  }
  get wallTime() {
    return this.clocks.wall / 1e6;
  }

  /** From 0 to 1, like Math.random, but the same for the same seed (mulberry32). */
  random() {
    this.#chance = (this.#chance + 0x6d2b79f5) | 0;
    let mixed = Math.imul(this.#chance ^ (this.#chance >>> 15), 1 | this.#chance);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4294967296;
  }

  /** @param {string} type @param {Handler} handler */
  on(type, handler) {
    this.#handlers.set(type, handler);
  }

  /** Messages may be lost, late, doubled or out of order. @param {string} dest @param {Body} body */
  send(dest, body) {
    this.say({ src: this.id, dest, body });
  }

  /**
   * Sends a request; `onReply` gets its answer, if one ever comes.
   * @param {string} dest @param {Body} body @param {Handler} onReply
   */
  ask(dest, body, onReply) {
    this.#replies.set(++this.#lastMessage, onReply);
    this.send(dest, { ...body, msg_id: this.#lastMessage });
  }

  /** @param {Message} request @param {Body} body */
  reply(request, body) {
    this.send(request.src, { ...body, in_reply_to: request.body.msg_id });
  }

  /** Calls it once, so much later; returns a number for `cancel`. */
  timer(ms, callback) {
    const free = this.#timers.indexOf(null);
    const id = free < 0 ? this.#timers.length : free;
    this.#timers[id] = callback;
    this.say({ timer: id, after: Math.round(ms * 1e6) });
    return id;
  }

  cancel(timer) {
    this.#timers[timer] = null;
    this.say({ cancel: timer });
  }

  /** A line of the node's trace, which reports show. @param {string} event @param {Body} [fields] */
  log(event, fields = {}) {
    this.say({ event, fields });
  }

  say(effect) {
    this.said.push(JSON.stringify(effect));
  }

  take(given) {
    this.clocks = given;
    if (given.body) {
      const { type, in_reply_to } = given.body;
      const handler = this.#replies.get(in_reply_to) ?? this.#handlers.get(type);
      this.#replies.delete(in_reply_to);
      if (handler) handler(given);
      else if (in_reply_to === undefined)
        this.reply(given, { type: "error", code: 10, text: `no ${type} here` });
    } else if (given.timer !== undefined) {
      const callback = this.#timers[given.timer];
      this.#timers[given.timer] = null;
      callback?.();
    } else {
      this.disk.writes.get(given.written)?.forEach((callback) => callback());
      this.disk.writes.delete(given.written);
    }
  }
}

/** Serves as a node until standard input ends. @param {(node: Node) => void} main */
function run(main) {
  const chunk = Buffer.alloc(65536);
  const decoder = new StringDecoder("utf8");
  let node = null;
  let text = "";
  for (let size; (size = fs.readSync(0, chunk)) > 0; ) {
    const lines = (text + decoder.write(chunk.subarray(0, size))).split("\n");
    text = lines.pop();
    for (const line of lines) {
      const given = JSON.parse(line);
      if (given.body?.type === "init") {
        if (!given.body.stepped) throw new Error("start this program with: faultrig run ./target.toml --backend sim");
        node = new Node(given);
        node.reply(given, { type: "init_ok", stepped: true });
        main(node);
      } else node.take(given);
      node.say({ done: given.step });
      fs.writeSync(1, node.said.join("\n") + "\n");
      node.said = [];
    }
  }
}

module.exports = { run, Node, Disk };
