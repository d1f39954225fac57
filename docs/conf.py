"""Configures Sphinx. Build the site with './vantage docs', which first generates the reference from the code.

The pages are plain Markdown, so that they read well in the repository. The functions below add what only the site
needs: the navigation and links to the Javadoc.
"""

import re
import sys
from pathlib import Path

from pygments.lexer import RegexLexer, bygroups
from pygments.token import Generic

HOME = Path(__file__).resolve().parent.parent
GENERATED = HOME / "target" / "reference"
sys.path.insert(0, str(HOME / "python" / "src"))

project = "Vantage"
copyright = "The Vantage authors"
extensions = ["myst_parser", "sphinx.ext.autodoc", "sphinx.ext.napoleon", "sphinx_copybutton"]
myst_heading_anchors = 3
smartquotes = False  # It would turn the two dashes of an option into one.
default_role = "code"
autodoc_member_order = "bysource"
autodoc_mock_imports = ["gymnasium", "numpy"]
autodoc_typehints = "none"

html_theme = "furo"
html_title = "Vantage"
html_copy_source = False
html_static_path = ["static"]
html_css_files = ["vantage.css"]
html_extra_path = [str(GENERATED / "html")]
# The button of a code block copies only the commands, without prompts and output.
copybutton_prompt_text = r"\$ |mininet> "
copybutton_prompt_is_regexp = True
copybutton_line_continuation_character = "\\"

INDEX_PAGES = {"index", "development/index", "adr/README"}


class ConsoleLexer(RegexLexer):
    """Shows commands in bold, after the prompt of a shell or of Mininet. All other lines are output."""

    tokens = {
        "root": [
            (r"(\$ |mininet> )((?:.*\\\n)*.*\n)", bygroups(Generic.Prompt, Generic.Strong)),
            (r".*\n", Generic.Output),
        ]
    }


def navigation(index: str) -> str:
    """Returns the sidebar entries of an index page. Each list item that begins with a link to a page is one."""
    trees = ""
    for section in re.split(r"^(?=## )", index, flags=re.MULTILINE):
        caption = re.match(r"## (.*)", section)
        pages = re.findall(r"^- \[([^]]+)]\(([^)#]+)\.md\)", section, re.MULTILINE)
        if pages:
            options = ":hidden:\n" + (f":caption: {caption[1]}\n" if caption else "")
            entries = "".join(f"{title} <{page}>\n" for title, page in pages)
            trees += f"\n```{{toctree}}\n{options}\n{entries}```\n"
    return trees


def link_to_javadoc(text: str, page: str) -> str:
    """Redirects links to Java source files to their Javadoc, if the site has it."""

    def redirect(link: re.Match) -> str:
        target = f"reference/javadoc/{link[2]}.html"
        exists = (GENERATED / "html" / target).exists()
        return f'<a href="{"../" * page.count("/")}{target}">{link[1]}</a>' if exists else link[0]

    return re.sub(r"\[([^]]+)]\([^)]*/java/([^)]+)\.java\)", redirect, text)


def prepare_page(_app: object, page: str, source: list[str]) -> None:
    """Changes a page before Sphinx parses it."""
    text = link_to_javadoc(source[0], page)
    source[0] = text + (navigation(text) if page in INDEX_PAGES else "")


def setup(app) -> None:
    """Is called by Sphinx."""
    app.add_lexer("console", ConsoleLexer)
    app.connect("source-read", prepare_page)
