// What is looked at: a range of time or order, a filter, one chosen operation. Every pane draws from
// it and changes it here, so one selection drives them all.
import { duration, time } from "./dom";
import type { Axis, History } from "./history";
import { lowerBound } from "./history";
import { toggleTheme } from "./theme";

export interface Filter {
  text: string;
  key: number; // place in the list + 1; 0: any
  node: number;
  kind: number;
  outcome: number;
  process: number;
  proofOnly: boolean;
}

export const everything: Filter = {
  text: "",
  key: 0,
  node: 0,
  kind: 0,
  outcome: 0,
  process: 0,
  proofOnly: false,
};

type Part = "range" | "filter" | "chosen" | "axis" | "theme" | "measure";
type Listener = (parts: Set<Part>) => void;

const calmAfter = 100; // ms

export class View {
  axis: Axis;
  whole: [number, number];
  range: [number, number];
  filter: Filter = everything;
  chosen = -1; // place of an operation
  matches: Uint8Array | null = null; // 1 for each that the filter lets through; null: all
  matching: number;
  private places: Uint32Array | null = null; // of those that match, in order; null: all
  measured: [number, number] | null = null; // two points, in units of the axis
  private readonly listeners: Listener[] = [];
  private readonly calmListeners: Listener[] = [];
  private changed = new Set<Part>();
  private changedSinceCalm = new Set<Part>();
  private calmTimer = 0;

  constructor(readonly history: History) {
    this.axis = history.facts.has_times ? "time" : "order";
    this.whole = history.whole(this.axis);
    this.range = this.whole;
    this.matching = history.count;
  }

  // Called once a frame at most, with what has changed since.
  listen(listener: Listener): void {
    this.listeners.push(listener);
  }
  // Called when nothing has changed for a moment: for what takes longer than a frame.
  listenCalm(listener: Listener): void {
    this.calmListeners.push(listener);
  }

  setRange(from: number, to: number): void {
    const [first, last] = this.whole;
    const span = Math.min(last - first, Math.max(to - from, (last - first) * 1e-8));
    const start = Math.min(Math.max(from, first), last - span);
    this.range = [start, start + span];
    this.note("range");
  }

  shift(share: number): void {
    const step = (this.range[1] - this.range[0]) * share;
    this.setRange(this.range[0] + step, this.range[1] + step);
  }
  // Around the chosen operation while it is in sight, else around the middle.
  zoom(factor: number): void {
    const [from, to] = this.range;
    const at = this.chosen < 0 ? from - 1 : this.history.begin(this.axis)[this.chosen]!;
    const fixed = at >= from && at <= to ? at : (from + to) / 2;
    this.setRange(fixed - (fixed - from) * factor, fixed + (to - fixed) * factor);
  }

  choose(i: number): void {
    this.chosen = i;
    if (i >= 0) {
      const at = this.history.begin(this.axis)[i]!;
      const end = this.history.end(i, this.axis);
      const [from, to] = this.range;
      const half = (to - from) / 2;
      if (end < from || at > to) this.setRange(at - half, at + half);
    }
    this.note("chosen");
  }

  // Keeps what was in view a moment ago, when the run was shorter.
  continue(before: View): void {
    this.setAxis(before.axis);
    const wasWhole = before.range[0] <= before.whole[0] && before.range[1] >= before.whole[1];
    if (!wasWhole) this.setRange(...before.range);
    const known = (list: string[], older: string[], place: number) => (place ? list.indexOf(older[place - 1]!) + 1 : 0);
    const { facts } = this.history;
    const then = before.history.facts;
    this.setFilter({
      ...before.filter,
      key: known(facts.keys, then.keys, before.filter.key),
      node: known(facts.nodes, then.nodes, before.filter.node),
      kind: known(facts.kinds, then.kinds, before.filter.kind),
      process: known(facts.processes, then.processes, before.filter.process),
    });
    if (before.chosen >= 0) this.chosen = this.history.find(before.history.asked[before.chosen]!);
  }

  // The range around these operations, with some room on both sides.
  fit(places: Iterable<number>): void {
    const begin = this.history.begin(this.axis);
    let from = Infinity;
    let to = -Infinity;
    for (const i of places) {
      from = Math.min(from, begin[i]!);
      to = Math.max(to, this.history.end(i, this.axis));
    }
    if (from > to) return;
    const room = Math.max((to - from) * 0.25, (this.whole[1] - this.whole[0]) * 1e-5);
    this.setRange(from - room, to + room);
  }

  setAxis(axis: Axis): void {
    if (axis === this.axis) return;
    // The same operations stay in sight.
    const [first, last] = this.inRange();
    this.measured = null;
    this.axis = axis;
    this.whole = this.history.whole(axis);
    const begin = this.history.begin(axis);
    if (last > first) this.setRange(begin[first]!, Math.max(begin[last - 1]!, begin[first]!));
    else this.setRange(...this.whole);
    this.note("axis");
  }

