"""Builds the manual as a site with navigation and search.

    build.py REPOSITORY OUTPUT_FOLDER

The pages are GitHub Markdown, so Sphinx gets copies of them. The README becomes the front page,
and its section "Manual" becomes the navigation. Every other file or folder that a page links to
gets a page too, so that the site is complete without the repository.

Exits with 1 if a link or an anchor is broken, or if the README does not list a page of docs/.
"""
import importlib.util
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from urllib.parse import quote, unquote

README = Path("README.md")
# Code is matched as well, so that what looks like a link inside it is skipped.
CODE_OR_LINK = re.compile(
    r"^ *(?P<fence>`{3,})[^`\n]*\n.*?^ *(?P=fence) *$"
    r"|(?P<ticks>`+)[^\n]+?(?P=ticks)"
    r"|\]\((?P<path>[^)#:\s]+)(?P<anchor>#[^)\s]*)?\)",
    re.MULTILINE | re.DOTALL)
CAPTION_OR_PAGE = re.compile(
    r"^### (?P<heading>.+)|^- \*\*(?P<topic>.+?):?\*\*|\]\((?P<page>[^)#:\s]+\.md)[)#]",
    re.MULTILINE)
# Such a page is in neither the navigation nor the search.
OUTSIDE_MANUAL = "---\norphan: true\nnosearch: true\n---\n"
MAIN_TEXT = re.compile(r'<div role="main".*(?=<footer>)', re.DOTALL)
IMAGES = (".gif", ".jpg", ".png", ".svg")
LANGUAGES = {".cpp": "cpp", ".hpp": "cpp", ".json": "json", ".lua": "lua", ".patch": "diff",
             ".py": "python", ".toml": "toml", ".yaml": "yaml", ".yml": "yaml"}


def read_navigation(readme: str) -> dict[str, list[Path]]:
    """The pages of the section "Manual", under the heading or bold topic that precedes each."""
    section = readme.partition("\n## Manual\n")[2].partition("\n## ")[0]
    navigation: dict[str, list[Path]] = {}
    caption, seen = "Manual", {README}
    for match in CAPTION_OR_PAGE.finditer(section):
        if not match["page"]:
            caption = match["heading"] or match["topic"]
        elif (page := Path(match["page"])) not in seen:
            seen.add(page)
            navigation.setdefault(caption, []).append(page)
    return navigation


def toctree(caption: str, pages: list[Path]) -> str:
    entries = "".join(f"{page.with_suffix('')}\n" for page in pages)
    return f"\n```{{toctree}}\n:hidden:\n:caption: {caption}\n\n{entries}```\n"


def staged_path(path: Path) -> Path:
    """Where Sphinx finds the page or image that stands for a path of the repository."""
    if path == README:
        return Path("index.md")
    return path if path.suffix in (".md", *IMAGES) else Path(f"{path}.md")


