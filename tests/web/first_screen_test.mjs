// A page of each kind, as it opens on a laptop: the whole story stands on the first screen, its lines lead to
// the marks in the drawing, and these lead back.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { closeBrowser, hasBundle, open, pageOfHistory, pageOfRun } from "./browser.mjs";

after(closeBrowser);

// What bugs bring would leave some runs without any.
const faults = ["--faults", "partition,kill,pause,packet", "--duration", "10s"];
const kinds = [
  { what: /A stale read/, target: "raft_kv", bug: "raft-stale-read-from-old-leader", flags: ["--faults", "partition"] },
  { what: /A stale read/, says: /outcome is unknown/, target: "raft_kv", bug: "raft-stale-read-from-old-leader", flags: ["--faults", "partition,packet", "--seed", "12"] },
  { what: /voted for n\d and for n\d/, target: "raft_kv", bug: "raft-double-vote" },
  { what: /A wrong total/, target: "bank_2pc", bug: "tpc-presume-commit" },
  { what: /A client saw/, target: "causal_kv", bug: "cb-no-buffer", flags: [...faults, "--seed", "2"] },
  { what: /A client saw/, target: "causal_kv", bug: "causal-sync-adopts-clock" },
  { what: /nodes disagree on key/, target: "causal_kv", bug: "bcast-no-retry" },
  { what: /acknowledged elements are lost/, target: "crdt_store", bug: "crdt-ack-before-store", flags: [...faults, "--workload", "set"] },
  { what: /Write skew/, target: "mvcc_kv", bug: "mvcc-write-skew", flags: faults },
  { what: /A fractured read/, target: "mvcc_kv", bug: "mvcc-half-commit", flags: ["--duration", "10s", "--seed", "11"] },
  { what: /Reordered: key/, target: "message_queue", bug: "mq-ack-before-replicate", flags: ["--seed", "7"] },
  { what: /nodes still disagreed/, target: "dynamo", bug: "dynamo-merkle-hash-key-only", hasNoOperations: true },
  { what: /have executed different commands/, target: "paxos_kv", bug: "paxos-accept-below-promise", flags: ["--seed", "47"], hasNoOperations: true },
  { what: /Late holder/, target: "lock_service", bug: "lock-token-not-checked" },
];

const parts = ["The guarantee", "What happened", "Why this is a violation", "Active faults", "Could it be a false alarm?", "Likely cause", "Reproduce it"];

async function isOnFirstScreen(page, titles) {
  for (const title of titles) {
    const part = page.locator(".part", { has: page.getByRole("heading", { name: title, exact: true }) }).first();
    const box = await part.boundingBox();
    assert.ok(box, `there is "${title}"`);
    assert.ok(box.y + box.height <= 800, `"${title}" ends at ${box.y + box.height}`);
  }
}

// Lines that light no mark of their own drawing, and marks that light no line, in the first story.
const strays = (page) =>
  page.evaluate(() => {
    const story = document.querySelector(".story");
    const lines = [...story.querySelectorAll("li[data-ops]")];
    const isOfTheStory = (mark) => mark.closest("details") === null; // other anomalies are folded
    const marks = [...story.querySelectorAll("svg a[data-op]")].filter(isOfTheStory);
    const lightsNone = (from, to) => {
      from.dispatchEvent(new MouseEvent("mouseenter"));
      const isStray = !to.some((each) => each.classList.contains("lit"));
      from.dispatchEvent(new MouseEvent("mouseleave"));
      return isStray;
    };
    return {
      lines: lines.length,
      marks: marks.length,
      strays: [...lines.filter((line) => lightsNone(line, marks)), ...marks.filter((mark) => lightsNone(mark, lines))].map((each) => each.textContent),
    };
  });

for (const { what, says = /./, target, bug, flags = [], hasNoOperations = false } of kinds) {
  test([target, bug, ...flags].join(" "), async (context) => {
    const file = pageOfRun(target, bug, ...flags);
    const { page, troubles } = await open(file);
    assert.match(await page.textContent("header"), what);
    assert.match(await page.textContent(".story .steps"), says);
    await isOnFirstScreen(page, parts);
    if (!hasBundle(file)) return context.skip("without a bundler nothing lights up");
    const found = await strays(page);
    assert.equal(found.lines > 0 && found.marks > 0, !hasNoOperations, JSON.stringify(found));
    assert.deepEqual(found.strays, []);
    assert.deepEqual(troubles, []);
  });
}

// What Redis does in a failover: one node's answers are gone, and the others' are not.
test("a history of another tool with lost elements", async (context) => {
  const events = [];
  for (let value = 0; value < 300; ++value) {
    const add = { process: value % 5, f: "add", value, node: `n${(value % 5) + 1}` };
    events.push({ type: "invoke", ...add }, { type: "ok", ...add });
  }
  const kept = Array.from({ length: 300 }, (_, value) => value).filter((value) => value < 100 || value > 200 || value % 5);
  events.push({ type: "invoke", process: 7, f: "read", value: null, node: "n2" }, { type: "ok", process: 7, f: "read", value: kept, node: "n2" });
  const file = pageOfHistory("lost", events, "--checker", "set-full");
  const { page, troubles } = await open(file);
  assert.match(await page.textContent("header"), /21 of 300 acknowledged elements are lost/);
  await isOnFirstScreen(page, ["The guarantee", "What happened", "Why this is a violation", "Could it be a false alarm?", "Likely cause"]);
  if (!hasBundle(file)) return context.skip("without a bundler nothing lights up");
  assert.deepEqual((await strays(page)).strays, []);
  await page.getByRole("link", { name: "No client removed them" }).hover();
  const marks = page.locator("svg a[data-mark=lost]");
  assert.equal(await page.locator("svg a.lit[data-mark=lost]").count(), await marks.count(), "a line on all losses lights them all");
  await marks.last().click();
  const event = await marks.last().getAttribute("data-op");
  await page.waitForFunction((wanted) => document.querySelector(".chosen").textContent.includes(`event ${wanted}`), event);
  assert.deepEqual(troubles, []);
});