  measure(from: number, to: number): void {
    this.measured = from <= to ? [from, to] : [to, from];
    this.note("measure");
  }
  // By keys: from the chosen operation, then to another, then nothing.
  measureChosen(): void {
    if (this.measured && this.measured[0] !== this.measured[1]) this.measured = null;
    else if (this.chosen >= 0) {
      const at = this.history.begin(this.axis)[this.chosen]!;
      this.measure(this.measured?.[0] ?? at, at);
    }
    this.note("measure");
  }
  forgetMeasure(): void {
    this.measured = null;
    this.note("measure");
  }
  measuredWords(): string {
    if (!this.measured) return "";
    const [from, to] = this.measured;
    if (from === to) return "Measuring from here: select another operation and press m.";
    const begin = this.history.begin(this.axis);
    const count = lowerBound(begin, to) - lowerBound(begin, from);
    const length = this.axis === "time" ? duration(to - from) : `${Math.round(to - from)} events`;
    const ends = this.axis === "time" ? `, ${time(from)} to ${time(to)}` : "";
    return `${length}${ends}: ${count.toLocaleString("en")} operations began`;
  }

  changeTheme(): void {
    toggleTheme();
    this.note("theme");
  }

  setFilter(change: Partial<Filter>): void {
    this.filter = { ...this.filter, ...change };
    this.match();
    this.note("filter");
  }

  // Places [first, last) of the operations that began in the range.
  inRange(): [number, number] {
    const begin = this.history.begin(this.axis);
    return [lowerBound(begin, this.range[0]), lowerBound(begin, this.range[1])];
  }

  // Those of them that the filter lets through: how many, and the places of a part of them.
  listed(): { count: number; part: (from: number, to: number) => number[]; rankOf: (i: number) => number } {
    const [first, last] = this.inRange();
    const places = this.places;
    const start = places ? lowerBound(places, first) : first;
    const count = (places ? lowerBound(places, last) : last) - start;
    const part = (from: number, to: number): number[] => {
      const wanted: number[] = [];
      for (let k = from; k < Math.min(to, count); ++k) wanted.push(places ? places[start + k]! : start + k);
      return wanted;
    };
    const rankOf = (i: number): number => {
      const rank = (places ? lowerBound(places, i) : i) - start;
      return rank >= 0 && rank < count && (!places || places[start + rank] === i) ? rank : -1;
    };
    return { count, part, rankOf };
  }

  isShown(i: number): boolean {
    return this.matches === null || this.matches[i] === 1;
  }

  private match(): void {
    const { filter, history } = this;
    const hasText = textTest(history, filter.text.trim());
    const isAll =
      !hasText &&
      !filter.proofOnly &&
      !(filter.key || filter.node || filter.kind || filter.outcome || filter.process);
    this.matching = history.count;
    this.matches = null;
    this.places = null;
    if (isAll) return;
    const places = new Uint32Array(history.count);
    const matches = (this.matches = new Uint8Array(history.count));
    this.matching = 0;
    for (let i = 0; i < history.count; ++i) {
      const isIn =
        (!filter.key || history.key[i] === filter.key) &&
        (!filter.node || history.node[i] === filter.node) &&
        (!filter.kind || history.kind[i] === filter.kind - 1) &&
        (!filter.outcome || history.outcome[i] === filter.outcome - 1) &&
        (!filter.process || history.process[i] === filter.process - 1) &&
        (!filter.proofOnly || history.proof.has(i)) &&
        (!hasText || hasText(i));
      if (!isIn) continue;
      matches[i] = 1;
      places[this.matching++] = i;
    }
    this.places = places.subarray(0, this.matching);
  }

  private note(part: Part): void {
    if (this.changed.size === 0) requestAnimationFrame(() => this.tell());
    this.changed.add(part);
  }

  private tell(): void {
    const parts = this.changed;
    this.changed = new Set();
    for (const listener of this.listeners) listener(parts);
    for (const part of parts) this.changedSinceCalm.add(part);
    document.documentElement.dataset["moving"] = "yes"; // for tests
    clearTimeout(this.calmTimer);
    this.calmTimer = window.setTimeout(() => this.tellCalm(), calmAfter);
  }

  private tellCalm(): void {
    const parts = this.changedSinceCalm;
    this.changedSinceCalm = new Set();
    for (const listener of this.calmListeners) listener(parts);
    delete document.documentElement.dataset["moving"];
  }
}

// A number is looked for as a whole, since 5 is in half of all numbers; other text as a part.
export function wordTest(text: string): ((words: string) => boolean) | null {
  if (text === "") return null;
  if (/^-?\d+$/.test(text)) {
    const whole = new RegExp(`(^|[^0-9.-])${text}($|[^0-9.])`);
    return (words) => whole.test(words);
  }
  const wanted = text.toLowerCase();
  return (words) => words.toLowerCase().includes(wanted);
}

// In what an operation says of itself.
function textTest(history: History, text: string): ((i: number) => boolean) | null {
  const isIn = wordTest(text);
  if (!isIn) return null;
  if (/^-?\d+$/.test(text)) {
    return (i) => isIn(history.words(i)) || history.keyOf(i) === text || String(history.asked[i]) === text;
  }
  return (i) => isIn(`${history.words(i)} ${history.keyOf(i)} ${history.nodeOf(i)} ${history.errorOf(i)}`);
}
