"""The pages show the examples as they are, and their other code runs."""

import re
from pathlib import Path

from vantage_sdn import App
from vantage_sdn.testing import Network

PYTHON = Path(__file__).parent.parent
EXAMPLES = {file.read_text() for file in PYTHON.glob("examples/*.py")}


def blocks(page):
    return re.findall(r"^```python\n(.*?)^```$", (PYTHON.parent / page).read_text(), re.MULTILINE | re.DOTALL)


def test_pages_show_the_examples():
    for page in ("README.md", "docs/start/from-ryu.md", "docs/guides/labs.md", "python/README.md"):
        whole = [block for block in blocks(page) if "app.run()" in block]
        assert whole and set(whole) <= EXAMPLES, page


def test_the_learning_switch_has_at_most_15_lines():
    assert len((PYTHON / "examples/learning_switch.py").read_text().splitlines()) <= 15


def test_the_other_code_runs():
    rules, state = blocks("docs/guides/python-apps.md")  # scripts/run_pages.py runs the blocks that are files.
    app = App("page")
    with Network("linear,2", app, built_in=["forwarding"]) as net:
        net.until(lambda: net.ping("h1", "h2"))
        exec(rules + state, {"app": app})
        assert app.map("visits") == {"10.0.0.1": 1}
        net.until(lambda: [flow.priority for flow in net.flows(1) if flow.owner == "page"] == [100])
