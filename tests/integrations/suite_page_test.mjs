// The page of a suite with 10,000 cells, in a real browser: it opens, shows them all and asks nobody for anything.
// Needs Chromium and playwright-core, as tests/web does, and is skipped loudly without.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, test } from "node:test";

const tools = resolve(process.env.FAULTRIG_WEB_TOOLS ?? "build/web_tests", "node_modules");
const program = resolve(process.env.FAULTRIG ?? "build/dev/bin/faultrig");

function skip(why) {
  console.log(`SKIPPED: ${why}`);
  process.exit(77);
}

const chromium =
  process.env.CHROMIUM ??
  (process.env.PATH ?? "").split(":").flatMap((path) => [join(path, "chromium"), join(path, "google-chrome")]).find(existsSync) ??
  skip("there is no chromium on the PATH, nor named by CHROMIUM");
if (!existsSync(join(tools, "playwright-core"))) skip(`playwright-core is not in ${tools}; ./dev test --integration installs it by npm`);
const playwright = createRequire(join(tools, "any.js"))("playwright-core");

const folder = mkdtempSync(join(tmpdir(), "faultrig-suite-page-"));
after(() => rmSync(folder, { recursive: true, force: true }));

// Results as a suite writes them: 20 targets, 20 mixes of faults, 25 seeds, and every 25th cell with an anomaly. With
// more seeds in one place the page would only count those that passed.
function manyCells() {
  const cells = [];
  for (let target = 0; target < 20; ++target) {
    for (let faults = 0; faults < 20; ++faults) {
      for (let seed = 1; seed <= 25; ++seed) {
        const cell = { id: `t${target}/f${faults}/seed=${seed}`, target: `t${target}`, faults: `f${faults}`, seed: `${seed}` };
        const figures = { exit_code: 0, tries: 1, milliseconds: 20, operations: 900, faults_struck: 5, faults_effective: 5, updates_under_faults: 40 };
        const anomaly = { result: "anomaly", verdict: "invalid", exit_code: 1, reason: "A stale read", story: "x".repeat(1500), fingerprint: `t${target}: stale read` };
        cells.push({ ...cell, ...figures, ...(seed === 25 ? anomaly : { result: "passed", verdict: "valid" }) });
      }
    }
  }
  return { format: 1, suite: "many", digest: "d", version: "1", started_at: "2027-01-01T00:00:00Z", seed: "1", exit_code: 1, cells_in_suite: cells.length, counts: {}, gate: {}, cells };
}

test("the page of 10,000 cells", async () => {
  writeFileSync(join(folder, "many.json"), JSON.stringify(manyCells()));
  const merged = spawnSync(program, ["merge", "--quiet", "--html", "page.html", "many.json"], { cwd: folder, encoding: "utf8" });
  assert.equal(merged.status, 1, merged.stdout + merged.stderr);
  const browser = await playwright.chromium.launch({ executablePath: chromium, args: ["--disable-gpu", "--no-first-run", "--disable-background-networking"] });
  try {
    const page = await (await browser.newContext({ viewport: { width: 1280, height: 800 } })).newPage();
    const troubles = [];
    page.on("console", (message) => troubles.push(message.text()));
    page.on("pageerror", (error) => troubles.push(error.message));
    page.on("request", (request) => {
      if (!request.url().endsWith("/page.html")) troubles.push(request.url());
    });
    await page.goto(`file://${join(folder, "page.html")}`, { waitUntil: "load" });
    const seen = await page.evaluate(
      () =>
        new Promise((done) =>
          requestAnimationFrame(() =>
            setTimeout(() => done({ milliseconds: performance.now(), text: document.body.innerText, squares: document.querySelectorAll("td i, td a").length, width: document.documentElement.scrollWidth })),
          ),
        ),
    );
    console.log(`opened and drawn after ${Math.round(seen.milliseconds)} ms`);
    assert.deepEqual(troubles, []);
    assert.match(seen.text, /400 invalid, 9600 valid/);
    assert.equal(seen.squares, 10_000);
    assert.ok(seen.width <= 1280);
  } finally {
    await browser.close();
  }
});
