"""The command that `vantage pox` starts. The tests of Ryu apps cover the rest, because Debian has no POX."""

from pathlib import Path

import pytest
from vantage_sdn.pox import controller


def test_gives_the_port_of_the_listener_to_vantage():
    words = ["--verbose", "openflow.of_01", "--port=6634", "web.webcore", "--port=8000", __file__]

    child = controller(Path("pox.py"), words)

    assert (child.host, child.port) == (None, 6634)
    assert " ".join(child.command[3:]) == (
        f"--verbose web.webcore --port=8000 test_pox openflow.of_01 --address=127.0.0.1 --port={child.private_port}"
    )
    assert child.environment["PYTHONPATH"].endswith(str(Path(__file__).resolve().parent))


@pytest.mark.parametrize(
    "words",
    [
        ["missing.py"],
        ["openflow.of_01", "--port=99999"],
        ["openflow.of_01", "--port"],
        ["openflow.of_01", "--ca-cert=a"],
    ],
)
def test_names_a_wrong_word(words):
    with pytest.raises(ValueError, match=words[-1]):
        controller(Path("pox.py"), words)


@pytest.mark.parametrize("name", ["topology.py", "my.firewall.py"])
def test_refuses_a_file_that_pox_would_not_run(tmp_path, name):
    (tmp_path / "pox/topology").mkdir(parents=True)
    (tmp_path / "pox/topology/__init__.py").touch()
    (tmp_path / name).touch()

    with pytest.raises(ValueError, match=f"rename .*{name}"):
        controller(tmp_path / "pox.py", [str(tmp_path / name)])
