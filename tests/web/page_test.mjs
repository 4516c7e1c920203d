// The page of a run with a planted bug, as somebody opens it who has not seen the run.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { axeFindings, axeSource, closeBrowser, hasBundle, open, pageOfHistory, pageOfRun, pageOfSuite } from "./browser.mjs";

after(closeBrowser);

const file = pageOfRun("raft_kv", "raft-stale-read-from-old-leader", "--faults", "partition");
if (!hasBundle(file)) {
  console.log("SKIPPED: this build has no bundler, so its pages are still ones");
  process.exit(77);
}

const chosen = (page) => page.textContent(".chosen");
const settled = async (page) => {
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  await page.waitForFunction(() => !document.documentElement.dataset.moving);
};

// The first tests look at one page, which stays open.
let page;
let troubles;
before(async () => ({ page, troubles } = await open(file)));

test("the first screen says what broke, when, why it is certain and how to see it again", async () => {
  for (const words of ["The guarantee", "What happened", "Why this is a violation", "Active faults", "Reproduce it", "Could it be a false alarm?"]) {
    const box = await page.getByText(words, { exact: true }).first().boundingBox();
    assert.ok(box && box.y + box.height < 800, `${words} is on the first screen`);
  }
  assert.match(await page.textContent("header"), /INVALID[^]*A stale read[^]*, at \d/);
  assert.match(await page.textContent("#repeat"), /--seed \d+/);
  assert.deepEqual(troubles, []);
});

test("a line of the story, its bar and the timeline point at the same operation", async () => {
  const line = page.locator(".story li[data-ops]").first();
  const event = (await line.getAttribute("data-ops")).split(" ")[0];
  await line.locator("a").click();
  await page.waitForFunction((wanted) => document.querySelector(".chosen").textContent.includes(`event ${wanted}`), event);
  assert.ok(await page.locator(`a.lit[data-op='${event}']`).count(), "its bar is lit");
  await settled(page);
  assert.equal(await page.textContent(".operations tr.lit td:nth-child(8)"), `event ${event}`);
  const other = page.locator("svg a[data-op]:visible").last(); // a narrow drawing waits for a phone
  const last = await other.getAttribute("data-op");
  await other.click();
  await page.waitForFunction((wanted) => document.querySelector(".chosen").textContent.includes(`event ${wanted}`), last);
  assert.ok(await page.locator(`li.lit[data-ops~='${last}']`).count(), "the line that speaks of it is lit");
  assert.deepEqual(troubles, []);
});

test("no time on the axis is cut at its edge, wherever one looks", async () => {
  await page.evaluate(() => {
    const pen = CanvasRenderingContext2D.prototype;
    const write = (window.write = pen.fillText);
    window.cut = [];
    pen.fillText = function (text, x, y) {
      const isCut = x + this.measureText(text).width > this.canvas.clientWidth;
      if (isCut && /^[\d.]+ s$/.test(text)) window.cut.push(text);
      write.call(this, text, x, y);
    };
  });
  for (const key of "fsasasasas") {
    await page.keyboard.press(key);
    await settled(page);
  }
  const cut = await page.evaluate(() => {
    CanvasRenderingContext2D.prototype.fillText = window.write;
    return window.cut;
  });
  assert.deepEqual(cut, []);
});

test("every key does what the help says", async () => {
  await page.keyboard.press("Escape");
  await page.keyboard.press("f");
  await settled(page);
  const rows = () => page.textContent(".count >> nth=1");
  const press = async (key) => {
    await page.keyboard.press(key);
    await settled(page);
  };
  await press("n");
  const first = await chosen(page);
  assert.notEqual(first, "");
  await press("n");
  const second = await chosen(page);
  assert.notEqual(second, first);
  await press("p");
  assert.equal(await chosen(page), first);
  await press("j");
  assert.notEqual(await chosen(page), first);
  await press("k");
  assert.equal(await chosen(page), first);
  await press("0");
  const whole = await rows();
  for (const key of ["w", "f"]) {
    await press(key);
    assert.notEqual(await rows(), whole, key);
  }
  for (const [there, back] of [["d", "a"], ["ArrowRight", "ArrowLeft"], ["+", "-"], ["w", "s"]]) {
    const before = await page.evaluate(() => location.hash);
    await press(there);
    assert.notEqual(await page.evaluate(() => location.hash), before, there);
    await press(back);
  }
  await press("t");
  assert.equal(await page.getAttribute("button[aria-pressed]", "aria-pressed"), "true");
  await press("t");
  const measured = () => page.textContent(".measured");
  await press("m");
  await press("n");
  await press("m");
  assert.match(await measured(), /operations began$/);
  await press("m");
  assert.equal(await measured(), "");
  await press("?");
  assert.ok(await page.locator("dialog[open]").count());
  await press("Escape");
  assert.equal(await page.locator("dialog[open]").count(), 0);
  await press("/");
  assert.ok(await page.evaluate(() => document.activeElement.matches("input[type=search]")));
  await page.keyboard.type("read");
  await press("Enter");
  const hit = await chosen(page);
  assert.match(hit, /read/);
  await press("Enter");
  assert.notEqual(await chosen(page), hit, "Enter goes on to the next hit");
  await page.keyboard.type(" nothing says this");
  await settled(page);
  assert.match(await page.textContent(".tools .count"), /^0 of/);
  await press("Escape");
  assert.match(await page.textContent(".tools .count"), /^0 of/, "the search is left, not lost");
  await press("Escape");
  assert.match(await page.textContent(".tools .count"), /operations$/);
  assert.equal(await chosen(page), "");
  assert.deepEqual(troubles, []);
});