class Stager:
    """Writes Sphinx's sources: the README, and all that can be reached from it by links."""

    def __init__(self, repository: Path, sources: Path) -> None:
        self.repository = repository
        self.sources = sources
        self.navigation = read_navigation((repository / README).read_text("utf-8"))
        self.listed = {page for pages in self.navigation.values() for page in pages}
        self.reached = [README]
        self.problems: list[str] = []

    def stage_all(self) -> None:
        for file in sorted(self.repository.glob("docs/**/*.md")):
            if (page := file.relative_to(self.repository)) not in self.listed:
                self.problems.append(f'{page}: the section "Manual" of {README} does not list it')
        for path in self.reached:  # grows as links are found
            copy = self.sources / staged_path(path)
            copy.parent.mkdir(parents=True, exist_ok=True)
            if path.suffix in IMAGES:
                shutil.copyfile(self.repository / path, copy)
            else:
                copy.write_text(self.page_for(path), "utf-8")

    def page_for(self, path: Path) -> str:
        if path.suffix != ".md":
            is_folder = (self.repository / path).is_dir()
            body = self.folder_listing(path) if is_folder else self.file_listing(path)
            return f"{OUTSIDE_MANUAL}# `{path}`\n\n{body}"
        text = CODE_OR_LINK.sub(lambda match: self.rewrite_link(path, match),
                                (self.repository / path).read_text("utf-8"))
        if path == README:
            return text + "".join(toctree(*group) for group in self.navigation.items())
        return text if path in self.listed else OUTSIDE_MANUAL + text

    def folder_listing(self, folder: Path) -> str:
        names = sorted(entry.name for entry in (self.repository / folder).iterdir()
                       if not entry.name.startswith((".", "__pycache__")))
        return "".join(f"- [`{name}`]({self.link(folder, folder / name)})\n" for name in names)

    def file_listing(self, file: Path) -> str:
        text = (self.repository / file).read_text("utf-8", errors="replace")
        fence = "```" + max(re.findall("`*", text), key=len)
        return f"{fence}{LANGUAGES.get(file.suffix, '')}\n{text.rstrip()}\n{fence}\n"

    def rewrite_link(self, page: Path, match: re.Match[str]) -> str:
        if not match["path"]:
            return match[0]
        target = Path(os.path.normpath(self.repository / page.parent / unquote(match["path"])))
        if self.repository not in target.parents or not target.exists():
            line = match.string.count("\n", 0, match.start()) + 1
            self.problems.append(f"{page}:{line}: the repository has no {match['path']}")
            return match[0]
        return f"]({self.link(page, target.relative_to(self.repository))}{match['anchor'] or ''})"

    def link(self, origin: Path, target: Path) -> str:
        """The address of the target's page, seen from the origin's. The target gets staged too."""
        if target not in self.reached:
            self.reached.append(target)
        return quote(os.path.relpath(staged_path(target), staged_path(origin).parent))


def run_sphinx(sources: Path, site: Path) -> list[str]:
    """Returns Sphinx's complaints, with the paths of the repository. Sphinx checks the anchors."""
    result = subprocess.run(
        [sys.executable, "-B", "-m", "sphinx", "-q", "-W", "--keep-going", "--no-color",
         "-c", Path(__file__).parent, "-d", sources.parent / "doctrees", sources, site],
        stderr=subprocess.PIPE, text=True, check=False)
    if result.returncode == 0:
        return []
    errors = result.stderr.replace(f"{sources}/index.md", str(README)).replace(f"{sources}/", "")
    return errors.splitlines() or [f"Sphinx exited with {result.returncode}"]


def write_page_texts(site: Path) -> None:
    """Writes the script from which templates/search.html takes excerpts."""
    texts = {}
    for page in sorted(site.rglob("*.html")):
        if text := MAIN_TEXT.search(page.read_text("utf-8")):
            texts[str(page.relative_to(site))] = text[0]
    (site / "page_texts.js").write_text(f"const pageTexts = {json.dumps(texts)};\n")


def build_site(repository: Path, output: Path) -> list[str]:
    """Replaces the output folder, unless there are problems. Returns the problems."""
    with tempfile.TemporaryDirectory() as scratch:
        sources, site = Path(scratch).resolve() / "sources", Path(scratch) / "site"
        stager = Stager(repository.resolve(), sources)
        stager.stage_all()
        if problems := stager.problems or run_sphinx(sources, site):
            return problems
        write_page_texts(site)
        if (output / "searchindex.js").exists():  # never delete a folder that is not a site
            shutil.rmtree(output)
        shutil.copytree(site, output, dirs_exist_ok=True)
    return []


def main() -> int:
    if len(sys.argv) != 3:
        print(__doc__, file=sys.stderr)
        return 254
    modules = ("sphinx", "myst_parser", "sphinx_rtd_theme")
    if missing := [name for name in modules if importlib.util.find_spec(name) is None]:
        print(f"{sys.executable} needs these modules: {', '.join(missing)}", file=sys.stderr)
        return 3
    problems = build_site(Path(sys.argv[1]), Path(sys.argv[2]))
    for problem in problems:
        print(problem, file=sys.stderr)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
