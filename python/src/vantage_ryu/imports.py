"""Makes `import ryu` work. Most of its modules are those of os-ken under a second name."""

from __future__ import annotations

import importlib
import importlib.machinery
import importlib.util
import os
import sys

OWN_MODULES = {"ryu.app.wsgi": "vantage_ryu.wsgi", "ryu.app.simple_switch_13": "vantage_ryu.simple_switch_13"}
"""The modules that many apps import, and that os-ken has dropped."""


EDITABLE = ("ryu.flags", "ryu.topology")
"""The modules that many apps tell their users to edit. A checkout of Ryu takes precedence for these."""


class RyuFinder:
    """Finds a module of Ryu in os-ken, or else in a checkout of Ryu, or else among `OWN_MODULES`."""

    def __init__(self, checkout: str) -> None:
        self._checkout = checkout

    def find_spec(self, name: str, path=None, target=None) -> importlib.machinery.ModuleSpec | None:
        if name.partition(".")[0] != "ryu":
            return None
        if self._checkout and name != "ryu.app.wsgi" and (name.startswith(EDITABLE) or not _is_in_os_ken(name)):
            folder = os.path.join(self._checkout, *name.split(".")[:-1])
            if spec := importlib.machinery.PathFinder.find_spec(name, [folder]):
                return spec
        if name in OWN_MODULES or _is_in_os_ken(name):
            return importlib.machinery.ModuleSpec(name, self)
        return None

    def create_module(self, spec) -> None:
        return None

    def exec_module(self, placeholder) -> None:
        """Replaces the new module by the existing one, so that each class exists only once."""
        name = placeholder.__name__
        real_name = OWN_MODULES.get(name) or "os_ken" + name[3:]
        __import__(real_name)  # Unlike import_module, this leaves this module as the importer. See `required_apps`.
        module = sys.modules[real_name]
        for renamed in [each for each in vars(module) if each.startswith("OSKen")]:
            setattr(module, renamed.replace("OSKen", "Ryu"), getattr(module, renamed))
        sys.modules[name] = module


def _is_in_os_ken(name: str) -> bool:
    try:
        return importlib.util.find_spec("os_ken" + name[3:]) is not None
    except ImportError:
        return False


def required_apps() -> list[str]:
    """Returns the apps that modules such as `ryu.topology.api` need. They record them in the importing module."""
    return globals().get("_REQUIRED_APP", [])


def install(checkout: str = "") -> None:
    """Installs the finder. It takes precedence over a real Ryu, which does not run on a current Python."""
    sys.meta_path.insert(0, RyuFinder(checkout))
    if checkout:
        print(
            f"using ryu/app, ryu/topology and ryu/flags.py of {checkout}. Changes to its other files have no effect",
            file=sys.stderr,
        )
    # 'from ryu.base import app_manager' finds a module that os-ken has loaded without asking the finder.
    for name in ("ryu.base.app_manager", "ryu.exception"):
        importlib.import_module(name)
    importlib.import_module("ryu.app").__getattr__ = lambda name: _submodule("ryu.app", name)


def _submodule(package: str, name: str):
    """Serves 'from ryu.app import wsgi', for which Python would look only for os_ken.app.wsgi."""
    if name.startswith("__") or importlib.util.find_spec(f"{package}.{name}") is None:
        raise AttributeError(f"{package} has no module {name}. For Ryu's samples, see --ryu-source")
    return importlib.import_module(f"{package}.{name}")
