// `faultrig serve` and `run --live`, as a browser on this machine sees them.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { get } from "node:http";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { closeBrowser, folder, hasBundle, openAddress, pageOfRun, program } from "./browser.mjs";

const bugs = ["raft-stale-read-from-old-leader", "raft-double-vote"];
let server;
let address;

// The address that a program prints in its first line.
async function started(...words) {
  const child = spawn(program, words, { cwd: folder, stdio: ["ignore", "pipe", "inherit"] });
  let text = "";
  while (!text.includes("\n")) text += String((await once(child.stdout, "data"))[0]);
  child.stdout.resume();
  return { child, address: /http:\/\/127\.0\.0\.1:\d+\//.exec(text)[0] };
}

before(async () => {
  for (const bug of bugs) pageOfRun("raft_kv", bug);
  ({ child: server, address } = await started("serve", "--port", "0"));
});
after(async () => {
  server?.kill("SIGINT");
  await closeBrowser();
});

test("runs are listed, searched and compared", async () => {
  const { page, troubles } = await openAddress(address);
  assert.equal(await page.locator(".runs tbody tr").count(), 2);
  await page.fill("input[type=search]", "double-vote");
  await page.keyboard.press("Enter");
  await page.waitForURL(/q=double-vote/);
  assert.equal(await page.locator(".runs tbody tr").count(), 1);
  await page.goto(address);
  await page.locator("input[name=a]").first().check();
  await page.locator("input[name=b]").last().check();
  await page.getByRole("button", { name: "compare" }).click();
  await page.waitForURL(/compare/);
  assert.match(await page.textContent("tr.differs"), /≠/);
  assert.deepEqual(troubles, []);
});

test("the page of a run is its report, and works", async () => {
  const { page, troubles } = await openAddress(address);
  await page.locator(".runs tbody a").first().click();
  await page.waitForSelector("header.invalid");
  const file = join(folder, `${bugs[1]}.html`);
  if (hasBundle(file)) {
    await page.waitForSelector("html[data-ready]");
    await page.keyboard.press("n");
    await page.waitForFunction(() => document.querySelector(".chosen").textContent !== "");
  }
  assert.deepEqual(troubles, []);
});

test("a run of a newer faultrig says so, in the list and on its page", async () => {
  const run = join(folder, "runs", "0009-newer");
  cpSync(join(folder, "runs", readdirSync(join(folder, "runs"))[0]), run, { recursive: true });
  rmSync(join(run, "report.html"));
  writeFileSync(join(run, "run.json"), '{"format":9,"version":"7.0.0"}');
  const { page, troubles } = await openAddress(address);
  const row = page.locator(".runs tbody tr", { hasText: "0009-newer" });
  assert.match(await row.locator(".state").textContent(), /of a newer faultrig/);
  await row.locator("a").click();
  await page.waitForSelector("header.unknown");
  assert.match(await page.textContent(".story"), /File run\.json: format 9 is newer[^]*Faultrig 7\.0\.0 wrote it/);
  assert.deepEqual(troubles, []);
  rmSync(run, { recursive: true });
});

test("that a run has no page is said without reading its history", async () => {
  const run = join(folder, "runs", "0008-cut-short");
  mkdirSync(run);
  const history = join(run, "history.jsonl");
  const size = 20_000_000;
  writeFileSync(history, '{"type":"invoke","process":0,"f":"read"}\n'.padEnd(size, "\n"));
  utimesSync(history, 1, 1); // else the run may still go on
  const read = () => Number(/rchar: (\d+)/.exec(readFileSync(`/proc/${server.pid}/io`, "utf8"))[1]);
  const before = read();
  const { page } = await openAddress(new URL("/run/0008-cut-short/", address).href);
  assert.match(await page.textContent("body"), /This run has no report/);
  assert.ok(read() - before < size / 2, `${read() - before} bytes were read`);
  rmSync(run, { recursive: true });
});

test("another name for this machine, other folders and other files get nothing", async () => {
  const ask = (path, headers = {}) =>
    new Promise((done) => get(new URL(path, address), { headers }, (answer) => done(answer.resume().statusCode)));
  assert.equal(await ask("/"), 200);
  assert.equal(await ask("/", { host: "elsewhere.example" }), 403);
  for (const path of ["/run/..%2F..%2Fetc/", "/run/latest/", "/run/0001-raft_kv/..%2Fplan.toml", "/run/0001-raft_kv/nodes", "/x"]) {
    assert.equal(await ask(path), 404, path);
  }
  assert.equal(await ask("/run/0001-raft_kv/story.txt"), 200);
});

test("a live page follows the run, becomes its report and keeps nobody waiting", async (context) => {
  if (!hasBundle(join(folder, `${bugs[1]}.html`))) return context.skip("this build has no bundler");
  const run = await started("run", "raft_kv", "--live", "--duration", "10m", "--faults", "kill", "--quiet", "--rate", "50");
  const ended = once(run.child, "exit");
  const { page } = await openAddress(run.address);
  await page.waitForFunction(() => document.body.textContent.includes("RUNNING")); // until then it waits
  const count = async () => Number(/^[\d,]+/.exec(await page.textContent(".tools .count"))[0].replace(",", ""));
  await page.waitForSelector(".tools .count");
  const first = await count();
  await page.waitForFunction((old) => Number(/^[\d,]+/.exec(document.querySelector(".tools .count")?.textContent ?? "0")[0].replace(",", "")) > old, first);
  run.child.kill("SIGINT"); // it heals, and is judged as far as it came
  await page.waitForFunction(() => /VALID|UNKNOWN/.test(document.querySelector("header h1")?.textContent ?? ""));
  assert.match(await page.textContent("header h1"), /VALID|UNKNOWN/);
  await ended;
});

test("a run whose live page is looked at ends all the same", async () => {
  const done = spawnSync(program, ["run", "raft_kv", "--backend", "sim", "--live", "--quiet"], { cwd: folder, encoding: "utf8", timeout: 60_000 });
  assert.equal(done.error, undefined);
  assert.match(done.stdout, /shows the run as it happens/);
});
