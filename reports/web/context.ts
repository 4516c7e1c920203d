// What the clients had to live with: a lane for the faults, packed so that none hides another, and a
// row for each node with what struck it. And the axis.
import { duration, time } from "./dom";
import { fitted, words } from "./paint";
import { gutter, Pane } from "./pane";
import type { Facts, Fault, Leader } from "./payload";
import type { View } from "./view";

const axisHeight = 18;
const laneHeight = 16;
const nodeHeight = 14;
const mostLanes = 8;
const mostNodes = 16;

export class ContextPane extends Pane {
  private readonly lanes: Fault[][] = [];
  private readonly nodes: string[];
  private readonly struck = new Map<string, Fault[]>();
  private readonly reigns: (Leader & { to: number })[] = [];

  constructor(view: View) {
    super(view, "Faults and nodes over time. The fault table below shows the same data.");
    const { facts } = view.history;
    for (const fault of facts.faults ?? []) {
      let lane = this.lanes.findIndex((each) => (each[each.length - 1]!.to ?? Infinity) <= fault.from);
      if (lane < 0) lane = this.lanes.length < mostLanes ? this.lanes.push([]) - 1 : mostLanes - 1;
      this.lanes[lane]!.push(fault);
    }
    this.nodes = (facts.all_nodes ?? facts.nodes).slice(0, mostNodes);
    for (const node of this.nodes) {
      const strikes = (fault: Fault) => fault.targets.some((target) => target.split(" -> ").includes(node));
      this.struck.set(node, (facts.faults ?? []).filter(strikes));
    }
    if (!facts.faults?.length && !facts.broken?.length && !facts.leaders?.length) this.nodes = [];
    for (const [place, leader] of (facts.leaders ?? []).entries()) {
      this.reigns.push({ ...leader, to: this.endOfReign(facts, place) });
    }
    this.makeZoomable();
  }

  // A leader leads until another one does in a later term, or until its node is down.
  private endOfReign(facts: Facts, place: number): number {
    const { at, node, term } = facts.leaders![place]!;
    const next = facts.leaders!.slice(place + 1).find((each) => each.node === node || each.term > term);
    const isDeadly = (fault: Fault) => (fault.family === "kill" || fault.family === "power") && fault.bit;
    const end = (facts.faults ?? []).find((fault) => isDeadly(fault) && fault.from >= at && fault.targets.includes(node));
    return Math.min(next?.at ?? Infinity, end?.from ?? Infinity, this.view.whole[1]);
  }

  private isTimed(): boolean {
    return this.view.axis === "time";
  }
  protected wantedHeight(): number {
    if (!this.isTimed()) return axisHeight;
    return axisHeight + this.lanes.length * laneHeight + this.nodes.length * nodeHeight + 4;
  }

  protected draw(): void {
    const ticks = this.grid(axisHeight, this.height);
    const digits = Math.max(0, -Math.floor(Math.log10((ticks[1] ?? 1) - (ticks[0] ?? 0) || 1)));
    for (const tick of ticks) {
      const text = this.isTimed() ? `${tick.toFixed(digits)} s` : tick % 1 ? "" : `event ${tick}`;
      const left = this.x(tick) + 3;
      if (left + this.context.measureText(text).width > this.width) continue;
      words(this.context, text, left, axisHeight / 2, this.palette.soft);
    }
    if (!this.isTimed()) return;
    this.clipToPlot();
    this.lanes.forEach((lane, at) => {
      for (const fault of lane) this.drawFault(fault, axisHeight + at * laneHeight, laneHeight - 2, true);
    });
    const top = axisHeight + this.lanes.length * laneHeight;
    this.nodes.forEach((node, at) => {
      const y = top + at * nodeHeight;
      this.context.fillStyle = this.palette.line;
      this.context.fillRect(gutter(), y + nodeHeight / 2, this.width, 1);
      for (const fault of this.struck.get(node)!) this.drawFault(fault, y + 2, nodeHeight - 4, false);
    });
    for (const reign of this.reigns) this.drawReign(reign, top);
    for (const broken of this.view.history.facts.broken ?? []) {
      const at = this.nodes.indexOf(broken.node);
      if (at >= 0) this.drawBroken(this.x(broken.at), top + at * nodeHeight + nodeHeight / 2);
    }
    this.context.restore();
    if (this.lanes.length) words(this.context, "faults", gutter() - 8, axisHeight + 7, this.palette.soft, true);
    this.nodes.forEach((node, at) => {
      const text = fitted(this.context, node, gutter() - 12);
      words(this.context, text, gutter() - 8, top + at * nodeHeight + 6, this.palette.soft, true);
    });
  }

