// How long operations took, as a cloud on a logarithmic scale with its median and 99th percentile, and
// how many ended how: both over the range of the view.
import { words } from "./paint";
import { gutter, narrow, Pane } from "./pane";
import type { View } from "./view";

const levels = 48; // of the cloud, from 10 µs to 100 s
const lowest = -5;
const decades = 7;
const marks = [["0.1 ms", 1e-4], ["1 ms", 1e-3], ["10 ms", 0.01], ["0.1 s", 0.1], ["1 s", 1], ["10 s", 10]] as const; // prettier-ignore

export class LatencyPane extends Pane {
  constructor(view: View) {
    super(view, "Latency of the operations over time");
    this.makeZoomable();
  }

  protected wantedHeight(): number {
    return this.view.history.facts.has_times ? 120 : 0;
  }
  private level(seconds: number): number {
    const share = (Math.log10(Math.max(seconds, 1e-5)) - lowest) / decades;
    return Math.min(levels - 1, Math.floor(share * levels));
  }
  private y(level: number): number {
    return this.height - 4 - ((level + 0.5) / levels) * (this.height - 8);
  }

  protected draw(): void {
    if (this.height === 0) return;
    this.grid(0, this.height);
    const size = narrow() ? 4 : 3;
    const columns = Math.ceil((this.width - gutter()) / size);
    const cloud = new Uint32Array(columns * levels * 3);
    const { history, axis } = this.view;
    const begin = history.begin(axis);
    const [first, last] = this.view.inRange();
    const columnOf = this.columns(size);
    for (let i = first; i < last; ++i) {
      if (!this.view.isShown(i)) continue;
      const column = columnOf(begin[i]!);
      ++cloud[(column * levels + this.level(history.to[i]! - history.from[i]!)) * 3 + history.outcome[i]!]!;
    }
    this.drawCloud(cloud, columns, size);
    words(this.context, "latency; lines: median, 99th percentile", this.width - 12, 10, this.palette.soft, true);
    this.drawQuantile(cloud, columns, size, 0.5, this.palette.ink);
    this.drawQuantile(cloud, columns, size, 0.99, this.palette.soft);
    for (const [name, seconds] of marks) {
      words(this.context, name, gutter() - 8, this.y(this.level(seconds * 1.01)), this.palette.soft, true);
    }
  }

  private drawCloud(cloud: Uint32Array, columns: number, size: number): void {
    const height = Math.max(2, (this.height - 8) / levels);
    for (let at = 0; at < columns * levels; ++at) {
      for (const outcome of [0, 1, 2]) {
        const count = cloud[at * 3 + outcome]!;
        if (count === 0) continue;
        this.context.globalAlpha = Math.min(1, 0.5 + Math.log2(count) / 8);
        this.context.fillStyle = this.palette.outcomes[outcome]!;
        const x = gutter() + Math.floor(at / levels) * size;
        this.context.fillRect(x, this.y(at % levels) - height / 2, size, height);
      }
    }
    this.context.globalAlpha = 1;
  }

  // Over eight columns at a time, where there is enough to speak of a quantile.
  private drawQuantile(cloud: Uint32Array, columns: number, size: number, share: number, colour: string): void {
    const group = 8;
    this.context.strokeStyle = colour;
    this.context.lineWidth = share === 0.5 ? 1.6 : 1;
    this.context.setLineDash(share === 0.5 ? [] : [4, 3]);
    this.context.beginPath();
    let isDrawing = false;
    for (let from = 0; from < columns; from += group) {
      const counts = new Float64Array(levels);
      let all = 0;
      for (let column = from; column < Math.min(columns, from + group); ++column) {
        for (let level = 0; level < levels; ++level) {
          const count = cloud[(column * levels + level) * 3]!;
          counts[level]! += count;
          all += count;
        }
      }
      if (all < 10) {
        isDrawing = false;
        continue;
      }
      let level = 0;
      for (let below = counts[0]!; below < all * share && level < levels - 1; below += counts[level]!) ++level;
      const x = gutter() + (from + group / 2) * size;
      if (isDrawing) this.context.lineTo(x, this.y(level));
      else this.context.moveTo(x, this.y(level));
      isDrawing = true;
    }
    this.context.stroke();
    this.context.setLineDash([]);
  }
}

export class RatePane extends Pane {
  constructor(view: View) {
    super(view, "Operations per second by outcome over time");
    this.makeZoomable();
  }

  protected wantedHeight(): number {
    return 76;
  }

  protected draw(): void {
    this.grid(0, this.height);
    const size = 6;
    const [left, right] = this.x.range();
    const columns = Math.ceil((right - left) / size);
    const counts = [0, 1, 2].map(() => new Uint32Array(columns + 1));
    const { history, axis, range } = this.view;
    const begin = history.begin(axis);
    const [first, last] = this.view.inRange();
    const columnOf = this.columns(size);
    for (let i = first; i < last; ++i) {
      if (this.view.isShown(i)) ++counts[history.outcome[i]!]![columnOf(begin[i]!)]!;
    }
    let most = 1;
    for (let at = 0; at < columns; ++at) most = Math.max(most, counts[0]![at]! + counts[1]![at]! + counts[2]![at]!);
    for (let at = 0; at < columns; ++at) {
      let y = this.height;
      for (const outcome of [0, 1, 2]) {
        const height = (counts[outcome]![at]! / most) * (this.height - 12);
        this.context.fillStyle = this.palette.outcomes[outcome]!;
        this.context.fillRect(left + at * size, y - height, size - 1, height);
        y -= height;
      }
    }
    const span = ((range[1] - range[0]) * size) / (right - left);
    const label = axis === "time" ? `${shortNumber(most / span)}/s` : `${most}`;
    words(this.context, label, gutter() - 8, 12, this.palette.soft, true);
    words(this.context, "operations by outcome", this.width - 12, 6, this.palette.soft, true);
    words(this.context, "0", gutter() - 8, this.height - 6, this.palette.soft, true);
  }
}

function shortNumber(value: number): string {
  return value >= 10_000 ? `${Math.round(value / 1000)}k` : value >= 10 ? String(Math.round(value)) : value.toFixed(1);
}
