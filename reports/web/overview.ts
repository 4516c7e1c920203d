// The whole run in a strip: how much was answered, what was in force, where the proof is. A window on
// it shows the range of the view; drag to move it or to choose another.
import { gutter, narrow, Pane } from "./pane";
import type { View } from "./view";
import { scaleLinear } from "d3-scale";

const stripHeight = 46;

export class OverviewPane extends Pane {
  private bins: Uint32Array[] = [];
  private stale = true;

  constructor(view: View) {
    super(view, "The whole run. The window marks the range shown in the timeline below.");
    view.listen((parts) => (this.stale ||= parts.has("filter") || parts.has("axis")));
    this.canvas.style.cursor = "col-resize";
    this.canvas.style.touchAction = "pan-y";
    this.canvas.addEventListener("pointerdown", (down) => this.drag(down));
  }

  protected wantedHeight(): number {
    return narrow() ? 36 : stripHeight;
  }

  private scale() {
    return scaleLinear().domain(this.view.whole).range([gutter(), this.width - 8]);
  }

  private count(columns: number): void {
    if (!this.stale && this.bins[0]?.length === columns) return;
    this.stale = false;
    this.bins = [0, 1, 2].map(() => new Uint32Array(columns));
    const { history, whole, axis } = this.view;
    const begin = history.begin(axis);
    const share = (columns - 1e-6) / (whole[1] - whole[0]);
    for (let i = 0; i < history.count; ++i) {
      if (this.view.isShown(i)) ++this.bins[history.outcome[i]!]![Math.floor((begin[i]! - whole[0]) * share)]!;
    }
  }

  protected draw(): void {
    const x = this.scale();
    const left = gutter();
    const columns = Math.max(1, Math.floor((this.width - 8 - left) / 3));
    this.count(columns);
    const { context, palette, view } = this;
    if (view.axis === "time") {
      for (const fault of view.history.facts.faults ?? []) {
        context.globalAlpha = fault.bit ? 0.22 : 0.07;
        context.fillStyle = palette.family(fault.family);
        const from = x(fault.from);
        context.fillRect(from, 0, Math.max(1, x(fault.to ?? view.whole[1]) - from), this.height);
      }
      context.globalAlpha = 1;
    }
    const most = Math.max(1, ...this.bins[0]!.map((count, at) => count + this.bins[1]![at]! + this.bins[2]![at]!));
    for (let column = 0; column < columns; ++column) {
      let y = this.height;
      for (const outcome of [0, 1, 2]) {
        const count = this.bins[outcome]![column]!;
        if (count === 0) continue;
        const height = Math.max(1, (count / most) * (this.height - 8));
        context.fillStyle = palette.outcomes[outcome]!;
        context.fillRect(left + column * 3, y - height, 2, height);
        y -= height;
      }
    }
    this.marks(x);
    const [from, to] = [x(view.range[0]), x(view.range[1])];
    context.fillStyle = palette.ink;
    context.globalAlpha = 0.14;
    context.fillRect(left, 0, from - left, this.height);
    context.fillRect(to, 0, this.width - to, this.height);
    context.globalAlpha = 1;
    context.strokeStyle = palette.focus;
    context.lineWidth = 2;
    context.strokeRect(from, 1, Math.max(2, to - from), this.height - 2);
  }

  private marks(x: (value: number) => number): void {
    const begin = this.view.history.begin(this.view.axis);
    this.context.fillStyle = this.palette.core;
    for (const i of this.view.history.proof) {
      const at = x(begin[i]!);
      this.context.beginPath();
      this.context.moveTo(at - 4, 0);
      this.context.lineTo(at + 4, 0);
      this.context.lineTo(at, 7);
      this.context.fill();
    }
  }

  // Inside the window it is moved, outside a new one is drawn.
  private drag(down: PointerEvent): void {
    const x = this.scale();
    const start = x.invert(down.offsetX);
    const [from, to] = this.view.range;
    const isWhole = to - from > (this.view.whole[1] - this.view.whole[0]) * 0.98;
    const moves = !isWhole && start >= from && start <= to;
    this.canvas.setPointerCapture(down.pointerId);
    const move = (event: PointerEvent): void => {
      const at = x.invert(event.offsetX);
      if (moves) this.view.setRange(from + at - start, to + at - start);
      else if (Math.abs(event.offsetX - down.offsetX) > 3) {
        this.view.setRange(Math.min(at, start), Math.max(at, start));
      }
    };
    const up = (event: PointerEvent): void => {
      this.canvas.removeEventListener("pointermove", move);
      if (event.type === "pointerup" && Math.abs(event.offsetX - down.offsetX) <= 3 && !moves) {
        const half = (to - from) / 2;
        this.view.setRange(start - half, start + half);
      }
    };
    this.canvas.addEventListener("pointermove", move);
    this.canvas.addEventListener("pointerup", up, { once: true });
    this.canvas.addEventListener("pointercancel", up, { once: true });
  }
}
