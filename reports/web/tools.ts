// Search, filters and the buttons above the timeline.
import { button, element } from "./dom";
import { outcomeNames } from "./history";
import { everything, type Filter, type View } from "./view";

const mostChoices = 500; // a list that nobody reads to its end; the search finds the rest

export class Tools {
  readonly root = element("div", { class: "tools", role: "search" });
  readonly search = element("input", {
    type: "search",
    placeholder: "search: 42, n2 …",
    "aria-label": "Search operations by value, key, node or error",
  });
  private readonly count = element("span", { class: "count", role: "status" });
  private readonly axis: HTMLButtonElement;
  private readonly proof = element("input", { type: "checkbox" });
  private readonly selects: [keyof Filter, HTMLSelectElement][] = [];

  constructor(private readonly view: View) {
    const { facts, proof } = view.history;
    this.search.addEventListener("input", () => view.setFilter({ text: this.search.value }));
    this.root.append(this.search);
    this.choice("key", "key", facts.keys);
    this.choice("node", "node", facts.nodes);
    this.choice("kind", "kind", facts.kinds);
    this.choice("outcome", "outcome", outcomeNames);
    this.choice("process", "process", facts.processes);
    if (proof.size > 0) {
      this.proof.addEventListener("change", () => view.setFilter({ proofOnly: this.proof.checked }));
      this.root.append(element("label", {}, this.proof, "proof only"));
      this.root.append(button("the anomaly", "Show the operations that prove it (f)", () => view.fit(proof)));
    }
    this.root.append(button("whole run", "Show everything (0)", () => view.setRange(...view.whole)));
    this.axis = button("order", "Space events evenly instead of by time (t)", () => this.toggleAxis());
    if (facts.has_times) this.root.append(this.axis);
    this.root.append(this.count);
    view.listen(() => this.show());
    this.show();
  }

  toggleAxis(): void {
    if (this.view.history.facts.has_times) this.view.setAxis(this.view.axis === "time" ? "order" : "time");
  }

  private choice(part: keyof Filter, name: string, values: string[]): void {
    if (values.length < 2) return;
    const select = element("select", { "aria-label": name }, element("option", { value: "0" }, `any ${name}`));
    const order = values.map((value, at) => [value, at + 1] as const).slice(0, mostChoices);
    order.sort((a, b) => a[0].localeCompare(b[0], "en", { numeric: true }));
    for (const [value, at] of order) select.append(element("option", { value: String(at) }, value));
    select.addEventListener("change", () => this.view.setFilter({ [part]: Number(select.value) }));
    this.selects.push([part, select]);
    this.root.append(select);
  }

  clear(): void {
    this.view.setFilter(everything);
  }

  private show(): void {
    const { filter, matching, history, axis } = this.view;
    if (document.activeElement !== this.search) this.search.value = filter.text;
    this.proof.checked = filter.proofOnly;
    for (const [part, select] of this.selects) select.value = String(filter[part]);
    this.axis.setAttribute("aria-pressed", String(axis === "order"));
    const all = history.count.toLocaleString("en");
    this.count.textContent = this.view.matches ? `${matching.toLocaleString("en")} of ${all}` : `${all} operations`;
  }
}
