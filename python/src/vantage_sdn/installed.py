"""Runs the script in the jar of an installed app. Each replica starts it, with the arguments NAME JAR SCRIPT."""

from __future__ import annotations

import hashlib
import hmac
import json
import linecache
import os
import sys
import threading
import types
import zipfile
from pathlib import Path
from typing import Any

import vantage_sdn

NAME, JAR, SCRIPT = sys.argv[1:]
VERSION = hashlib.sha256(Path(JAR).read_bytes()).hexdigest()
TOKEN = os.environ["VANTAGE_TOKEN"].encode()


class InstalledApp(vantage_sdn.App):
    """Always a standby at its own replica. The cluster removes its rules when it is stopped."""

    def __init__(self, name: str = NAME, url: object = None, **options: Any) -> None:
        options["standby"] = True
        super().__init__(NAME, **options)

    def _stand_by(self, replica: str) -> None:
        super()._stand_by(replica)
        os.write(1, b"vantage: the app has started\n")

    def _run_id(self) -> str:
        # Viewers can read maps, so the result must not reveal secret settings.
        return hmac.digest(TOKEN, json.dumps([VERSION, self.settings], sort_keys=True).encode(), "sha256").hex()

    def _clear_stored(self) -> None:
        """Leaves the rules to the next version."""


def end_with_replica() -> None:
    os.read(0, 1)
    os._exit(0)


def main() -> None:
    threading.Thread(target=end_with_replica, daemon=True).start()
    vars(vantage_sdn)["App"] = vars(vantage_sdn.app)["App"] = InstalledApp
    sys.argv, sys.path[0] = [SCRIPT], JAR
    source = zipfile.Path(JAR, SCRIPT).read_bytes()
    linecache.cache[SCRIPT] = len(source), None, source.decode(errors="replace").splitlines(True), SCRIPT
    script = sys.modules["__main__"] = types.ModuleType("__main__")
    script.__file__ = os.path.join(JAR, SCRIPT)
    try:
        exec(compile(source, SCRIPT, "exec"), vars(script))
    except ModuleNotFoundError as error:
        sys.exit(
            f"{SCRIPT} needs the Python package {error.name}, which {sys.executable} lacks. Install it on every"
            f" replica. If it is your own file, run 'vantage app install {SCRIPT} {error.name}.py'"
        )
    print(f"{SCRIPT} has ended, or does not call app.run()")


if __name__ == "__main__":
    main()
