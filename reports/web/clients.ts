// A row for each client, a bar for each operation. What is narrower than a pixel is drawn together
// and keeps its worst outcome, so the cost of a frame grows with the screen and not with the run.
import { element, time } from "./dom";
import { bar, fitted, words } from "./paint";
import { gutter, Pane } from "./pane";
import { DrawnRows, Rows } from "./rows";
import type { View } from "./view";

const tallest = 440;

export class ClientsPane extends Pane {
  private readonly rows: Rows;
  private drawn: DrawnRows;
  private chosenAt = -1; // its place among the drawn ones
  private readonly space = element("div");

  constructor(view: View) {
    super(view, "Operations of each client over time. The table below shows the same data.");
    this.rows = new Rows(view.history);
    this.drawn = this.choose();
    view.listen((parts) => {
      if (parts.has("filter") || parts.has("axis")) this.drawn = this.choose();
    });
    this.makeZoomable();
    this.canvas.addEventListener("click", (click) => {
      const i = this.operationAt(click.offsetX, click.offsetY);
      if (i >= 0) view.choose(i);
    });
    if (this.rowHeight() * this.rows.count > tallest) {
      this.root.classList.add("tall");
      this.root.append(this.space);
      this.root.tabIndex = 0;
      this.root.addEventListener("scroll", () => this.redraw());
    }
  }

  private choose(): DrawnRows {
    return new DrawnRows(this.rows, this.view.history, this.view.axis, this.view.matches);
  }
  private rowHeight(): number {
    const { count } = this.rows;
    return count <= 12 ? 22 : count <= 24 ? 17 : 12;
  }
  protected wantedHeight(): number {
    const all = this.rowHeight() * this.rows.count + 4;
    this.space.style.height = `${Math.max(0, all - tallest)}px`;
    return Math.min(tallest, Math.max(30, all));
  }

  protected draw(): void {
    const height = this.rowHeight();
    const scrolled = this.root.scrollTop;
    this.grid(0, this.height);
    this.chosenAt = this.placeOfChosen();
    const first = Math.max(0, Math.floor(scrolled / height));
    const last = Math.min(this.rows.count, Math.ceil((scrolled + this.height) / height));
    this.clipToPlot();
    for (let row = first; row < last; ++row) this.drawRow(row, row * height - scrolled + 2, height - 4);
    this.context.restore();
    for (let row = first; row < last; ++row) {
      const y = row * height - scrolled + height / 2;
      if (height >= 12) words(this.context, this.nameOf(row), gutter() - 8, y, this.palette.soft, true);
    }
  }

  private placeOfChosen(): number {
    const { chosen, history, axis } = this.view;
    if (chosen < 0) return -1;
    const row = this.rows.rowOf[history.process[chosen]!]!;
    const begin = history.begin(axis)[chosen]!;
    for (let k = this.drawn.at(row, begin); this.drawn.begins[k] === begin; ++k) {
      if (this.drawn.operations[k] === chosen) return k;
    }
    return -1;
  }

  // The process that is at work there, as the story calls it: first of all that of what is chosen or
  // proves something.
  private nameOf(row: number): string {
    const { history, chosen } = this.view;
    const [first, last] = this.view.inRange();
    const told = [chosen, ...history.proof].find(
      (i) => i >= first && i < last && this.rows.rowOf[history.process[i]!] === row,
    );
    if (told !== undefined) return this.shortName(told);
    const { starts, operations } = this.rows;
    const middle = (this.view.range[0] + this.view.range[1]) / 2;
    const begin = this.view.history.begin(this.view.axis);
    let from = starts[row]!;
    let to = starts[row + 1]!;
    while (from + 1 < to) {
      const k = (from + to) >>> 1;
      if (begin[operations[k]!]! <= middle) from = k;
      else to = k;
    }
    return this.shortName(operations[from]!);
  }
  private shortName(i: number): string {
    return fitted(this.context, `p${this.view.history.processOf(i)}`, gutter() - 12);
  }

