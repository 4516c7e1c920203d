// A run that goes on: its server is asked every second for what is new, less often where that takes long.
// When the run has ended, the page is loaded anew and is then its report.
import { element } from "./dom";

const between = 1000; // ms
const share = 5; // of the time at most a fifth goes into it, unless that takes too long
const longest = 10_000; // ms; its server waits longer for whoever looks on when the run ends

export async function follow(source: string, root: HTMLElement, show: (text: string) => Promise<void>): Promise<void> {
  for (;;) {
    const start = performance.now();
    // Nobody wants to lose what he is typing or dragging.
    const isBusy = root.contains(document.activeElement) && document.activeElement!.matches("input, select");
    try {
      const answer = await fetch(source);
      if (answer.status === 204) {
        location.reload();
        return;
      }
      const text = await answer.text();
      if (answer.ok && !isBusy) await show(text); // what could not be read just now can be in a second
    } catch {
      const words = "The run has ended or its server has stopped. Open report.html in the run's folder, or use faultrig serve.";
      root.prepend(element("p", { class: "missing", role: "alert" }, words));
      return;
    }
    const took = performance.now() - start;
    await new Promise((done) => setTimeout(done, Math.min(longest, Math.max(between, took * share))));
  }
}
