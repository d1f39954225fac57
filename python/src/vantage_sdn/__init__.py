"""Python apps for the Vantage SDN controller.

Start with `App`. `Client` is enough for scripts that handle neither packets nor events, and `vantage_sdn.testing` runs
an app on simulated switches.
"""

from .aio import AsyncClient, AsyncMap
from .app import App
from .client import Client
from .maps import SharedMap
from .model import (
    Actions,
    Flow,
    Group,
    Hop,
    Host,
    Link,
    Match,
    Meter,
    Port,
    PortCounters,
    Refusal,
    RemovedFlow,
    Switch,
    Table,
)
from .packet import Packet, PacketCopy
from .rest import NotFound, Unavailable, VantageError
from .routes import Request, Response

__all__ = [
    "Actions",
    "App",
    "AsyncClient",
    "AsyncMap",
    "Client",
    "Flow",
    "Group",
    "Hop",
    "Host",
    "Link",
    "Match",
    "Meter",
    "NotFound",
    "Packet",
    "PacketCopy",
    "Port",
    "PortCounters",
    "Refusal",
    "RemovedFlow",
    "Request",
    "Response",
    "SharedMap",
    "Switch",
    "Table",
    "Unavailable",
    "VantageError",
]
