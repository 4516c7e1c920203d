// Pages that are lists, of a suite or a class: a search over their entries, and keys that go from one
// to the next.
import { button, element } from "./dom";
import { Keyboard } from "./keyboard";
import { readTheme, replaceHash, themeInAddress, toggleTheme } from "./theme";

const help: [string, string][] = [
  ["/", "search"],
  ["n p", "next, previous entry"],
  ["Enter", "expand or collapse its details"],
  ["Esc", "everything"],
  ["?", "this help"],
];

export function browse(place: HTMLElement): void {
  const entries = [...document.querySelectorAll<HTMLElement>("[data-entry]")];
  const chapters = entries.filter((entry) => entry.matches("section"));
  let words: string[] | null = null; // of each entry; stories are long, so only when they are asked for
  let chosen = -1;
  const count = element("span", { class: "count", role: "status" });
  const label = "Search this list";
  const search = element("input", { type: "search", placeholder: "search: a name, an anomaly …", "aria-label": label });

  const filter = (): void => {
    words ??= entries.map((entry) => (entry.textContent ?? "").toLowerCase());
    const wanted = search.value.toLowerCase().split(/\s+/).filter(Boolean);
    entries.forEach((entry, i) => (entry.hidden = !wanted.every((word) => words![i]!.includes(word))));
    const shown = chapters.filter((chapter) => !chapter.hidden).length;
    count.textContent = wanted.length ? `${shown} of ${chapters.length}` : "";
  };
  const go = (step: number): void => {
    const shown = chapters.filter((chapter) => !chapter.hidden);
    if (shown.length === 0) return;
    const at = shown.indexOf(chapters[chosen]!);
    const next = shown[(at < 0 ? (step > 0 ? 0 : shown.length - 1) : at + step + shown.length) % shown.length]!;
    chosen = chapters.indexOf(next);
    next.scrollIntoView({ block: "start" });
    const told = next.querySelector<HTMLElement>("summary, a, pre") ?? next;
    if (told === next) next.tabIndex = -1;
    told.focus({ preventScroll: true });
  };
  const keyboard: Keyboard = new Keyboard(help, "", () => ({
    "/": () => search.focus(),
    n: () => go(1),
    p: () => go(-1),
    "?": () => keyboard.showHelp(),
    Escape: () => {
      search.value = "";
      filter();
      (document.activeElement as HTMLElement | null)?.blur();
    },
  }));
  const changeTheme = (): void => {
    toggleTheme();
    replaceHash(themeInAddress());
  };
  search.addEventListener("input", filter);
  readTheme();
  place.className = "tools";
  place.setAttribute("role", "search");
  place.append(search, count, button("◐", "Dark or light theme", changeTheme), button("?", "Keys", () => keyboard.showHelp()));
}
