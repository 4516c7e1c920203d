// How far the wall clock of each node was from the true time, as measured while faults of clocks were in
// force. Lines of one colour differ by their dashes and by the name at their end.
import { duration } from "./dom";
import { words } from "./paint";
import { gutter, Pane } from "./pane";
import type { View } from "./view";

const longestPause = 0.5; // s
const dashes = [[], [6, 3], [2, 2], [8, 3, 2, 3], [12, 4], [1, 3]];

interface Reading {
  at: number;
  offset: number;
}

export class ClocksPane extends Pane {
  private readonly nodes = new Map<string, Reading[]>();

  constructor(view: View) {
    super(view, "How far the clocks of the nodes were from the true time");
    for (const { at, offsets } of view.history.facts.clocks ?? []) {
      for (const [node, offset] of Object.entries(offsets)) {
        if (!this.nodes.has(node)) this.nodes.set(node, []);
        this.nodes.get(node)!.push({ at, offset });
      }
    }
    this.makeZoomable();
  }

  protected wantedHeight(): number {
    return this.view.axis === "time" ? 84 : 0;
  }

  // The range of the offsets in sight, including zero.
  private extent(): [number, number] {
    const [from, to] = this.view.range;
    let [low, high] = [0, 0];
    for (const readings of this.nodes.values()) {
      for (const { at, offset } of readings) {
        if (at < from || at > to) continue;
        low = Math.min(low, offset);
        high = Math.max(high, offset);
      }
    }
    return low === high ? [-0.001, 0.001] : [low, high];
  }

  // From the true time, of those in sight; null where it was right.
  private furthest(readings: Reading[]): Reading | null {
    const [from, to] = this.view.range;
    let found: Reading | null = null;
    for (const reading of readings) {
      if (reading.at < from || reading.at > to) continue;
      if (Math.abs(reading.offset) > Math.abs(found?.offset ?? 0)) found = reading;
    }
    return found;
  }

  protected draw(): void {
    if (this.height === 0) return;
    this.grid(0, this.height);
    const [low, high] = this.extent();
    const y = (offset: number): number => this.height - 8 - ((offset - low) / (high - low)) * (this.height - 24);
    this.context.fillStyle = this.palette.soft;
    this.context.fillRect(gutter(), y(0), this.width, 1);
    this.clipToPlot();
    this.context.strokeStyle = this.palette.family("clock");
    this.context.lineWidth = 1.6;
    let number = 0;
    const taken: [number, number][] = []; // places that have a name
    for (const [node, readings] of this.nodes) {
      this.context.setLineDash(dashes[number++ % dashes.length]!);
      this.context.beginPath();
      let before: Reading | null = null;
      for (const reading of readings) {
        // Clocks are read often while something is wrong with them, so in a pause nothing changed.
        if (before && reading.at - before.at > longestPause) this.context.lineTo(this.x(reading.at), y(before.offset));
        this.context.lineTo(this.x(reading.at), y(reading.offset));
        before = reading;
      }
      this.context.stroke();
      const furthest = this.furthest(readings);
      if (!furthest) continue;
      const place: [number, number] = [Math.min(this.x(furthest.at) + 5, this.width - 26), y(furthest.offset)];
      if (taken.some(([x, height]) => Math.abs(height - place[1]) < 11 && Math.abs(x - place[0]) < 24)) continue;
      taken.push(place);
      words(this.context, node, ...place, this.palette.ink);
    }
    this.context.setLineDash([]);
    this.context.restore();
    for (const level of [low, high]) {
      if (level !== 0) words(this.context, signed(level), gutter() - 8, y(level), this.palette.soft, true);
    }
    words(this.context, "0", gutter() - 8, y(0), this.palette.soft, true);
    words(this.context, "node clock offsets", this.width - 12, 8, this.palette.soft, true);
  }

  protected override tipAt(x: number): string {
    const at = this.x.invert(x);
    const lines: string[] = [];
    for (const [node, readings] of this.nodes) {
      const last = readings.filter((each) => each.at <= at).pop();
      if (last) lines.push(`${node} ${signed(last.offset)}`);
    }
    return lines.join("\n");
  }
}

function signed(seconds: number): string {
  return `${seconds < 0 ? "-" : "+"}${duration(Math.abs(seconds))}`;
}
