// Everything that the mouse does in a run, by keys.
import { Keyboard, type Actions } from "./keyboard";
import type { Tools } from "./tools";
import type { View } from "./view";

const help: [string, string][] = [
  ["/", "search; Enter goes to the next match, Shift+Enter to the previous one"],
  ["n p", "next, previous operation that proves an anomaly"],
  ["j k", "next, previous operation that matches the filter"],
  ["a d, ← →", "earlier, later"],
  ["w s, + -", "zoom in, zoom out"],
  ["f", "show the operations that prove the anomaly"],
  ["0", "the whole run"],
  ["t", "switch between time and event order"],
  ["m", "measure from the selected operation to the next one you select"],
  ["Esc", "leave the search box; press again to clear the filter and selection"],
  ["?", "this help"],
];

const mouse = "Ctrl+wheel zooms, dragging pans, and Shift+drag measures. ";

export class Keys {
  private readonly keyboard: Keyboard;

  constructor(
    private readonly view: View,
    private readonly tools: Tools,
    until: AbortSignal,
  ) {
    this.keyboard = new Keyboard(help, mouse, () => this.actions(), until);
    tools.search.addEventListener("keydown", (event) => {
      if (event.key === "Enter") this.next(event.shiftKey ? -1 : 1, (i) => view.isShown(i));
    });
  }

  showHelp(): void {
    this.keyboard.showHelp();
  }

  private actions(): Actions {
    const { view, tools } = this;
    return {
      "/": () => tools.search.focus(),
      n: () => this.next(1, (i) => view.history.proof.has(i)),
      p: () => this.next(-1, (i) => view.history.proof.has(i)),
      j: () => this.next(1, (i) => view.isShown(i)),
      k: () => this.next(-1, (i) => view.isShown(i)),
      a: () => view.shift(-0.2),
      d: () => view.shift(0.2),
      ArrowLeft: () => view.shift(-0.2),
      ArrowRight: () => view.shift(0.2),
      w: () => view.zoom(0.6),
      s: () => view.zoom(1 / 0.6),
      "+": () => view.zoom(0.6),
      "-": () => view.zoom(1 / 0.6),
      f: () => view.fit(view.history.proof),
      "0": () => view.setRange(...view.whole),
      t: () => tools.toggleAxis(),
      m: () => view.measureChosen(),
      "?": () => this.showHelp(),
      Escape: () => {
        if (document.activeElement === tools.search) return tools.search.blur();
        tools.clear();
        view.choose(-1);
        view.forgetMeasure();
        (document.activeElement as HTMLElement | null)?.blur();
      },
    };
  }

  // Round the ends; from the first in sight where nothing is chosen.
  private next(step: number, isWanted: (i: number) => boolean): void {
    const { count } = this.view.history;
    const start = this.view.chosen >= 0 ? this.view.chosen : this.view.inRange()[0] - (step > 0 ? 1 : 0);
    for (let tried = 1; tried <= count; ++tried) {
      const i = (((start + step * tried) % count) + count) % count;
      if (!isWanted(i)) continue;
      this.view.choose(i);
      return;
    }
  }
}
