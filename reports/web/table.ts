// The operations in the range of the view, a hundred at a time. The same as the timeline, in words.
import { button, duration, element, time } from "./dom";
import { outcomeNames } from "./history";
import type { View } from "./view";

const pageSize = 100;

export class Table {
  readonly root: HTMLElement;
  private readonly body = element("tbody");
  private readonly count = element("span", { class: "count", role: "status" });
  private readonly earlier = button("earlier", "Previous 100", () => this.turn(-1));
  private readonly later = button("later", "Next 100", () => this.turn(1));
  private page = 0;
  private listed: ReturnType<View["listed"]>;

  constructor(private readonly view: View) {
    this.listed = view.listed();
    const names = ["operation", "outcome", "asked", "took", "process", "node", "key", "where", "error"];
    const heads = names.map((name) => element("th", { scope: "col" }, name));
    const table = element("table", { class: "operations" }, element("thead", {}, element("tr", {}, ...heads)), this.body);
    this.root = element(
      "div",
      {},
      element("div", { class: "tools" }, element("h2", {}, "Operations in view"), this.count, this.earlier, this.later),
      element("div", { class: "listed", tabindex: "0", role: "region", "aria-label": "Operations in view" }, table),
    );
    this.body.addEventListener("click", (click) => {
      const row = (click.target as Element).closest("tr");
      if (row) view.choose(Number(row.dataset["place"]));
    });
    view.listenCalm((parts) => {
      if (parts.has("range") || parts.has("filter") || parts.has("axis")) this.list();
      if (parts.has("chosen")) this.follow();
      this.show();
    });
    this.follow();
    this.show();
  }

  private list(): void {
    this.listed = this.view.listed();
    this.page = 0;
    this.follow();
  }

  private follow(): void {
    const rank = this.view.chosen < 0 ? -1 : this.listed.rankOf(this.view.chosen);
    if (rank >= 0) this.page = Math.floor(rank / pageSize);
  }

  private turn(by: number): void {
    this.page += by;
    this.show();
  }

  private show(): void {
    const from = this.page * pageSize;
    const shown = this.listed.part(from, from + pageSize);
    this.body.replaceChildren(...shown.map((i) => this.row(i)));
    const lit = this.body.querySelector<HTMLElement>(".lit");
    const list = this.body.closest<HTMLElement>(".listed");
    if (lit && list) list.scrollTop = lit.offsetTop - list.clientHeight / 2; // the page stays where it is
    this.earlier.disabled = this.page === 0;
    this.later.disabled = from + pageSize >= this.listed.count;
    const all = this.listed.count.toLocaleString("en");
    this.count.textContent =
      this.listed.count > pageSize ? `${(from + 1).toLocaleString("en")} to ${(from + shown.length).toLocaleString("en")} of ${all}` : all;
  }

  private row(i: number): HTMLTableRowElement {
    const { history, chosen } = this.view;
    const isTimed = history.facts.has_times;
    const isKnown = history.to[i]! > history.from[i]! || history.outcome[i] !== 2;
    const cells = [
      history.words(i),
      outcomeNames[history.outcome[i]!]!,
      isTimed ? time(history.from[i]!) : "",
      isTimed && isKnown ? duration(history.to[i]! - history.from[i]!) : "",
      history.processOf(i),
      history.nodeOf(i),
      history.keyOf(i),
      history.placeOf(i),
      history.errorOf(i),
    ];
    const row = element("tr", { "data-place": String(i) }, ...cells.map((cell) => element("td", {}, cell)));
    if (history.proof.has(i)) row.classList.add("proof");
    if (i === chosen) row.classList.add("lit");
    return row;
  }
}
