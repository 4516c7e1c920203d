// What the nodes wrote, on the run's own clock: the lines of the range of the view, of the node and with the
// words that the filter names. The line next to the chosen operation is lit.
import { element, time } from "./dom";
import { lowerBound } from "./history";
import type { Logs } from "./payload";
import { wordTest, type View } from "./view";

const most = 300;

export class LogsTable {
  readonly root: HTMLElement;
  private readonly body = element("tbody");
  private readonly count = element("span", { class: "count", role: "status" });
  private readonly list: HTMLElement;

  constructor(
    private readonly view: View,
    private readonly logs: Logs,
  ) {
    const heads = ["time", "node", "line"].map((name) => element("th", { scope: "col" }, name));
    const table = element("table", { class: "operations logs" }, element("thead", {}, element("tr", {}, ...heads)), this.body);
    this.list = element("div", { class: "listed", tabindex: "0", role: "region", "aria-label": "Logs in view" }, table);
    this.root = element("div", {}, element("div", { class: "tools" }, element("h2", {}, "Node logs in view"), this.count), this.list);
    if (logs.left_out) this.root.append(element("p", { class: "count" }, `${logs.left_out}. They are in the run folder.`));
    view.listenCalm(() => this.show());
    this.show();
  }

  // In seconds, whatever the axis shows.
  private range(): [number, number] {
    const { axis, range, history } = this.view;
    if (axis === "time") return range;
    const [first, last] = this.view.inRange();
    return last > first ? [history.from[first]!, history.to[last - 1]!] : [0, 0];
  }

  private show(): void {
    const { filter, history, chosen } = this.view;
    const [from, to] = this.range();
    const node = filter.node ? history.facts.nodes[filter.node - 1] : null;
    const isWanted = wordTest(filter.text.trim());
    const places: number[] = [];
    const end = lowerBound(this.logs.at, to + 1e-9);
    for (let i = lowerBound(this.logs.at, from); i < end; ++i) {
      if (node && this.logs.node[i] !== node) continue;
      if (!isWanted || isWanted(this.logs.text[i]!)) places.push(i);
    }
    // Around the chosen operation, else from the beginning.
    const at = chosen < 0 ? -Infinity : history.from[chosen]!;
    const near = places.findIndex((i) => this.logs.at[i]! >= at);
    const start = Math.max(0, Math.min(near - most / 2, places.length - most));
    const shown = places.slice(start, start + most);
    this.body.replaceChildren(...shown.map((i) => this.row(i, chosen >= 0 && i === places[near])));
    const all = places.length.toLocaleString("en");
    this.count.textContent = places.length > most ? `${shown.length} of ${all} lines` : `${all} lines`;
    const lit = this.body.querySelector<HTMLElement>(".lit");
    this.list.scrollTop = lit ? lit.offsetTop - this.list.clientHeight / 2 : 0;
  }

  private row(i: number, isLit: boolean): HTMLTableRowElement {
    const cells = [time(this.logs.at[i]!), this.logs.node[i]!, this.logs.text[i]!];
    return element("tr", isLit ? { class: "lit" } : {}, ...cells.map((cell) => element("td", {}, cell)));
  }
}
