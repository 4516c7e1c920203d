// What all browser tests share: a browser that may fetch nothing, and pages made by the program.
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";

const tools = process.env.FAULTRIG_WEB_TOOLS ?? "build/web_tests";
export const program = process.env.FAULTRIG ?? "build/dev/bin/faultrig";

function skip(why) {
  console.log(`SKIPPED: ${why}`);
  process.exit(77);
}

function findChromium() {
  if (process.env.CHROMIUM) return process.env.CHROMIUM;
  const folders = (process.env.PATH ?? "").split(":");
  const files = folders.flatMap((folder) => ["chromium", "chromium-browser", "google-chrome"].map((name) => join(folder, name)));
  return files.find((file) => existsSync(file)) ?? skip("there is no chromium on the PATH, nor named by CHROMIUM");
}

function load(name) {
  const folder = join(tools, "node_modules", name);
  if (!existsSync(folder)) skip(`${name} is not in ${tools}; ./dev test --integration installs it by npm`);
  return createRequire(import.meta.url)(folder);
}

const chromium = findChromium();
const playwright = load("playwright-core");
export const axeSource = readFileSync(join(tools, "node_modules/axe-core/axe.min.js"), "utf8");

export const folder = mkdtempSync(join(tmpdir(), "faultrig-web-"));
process.on("exit", () => rmSync(folder, { recursive: true, force: true }));

// The page of a simulated run with a planted bug.
export function pageOfRun(target, bug, ...flags) {
  const file = join(folder, `${bug}.html`);
  const done = spawnSync(
    program,
    ["run", target, "--backend", "sim", "--bug", bug, "--until-anomaly", "--quiet", "--html", file, ...flags],
    { cwd: folder, encoding: "utf8" },
  );
  if (done.status !== 1) throw new Error(`${bug} was not found: ${done.stdout}${done.stderr}`);
  return file;
}

// The page of what `faultrig check` is given: a file or a folder. `flags` are its own.
export function check(name, input, ...flags) {
  const file = join(folder, `${name}.html`);
  const done = spawnSync(program, ["check", "--html", file, ...flags, input], { encoding: "utf8" });
  if (!existsSync(file)) throw new Error(`no page: ${done.stdout}${done.stderr}`);
  return file;
}

// The page of a history, given as events.
export function pageOfHistory(name, events, ...flags) {
  const history = join(folder, `${name}.jsonl`);
  const lines = events.map((event, index) => JSON.stringify({ index, time: index * 1_000_000, ...event }));
  writeFileSync(history, lines.join("\n") + "\n");
  return check(name, history, ...flags);
}

// The page of a suite of simulated runs, half of them with a planted bug, as if it had so many cells.
export function pageOfSuite(cells) {
  const matrix = ['targets = ["raft_kv"]', 'faults = ["partition"]', 'backends = ["sim"]', "seeds = [1]", 'options = [{}, { bugs = ["raft-stale-read-from-old-leader"] }]'];
  const latest = join(folder, "suites/latest/suite.json");
  if (!existsSync(latest)) {
    writeFileSync(join(folder, "suite.toml"), `[matrix]\n${matrix.join("\n")}\n`);
    spawnSync(program, ["suite", "suite.toml", "--quiet"], { cwd: folder });
  }
  const results = JSON.parse(readFileSync(latest, "utf8"));
  const made = results.cells;
  results.cells = Array.from({ length: cells }, (_, i) => {
    const cell = made[i % made.length];
    const isFirst = i < made.length;
    return isFirst ? cell : { ...cell, id: `${cell.id}/copy=${i}`, faults: `${cell.faults}-${Math.floor(i / 500)}` };
  });
  results.cells_in_suite = cells;
  const many = join(folder, "suites/latest/many.json"); // its links start there
  writeFileSync(many, JSON.stringify(results));
  const file = join(folder, `suite-${cells}.html`);
  const done = spawnSync(program, ["merge", many, "--quiet", "--results", "merged", "--html", file], { cwd: folder, encoding: "utf8" });
  if (!existsSync(file)) throw new Error(`no page: ${done.stdout}${done.stderr}`);
  return file;
}

export const hasBundle = (file) => readFileSync(file, "utf8").includes("id='payload'");

let browser = null;
let page = null; // one for all tests of a file, since a new one costs more than most tests
let troubles = [];
let home = ""; // where requests may go

async function startBrowser() {
  browser = await playwright.chromium.launch({
    executablePath: chromium,
    args: ["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"],
  });
  page = await browser.newPage();
  page.setDefaultTimeout(200_000); // a busy machine is slow, not wrong
  page.on("console", (message) => troubles.push(`console: ${message.text()}`));
  page.on("pageerror", (error) => troubles.push(`error: ${error.message}`));
  page.on("dialog", (dialog) => {
    troubles.push(`dialog: ${dialog.message()}`);
    void dialog.dismiss();
  });
  page.on("request", (request) => {
    if (!request.url().startsWith(home)) troubles.push(`request: ${request.url()}`);
  });
}

// Opens a file and waits for its script. `troubles` lists errors and requests, of which there must be none.
export async function open(file, { hash = "", ...options } = {}) {
  const opened = await openAddress(`file://${file}`, { hash, ...options });
  await opened.page.waitForSelector("html[data-ready]");
  return opened;
}

// Any page, in place of the one before; requests to where it came from are no trouble.
export async function openAddress(address, { hash = "", width = 1280, height = 800, dark = false } = {}) {
  if (!browser) await startBrowser();
  home = "about:blank";
  await page.goto(home); // else another part of the same page would not load it again
  await page.setViewportSize({ width, height });
  await page.emulateMedia({ media: "screen", colorScheme: dark ? "dark" : "light" });
  home = address;
  troubles = [];
  await page.goto(`${address}${hash}`);
  return { page, troubles };
}

// What axe, which must have been evaluated before, has to say of a page.
export async function axeFindings(opened) {
  const found = await opened.evaluate(async () => (await window.axe.run()).violations);
  return found.map((each) => `${each.id}: ${each.nodes.slice(0, 3).map((node) => node.html.slice(0, 120)).join(" | ")}`);
}

export async function closeBrowser() {
  await browser?.close();
}
