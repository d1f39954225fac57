"""Reads the software bill of materials, and prints the libraries grouped by their licences."""

import collections
import json
import sys

libraries = collections.defaultdict(list)
for component in json.load(sys.stdin)["components"]:
    if component["group"] != "io.vantage":
        terms = [each.get("license") or {"id": each["expression"]} for each in component.get("licenses", [])]
        names = sorted({each.get("id") or each["name"] for each in terms})
        if not names:
            sys.exit(f"vantage: the library {component['name']} names no licence")
        libraries[", ".join(names)].append("{group}:{name} {version}".format(**component))

for licence, names in sorted(libraries.items()):
    print(f"\n{licence}", *sorted(names), sep="\n  ")
