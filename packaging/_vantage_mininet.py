"""Gives mn the option --custom for Vantage if its command line names Vantage as the controller or the switch.

Mininet has no other way to add either. vantage-mininet.pth imports this before mn reads its options.
"""

import re
import sys

CUSTOM = "/usr/share/vantage/mininet-topologies/vantage.py"

_words = " ".join(sys.argv[1:])
# mn accepts abbreviated options. A vantage.py that the user names, such as one from the sources, takes precedence.
if re.search(r"--(co|s)[a-z]*[ =]vantage(,| |$)", _words) and not re.search(r"[ =/,]vantage\.py", _words):
    sys.argv[1:1] = ["--custom", CUSTOM]  # first, so that the user's own files override it