  private drawRow(row: number, y: number, height: number): void {
    const { history, axis, range } = this.view;
    const end = this.drawn.starts[row + 1]!;
    const start = this.drawn.starts[row]!;
    const pixel = (range[1] - range[0]) / Math.max(1, this.width - gutter());
    // The one before the window may reach into it.
    for (let k = Math.max(start, this.drawn.at(row, range[0]) - 1); k < end; ) {
      const i = this.drawn.operations[k]!;
      const from = this.drawn.begins[k]!;
      if (from > range[1]) break;
      const x = this.x(from);
      const next = Math.max(k + 1, this.drawn.at(row, from + pixel));
      const to = history.end(this.drawn.operations[next - 1]!, axis);
      const width = Math.max(1, this.x(to) - x - (this.x(to) - x > 6 ? 1 : 0));
      const outcome = next === k + 1 ? history.outcome[i]! : this.drawn.worst(k, next);
      bar(this.context, this.palette, outcome, x, y, width, height);
      if (next === k + 1) this.label(i, x, y, width, height);
      this.mark(k, next, x, y, width, height);
      k = next;
    }
  }

  private label(i: number, x: number, y: number, width: number, height: number): void {
    if (width < 34 || height < 11) return;
    const inside = fitted(this.context, this.view.history.words(i), width - 8);
    if (inside === "") return;
    const room = this.context.measureText(inside).width + 6;
    this.context.fillStyle = this.palette.card;
    this.context.fillRect(x + 2, y + 2, room, height - 4);
    words(this.context, inside, x + 5, y + height / 2 + 0.5, this.palette.ink);
  }

  // What proves an anomaly stands in a frame with a tip above it; the chosen one in another.
  private mark(from: number, to: number, x: number, y: number, width: number, height: number): void {
    const isChosen = from <= this.chosenAt && this.chosenAt < to;
    for (const [colour, isHere] of [
      [this.palette.core, this.drawn.hasProof(from, to)],
      [this.palette.focus, isChosen],
    ] as const) {
      if (!isHere) continue;
      this.context.strokeStyle = this.context.fillStyle = colour;
      this.context.lineWidth = 2;
      this.context.strokeRect(x - 1.5, y - 0.5, width + 3, height + 1);
      this.context.beginPath();
      this.context.moveTo(x - 5, y - 3);
      this.context.lineTo(x + 5, y - 3);
      this.context.lineTo(x, y + 4);
      this.context.fill();
    }
  }

  private operationAt(x: number, y: number): number {
    const row = Math.floor((y + this.root.scrollTop) / this.rowHeight());
    if (x < gutter() || row < 0 || row >= this.rows.count) return -1;
    const at = this.x.invert(x);
    const k = this.drawn.at(row, at);
    let best = -1;
    let nearest = 6; // pixels
    for (const near of [k - 1, k]) {
      if (near < this.drawn.starts[row]! || near >= this.drawn.starts[row + 1]!) continue;
      const i = this.drawn.operations[near]!;
      const from = this.x(this.drawn.begins[near]!);
      const to = this.x(this.view.history.end(i, this.view.axis));
      const distance = x < from ? from - x : Math.max(0, x - to);
      if (distance < nearest) [best, nearest] = [i, distance];
    }
    return best;
  }

  protected override tipAt(x: number, y: number): string {
    const i = this.operationAt(x, y);
    return i < 0 ? "" : describe(this.view, i);
  }
}

export function describe(view: View, i: number): string {
  const { history } = view;
  const { facts } = history;
  const key = history.keyOf(i);
  const node = history.nodeOf(i);
  const error = history.errorOf(i);
  const isTimed = facts.has_times;
  const when = isTimed ? `${time(history.from[i]!)}${history.outcome[i] === 2 ? "" : ` to ${time(history.to[i]!)}`}, ` : "";
  return (
    `${history.words(i)}${key ? `  key ${key}` : ""}\n` +
    `process ${history.processOf(i)}${node ? ` on ${node}` : ""}, ${when}${history.placeOf(i)}` +
    (error ? `\n${error}` : "")
  );
}
