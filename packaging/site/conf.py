"""Sphinx's settings for the manual's site. build.py prepares the pages and runs Sphinx."""
project = "faultrig"
extensions = ["myst_parser", "sphinx_rtd_theme"]
templates_path = ["templates"]

# The pages are GitHub Markdown: they have its anchors, and none of MyST's own syntax.
myst_heading_anchors = 6
myst_disable_syntax = ["myst_block_break", "myst_line_comment", "myst_role", "myst_target"]
smartquotes = False  # it would turn the two hyphens of a flag into a dash
highlight_language = "none"
# GitHub also accepts a skipped level of headings, and code that is only a fragment.
suppress_warnings = ["myst.header", "misc.highlighting_failure"]

# Debian 12's Furo has a script that does not run, and a style sheet that needs a web server.
html_theme = "sphinx_rtd_theme"
html_theme_options = {"navigation_depth": 2}
html_title = "faultrig"
html_static_path = ["static"]
html_css_files = ["manual.css"]
html_copy_source = False
html_show_copyright = False
html_use_index = False
