"""The manual's site has what its pages link to, and its build fails on a mistake in a page.

It needs the packages that `./dev docs` installs, so only .ci/nightly runs it.
"""
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

BUILD = Path(__file__).resolve().parents[2] / "packaging/site/build.py"
README = "# Front\n\n## Manual\n\n- **Basics:** [one](docs/one.md)\n"


class Site(unittest.TestCase):
    def build(self, text: str, other_page: str = "tools/README.md") -> tuple[int, str]:
        """Builds a manual whose only page has this text. Returns the exit code and the errors."""
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        root = Path(scratch.name)
        self.site = root / "site"
        files = {"README.md": README, "docs/one.md": f"# One\n\n{text}\n",
                 other_page: "# Other\n\n## `max_x` and 2 more\n", "tools/plan.toml": "seed = 71\n"}
        for name, contents in files.items():
            (root / name).parent.mkdir(exist_ok=True)
            (root / name).write_text(contents)
        result = subprocess.run([sys.executable, "-B", BUILD, root, self.site],
                                capture_output=True, text=True, check=False)
        return result.returncode, result.stderr

    def test_links_outside_docs_lead_to_pages(self) -> None:
        result = self.build("[a](../tools) [b](../tools/README.md#max_x-and-2-more) [c](#one)\n"
                            "[`d`](../README.md#manual) `[code](no.md)`\n\n```\n[code](no.md)\n```")
        self.assertEqual(result, (0, ""))
        self.assertIn('href="../tools.html"', (self.site / "docs/one.html").read_text())
        self.assertIn(">71<", (self.site / "tools/plan.toml.html").read_text())
        self.assertIn("Basics", (self.site / "search.html").read_text())

    def test_a_broken_link_or_anchor_fails(self) -> None:
        for link in ("no.md", "../no.toml", "../..", "#no", "../README.md#no"):
            with self.subTest(link):
                code, errors = self.build(f"[a]({link})")
                self.assertEqual(code, 1)
                self.assertIn("docs/one.md:3", errors)

    def test_a_page_that_the_readme_does_not_list_fails(self) -> None:
        code, errors = self.build("[a](two.md)", other_page="docs/two.md")
        self.assertEqual(code, 1)
        self.assertIn("docs/two.md", errors)


if __name__ == "__main__":
    unittest.main()
