// Reads what reports/page/payload.cpp wrote: base64 of gzip of a length, JSON and columns.

export interface Fault {
  id: number;
  family: string;
  kind: string;
  detail: string;
  targets: string[];
  from: number; // seconds of the run, like all times here
  to: number | null;
  bit: boolean;
}

// A rule that a node broke, as seen from outside.
export interface Broken {
  at: number;
  node: string;
  property: string;
  what: string;
}

// A node said that it leads from now on.
export interface Leader {
  at: number;
  node: string;
  term: number;
}

// In columns.
export interface Logs {
  at: number[];
  node: string[];
  text: string[];
  left_out: string;
}

export interface Facts {
  format: number;
  count: number;
  has_times: boolean;
  by_line: boolean;
  proof: number[]; // events of invocations
  impossible: number[];
  nanoseconds: number;
  short_texts: boolean;
  kinds: string[];
  keys: string[];
  nodes: string[];
  processes: string[];
  texts: string[];
  columns: [string, number][];
  all_nodes?: string[];
  faults?: Fault[];
  broken?: Broken[];
  leaders?: Leader[];
  logs?: Logs;
  clocks?: { at: number; offsets: Record<string, number> }[];
  healed?: number | null;
  ended?: number | null;
}

export interface Payload {
  facts: Facts;
  columns: Map<string, Uint8Array>;
}

const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

// By the browser, where it can. Else by table: atob makes a string first, which takes longer than all
// the rest for large runs.
export function fromBase64(text: string): Uint8Array {
  if (Uint8Array.fromBase64) return Uint8Array.fromBase64(text);
  const values = new Uint8Array(128);
  for (let i = 0; i < letters.length; ++i) values[letters.charCodeAt(i)] = i;
  let length = text.length;
  while (length > 0 && text.charCodeAt(length - 1) === 61) --length;
  const bytes = new Uint8Array(Math.floor((length * 3) / 4));
  for (let i = 0, at = 0; i < length; i += 4) {
    const group =
      (values[text.charCodeAt(i)]! << 18) |
      (values[text.charCodeAt(i + 1)]! << 12) |
      ((i + 2 < length ? values[text.charCodeAt(i + 2)]! : 0) << 6) |
      (i + 3 < length ? values[text.charCodeAt(i + 3)]! : 0);
    bytes[at++] = group >> 16; // beyond the end nothing is stored
    bytes[at++] = group >> 8;
    bytes[at++] = group;
  }
  return bytes;
}

async function unpacked(bytes: Uint8Array): Promise<Uint8Array> {
  if (typeof DecompressionStream === "undefined") {
    throw new Error("this browser cannot unpack gzip; use a browser from 2023 or later");
  }
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

export async function readPayload(text: string): Promise<Payload> {
  const bytes = await unpacked(fromBase64(text));
  const length = new DataView(bytes.buffer).getUint32(0, true);
  const facts = JSON.parse(new TextDecoder().decode(bytes.subarray(4, 4 + length))) as Facts;
  const columns = new Map<string, Uint8Array>();
  let at = 4 + length;
  for (const [name, size] of facts.columns) {
    columns.set(name, bytes.subarray(at, at + size));
    at += size;
  }
  return { facts, columns };
}