  private drawReign(reign: Leader & { to: number }, top: number): void {
    const row = this.nodes.indexOf(reign.node);
    const from = this.x(reign.at);
    const to = this.x(reign.to);
    if (row < 0 || to < gutter() || from > this.width) return;
    const y = top + row * nodeHeight;
    this.context.fillStyle = this.palette.ink;
    this.context.fillRect(from, y + nodeHeight / 2 - 1, Math.max(2, to - from), 3);
    const left = Math.max(from, gutter()) + 6;
    // A leader's command that prints no term gets the milliseconds since 1970 as one.
    const hasTerm = reign.term > 0 && reign.term < 1e12;
    const name = `leader${hasTerm ? `, term ${reign.term}` : ""}`;
    const width = this.context.measureText(name).width;
    if (left + width + 6 > Math.min(to, this.width)) return;
    this.context.fillStyle = this.palette.card;
    this.context.fillRect(left - 3, y, width + 6, nodeHeight);
    words(this.context, name, left, y + nodeHeight / 2 + 0.5, this.palette.ink);
  }

  // A diamond where a node broke a rule.
  private drawBroken(x: number, y: number): void {
    this.context.fillStyle = this.palette.core;
    this.context.beginPath();
    this.context.moveTo(x - 6, y);
    this.context.lineTo(x, y - 6);
    this.context.lineTo(x + 6, y);
    this.context.lineTo(x, y + 6);
    this.context.fill();
  }

  private drawFault(fault: Fault, y: number, height: number, isNamed: boolean): void {
    const from = this.x(fault.from);
    const to = this.x(fault.to ?? this.view.whole[1]);
    if (to < gutter() || from > this.width) return;
    const colour = this.palette.family(fault.family);
    this.context.globalAlpha = fault.bit ? 0.32 : 0.12;
    this.context.fillStyle = colour;
    this.context.fillRect(from, y, Math.max(2, to - from), height);
    this.context.globalAlpha = 1;
    this.context.fillRect(from, y, 2, height);
    if (!isNamed) return;
    const left = Math.max(from, gutter()) + 5;
    const name = fitted(this.context, `#${fault.id} ${fault.kind}`, Math.min(to, this.width) - left - 2);
    if (name.length > 3) words(this.context, name, left, y + height / 2 + 0.5, this.palette.ink);
  }

  protected override tipAt(x: number, y: number): string {
    if (!this.isTimed() || y < axisHeight || x < gutter()) return "";
    const lane = Math.floor((y - axisHeight) / laneHeight);
    const node = Math.floor((y - axisHeight - this.lanes.length * laneHeight) / nodeHeight);
    const faults = this.lanes[lane] ?? this.struck.get(this.nodes[node] ?? "") ?? [];
    const at = this.x.invert(x);
    const room = this.x.invert(4) - this.x.invert(0);
    const broken = (this.view.history.facts.broken ?? []).filter(
      (each) => each.node === this.nodes[node] && Math.abs(this.x(each.at) - x) < 7,
    );
    if (broken.length) return broken.slice(0, 5).map((each) => `${time(each.at)} ${each.property}: ${each.what}`).join("\n");
    const here = faults.filter((each) => each.from - room <= at && at <= (each.to ?? Infinity) + room);
    return here.slice(0, 5).map(faultWords).join("\n\n");
  }
}

function faultWords(fault: Fault): string {
  const until = fault.to === null ? "the end" : `${time(fault.to)} (${duration(fault.to - fault.from)})`;
  const effect = fault.bit ? "" : "\nno effect";
  return `#${fault.id} ${fault.kind}\n${fault.detail}\n${time(fault.from)} to ${until}${effect}`;
}
