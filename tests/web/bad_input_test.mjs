// Pages of histories and runs that are not as they should be: each opens and says what is missing.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { after, test } from "node:test";
import { check, closeBrowser, folder, hasBundle, open, pageOfHistory, pageOfRun, program } from "./browser.mjs";

after(closeBrowser);

const write = (process, value, more = {}) => [
  { type: "invoke", process, f: "write", value, ...more },
  { type: "ok", process, f: "write", value, ...more },
];

const small = pageOfHistory("small", write(0, 1), "--model", "register");
if (!hasBundle(small)) {
  console.log("SKIPPED: this build has no bundler, so its pages are still ones");
  process.exit(77);
}

// The folder of a run that broke a promise; made once.
function runFolder() {
  const runs = join(folder, "runs");
  if (!existsSync(runs)) pageOfRun("raft_kv", "raft-stale-read-from-old-leader", "--faults", "partition");
  return join(runs, readdirSync(runs).find((each) => each !== "latest"));
}

async function rowsOf(file) {
  const { page, troubles } = await open(file);
  await page.keyboard.press("0");
  await page.waitForFunction(() => document.querySelector(".operations tbody tr") !== null);
  const result = {
    rows: await page.locator(".operations tbody tr").count(),
    notes: await page.locator(".missing").allTextContents(),
    width: await page.evaluate(() => document.documentElement.scrollWidth),
  };
  assert.deepEqual(troubles, []);
  return result;
}

test("one operation", async () => {
  assert.equal((await rowsOf(small)).rows, 1);
});

test("a history without times stands in its order and says so", async () => {
  const file = join(folder, "untimed.edn");
  writeFileSync(file, "{:type :invoke, :f :write, :value 1, :process 0}\n{:type :ok, :f :write, :value 1, :process 0}\n");
  const { rows, notes } = await rowsOf(check("untimed", file, "--model", "register"));
  assert.equal(rows, 1);
  assert.match(notes.join(), /no times/);
});

test("data of a newer version: the story is there, and the page says what cannot be shown", async () => {
  const text = readFileSync(small, "utf8");
  const [, payload] = /id='payload'[^>]*>([^<]+)</.exec(text);
  const data = gunzipSync(Buffer.from(payload, "base64")).toString("latin1"); // byte by byte
  assert.match(data, /"format":1\b/);
  const newer = gzipSync(Buffer.from(data.replace('"format":1', '"format":9'), "latin1")).toString("base64");
  const file = join(folder, "newer.html");
  writeFileSync(file, text.replace(payload, () => newer));
  const { page, troubles } = await open(file);
  assert.match(await page.textContent("#explorer .missing"), /timeline cannot be shown/);
  assert.ok(await page.locator("details#still[open] svg").count(), "the still picture stands in for it");
  assert.match(await page.textContent("header"), /VALID/);
  assert.deepEqual(troubles, []);
});

// The history is of a known format unless it is among `files`.
async function pageOfNewer(name, files) {
  const folderOfRun = join(folder, name);
  cpSync(runFolder(), folderOfRun, { recursive: true });
  for (const file of files) {
    const text = readFileSync(join(folderOfRun, file), "utf8");
    const newer = text.replace(/(format"?:? ?)1\b/, (_, words) => `${words}9`);
    assert.notEqual(newer, text);
    writeFileSync(join(folderOfRun, file), newer);
  }
  const page = join(folder, `${name}.html`);
  const done = spawnSync(program, ["check", "--html", page, folderOfRun], { encoding: "utf8" });
  assert.equal(done.status, 254);
  assert.match(done.stderr, /format 9 is newer than this faultrig supports \(1\)/);
  return page;
}

for (const [name, files] of [["newer-record", ["run.json"]], ["newer-verdict", ["verdict.json"]], ["newer-faults", ["faults.jsonl"]], ["newer-plan", ["plan.toml"]]]) {
  test(`a run folder with a ${files} of a newer faultrig is refused, and its page shows what is certain`, async () => {
    const { page, troubles } = await open(await pageOfNewer(name, files));
    assert.equal(await page.textContent("h1"), "UNKNOWN");
    assert.match(await page.textContent("header .lead"), /^Not checked\. .* newer faultrig/);
    const story = await page.textContent(".story");
    assert.ok(story.includes(`File ${files[0]}: format 9 is newer than this faultrig supports (1)`), story);
    assert.match(story, /is shown below, but this version has not checked it/);
    assert.doesNotMatch(await page.innerText("main"), /\bVALID\b|[Nn]o anomalies found/);
    await page.keyboard.press("0");
    await page.waitForFunction(() => document.querySelector(".operations tbody tr") !== null);
    assert.deepEqual(troubles, []);
  });
}

test("of a history of a newer faultrig nothing is shown", async () => {
  const { page, troubles } = await open(await pageOfNewer("newer-history", ["history.jsonl", "run.json"]));
  assert.equal(await page.textContent("h1"), "UNKNOWN");
  const story = await page.textContent(".story");
  assert.match(story, /File history\.jsonl: format 9 is newer/);
  assert.match(story, /File run\.json: format 9 is newer/);
  assert.match(story, /None of it can be shown reliably/);
  assert.equal(await page.locator("#explorer, canvas").count(), 0);
  assert.doesNotMatch(await page.innerText("main"), /\bVALID\b|no operations|[Nn]o anomalies found/);
  assert.deepEqual(troubles, []);
});

test("a value of 10 MB is cut and breaks nothing", async () => {
  const file = pageOfHistory("long", write(0, "x".repeat(10_000_000)), "--model", "register");
  assert.ok(readFileSync(file).length < 1_000_000);
  const { rows, width } = await rowsOf(file);
  assert.equal(rows, 1);
  assert.ok(width <= 1280);
});

test("a story of long words and of script fits a phone", async () => {
  const key = "<script>alert(1)</script>".repeat(20);
  const read = [
    { type: "invoke", process: 1, f: "read", key },
    { type: "ok", process: 1, f: "read", value: 1, key },
  ];
  const events = [...write(0, 1, { key }), ...write(0, "x".repeat(10_000), { key }), ...read];
  const { page, troubles } = await open(pageOfHistory("words", events, "--model", "register"), { width: 390, height: 844 });
  assert.match(await page.textContent("header .lead"), /stale read/);
  assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= 390);
  assert.deepEqual(troubles, []);
});

test("ten thousand clients at once", async () => {
  const events = [];
  for (const type of ["invoke", "ok"]) {
    for (let process = 0; process < 10_000; ++process) events.push({ type, process, f: "write", value: process, key: process % 100 });
  }
  assert.equal((await rowsOf(pageOfHistory("crowd", events, "--model", "register"))).rows, 100);
});

test("a run folder that was cut short", async () => {
  const cut = join(folder, "cut");
  cpSync(runFolder(), cut, { recursive: true });
  truncateSync(join(cut, "history.jsonl"), 20_000);
  writeFileSync(join(cut, "run.json"), "{");
  assert.ok((await rowsOf(check("cut", cut))).rows > 1);
});