test("the wheel with Ctrl zooms, dragging moves, a click chooses", async () => {
  const clients = page.locator(".pane").nth(2);
  await clients.scrollIntoViewIfNeeded();
  const box = await clients.boundingBox();
  const hash = () => page.evaluate(() => location.hash);
  await page.mouse.move(box.x + box.width / 2, box.y + 20);
  const start = await hash();
  await page.mouse.wheel(0, 0);
  await page.keyboard.down("Control");
  await page.mouse.wheel(0, -200);
  await page.keyboard.up("Control");
  await page.waitForFunction((old) => location.hash !== old, start);
  const zoomed = await hash();
  await page.mouse.down();
  await page.mouse.move(box.x + box.width / 2 + 120, box.y + 20, { steps: 4 });
  await page.mouse.up();
  await page.waitForFunction((old) => location.hash !== old, zoomed);
  assert.deepEqual(troubles, []);
});

test("logs and leaders follow the range and the filters", async () => {
  await page.keyboard.press("0");
  await settled(page);
  const lines = page.locator(".logs tbody tr");
  assert.ok((await lines.count()) > 10);
  await page.fill("input[type=search]", "become_leader");
  await settled(page);
  assert.match(await lines.first().textContent(), /n\d.*raft\.become_leader/);
  assert.deepEqual(troubles, []);
});

test("axe finds nothing, in light and in dark colours", async () => {
  // The policy of the page allows no other script, so axe comes in by the debugger.
  await page.evaluate(axeSource);
  for (const colorScheme of ["light", "dark"]) {
    await page.emulateMedia({ colorScheme });
    assert.deepEqual(await axeFindings(page), [], colorScheme);
  }
});

test("a phone shows it without scrolling sideways", async () => {
  await page.setViewportSize({ width: 360, height: 740 });
  assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= 360);
  const box = await page.getByText("Why this is a violation").first().boundingBox();
  const top = await page.evaluate(() => scrollY);
  assert.ok(box.y + top < 740, "it is on the first screen");
});

test("a link opens the operation and the range it names", async () => {
  const event = await page.locator("svg a[data-op]").first().getAttribute("data-op");
  const linked = await open(file, { hash: `#op=${event}` });
  assert.match(await chosen(linked.page), new RegExp(`event ${event}\\b`));
  await linked.page.evaluate(() => (location.hash = "#t=1,1.5"));
  await linked.page.waitForFunction(() => location.hash.includes("op=")); // the page has taken note
  await settled(linked.page);
  const first = await linked.page.textContent(".operations tbody tr td:nth-child(3)");
  assert.ok(parseFloat(first) >= 1 && parseFloat(first) < 1.5, first);
});

test("the first screen shows both votes of a node that voted twice", async () => {
  const { page, troubles } = await open(pageOfRun("raft_kv", "raft-double-vote"));
  const words = await page.textContent("svg.messages");
  const [, voter, one, other, term] = /(n\d) voted for (n\d) and for (n\d) in term (\d+)/.exec(await page.textContent("figure:has(svg.messages) figcaption"));
  for (const candidate of [one, other]) {
    assert.ok(words.includes(`${voter} to ${candidate}: vote reply, term ${term}, granted`), `${candidate} in ${words}`);
  }
  const box = await page.locator("svg.messages").first().boundingBox();
  assert.ok(box.y + 200 < 800, "most of it is on the first screen");
  assert.ok((await page.locator("svg.messages g.message").count()) >= 2);
  assert.deepEqual(troubles, []);
});

