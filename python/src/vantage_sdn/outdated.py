"""Recognises programs that use features which Vantage no longer has, so that they do not run without effect."""

from __future__ import annotations

_TABLE_IS_NOT_FREE = "goes to a table that is not free"


class RemovedAttribute(AttributeError):
    """A program has used an attribute that no longer exists. The message says what to use instead."""


def is_outdated(error: BaseException) -> bool:
    """Returns whether an error shows that the program needs a change before it can work."""
    return isinstance(error, RemovedAttribute) or _TABLE_IS_NOT_FREE in str(error)