test("a causal violation is told in steps, and the drawing has a row for each", async () => {
  const { page, troubles } = await open(pageOfRun("causal_kv", "cb-no-buffer", "--faults", "partition,kill,pause,packet", "--duration", "10s", "--seed", "2"));
  assert.match(await page.textContent("header .lead"), /^A client saw (write )?\d+ but not the earlier write \d+, on n\d, at \d/);
  const steps = await page.locator(".story >> nth=0 >> .steps li").evaluateAll((all) => all.map((each) => each.dataset.ops));
  const rows = await page.locator("figure:has(.tie) >> nth=0 >> svg.wide a[data-op]").evaluateAll((all) => all.map((each) => each.dataset.op));
  assert.deepEqual(rows, steps);
  assert.ok(await page.locator("figure .tie.missed").count(), "what was missed has an arrow");
  for (const words of ["Why this is a violation", "Active faults", "Reproduce it"]) {
    const box = await page.getByText(words, { exact: true }).first().boundingBox();
    assert.ok(box.y + box.height < 800, `${words} is on the first screen`);
  }
  assert.deepEqual(troubles, []);
});

test("on paper nothing of the story is folded, with a script and without", async () => {
  // Each transaction has read what the next one wrote.
  const size = 14;
  const calls = Array.from({ length: size }, (_, i) => ({ process: i, f: "txn", next: (i + 1) % size }));
  const value = (call, read) => [["append", call.process, call.process], ["r", call.next, read]];
  const events = [
    ...calls.map((call) => ({ type: "invoke", process: call.process, f: call.f, value: value(call, null) })),
    ...calls.map((call) => ({ type: "ok", process: call.process, f: call.f, value: value(call, [call.next]) })),
  ];
  const { page, troubles } = await open(pageOfHistory("ring", events));
  const folded = page.locator(".steps details");
  const isSeen = () => folded.locator("li").first().evaluate((line) => line.checkVisibility({ contentVisibilityAuto: true }));
  assert.equal(await isSeen(), false);
  await page.emulateMedia({ media: "print" });
  assert.equal(await isSeen(), true, "by the style sheet alone");
  await page.emulateMedia({ media: "screen" });
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  assert.equal(await isSeen(), true, "by the script alone");
  await page.evaluate(() => dispatchEvent(new Event("afterprint")));
  assert.equal(await isSeen(), false, "as it was before");
  assert.deepEqual(troubles, []);
});

test("what the tested system said is only ever text", async () => {
  const hostile = "</script><img src=x onerror=alert(1)><script>alert(2)</script>'\"&\u2028\u202e";
  const events = [
    { type: "invoke", process: 0, f: "write", value: hostile, key: hostile, node: hostile },
    { type: "ok", process: 0, f: "write", value: hostile, key: hostile, node: hostile },
    { type: "invoke", process: 1, f: "read", key: hostile, node: hostile },
    { type: "ok", process: 1, f: "read", value: `${hostile}2`, key: hostile, node: hostile },
    { type: "invoke", process: 2, f: "write", value: 1, key: hostile, node: hostile },
    { type: "fail", process: 2, f: "write", value: 1, key: hostile, node: hostile, error: hostile },
  ];
  // A kind of operation that no model has is named in the verdict as well.
  const odd = { process: 3, f: hostile, value: 1, key: hostile, node: hostile };
  const undecided = [...events, { type: "invoke", ...odd }, { type: "ok", ...odd }];
  for (const [name, all] of [["hostile", events], ["undecided", undecided]]) {
    const { page, troubles } = await open(pageOfHistory(name, all, "--model", "register"));
    await page.keyboard.press("0");
    await page.keyboard.press("n");
    await settled(page);
    assert.match(await page.textContent(".operations tbody"), /<img src=x/);
    assert.equal(await page.locator("img").count(), 0);
    assert.deepEqual(troubles, []);
  }
});

test("the page of a suite has the same form, and leads to the pages of its runs", async () => {
  const { page, troubles } = await open(pageOfSuite(4));
  assert.match(await page.textContent("header"), /INVALID[^]*2 invalid, 2 valid/);
  await page.keyboard.press("n");
  assert.equal(await page.evaluate(() => document.activeElement.closest("section[data-entry]") !== null), true);
  await page.keyboard.press("/");
  await page.keyboard.type("nothing says this");
  assert.equal(await page.textContent("#list .count"), "0 of 1");
  await page.keyboard.press("Escape");
  await page.evaluate(axeSource);
  for (const colorScheme of ["light", "dark"]) {
    await page.emulateMedia({ colorScheme });
    assert.deepEqual(await axeFindings(page), [], colorScheme);
  }
  assert.deepEqual(troubles, []);
  await page.locator("section[data-entry] a").first().click();
  await page.waitForSelector("html[data-ready] .story");
  assert.match(await page.textContent("header"), /A stale read/);
});
