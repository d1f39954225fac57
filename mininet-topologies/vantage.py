"""Extends mn with a cluster of Vantage replicas, switches that connect to all of them, and topologies.

    sudo mn --custom mininet-topologies/vantage.py --topo internet2 --controller vantage,3

With 'remote' as the controller, it uses replicas that are already running. Scripts import the switches
with 'from vantage import VantageSwitch'. On these, TCP works even without Open vSwitch's kernel module.

Controller: vantage[,N][,at=auto][,apps=a+b][,dir=DIRECTORY]   N replicas (default 3), started and stopped with
            the network. With at=auto or at=SITE+SITE+..., control messages are delayed by the network's distances.
            Plain 'vantage' uses the replicas that run on this machine already, if there are any
Topologies: abilene[,HOSTS] internet2[,HOSTS] fattree,K ring,N[,HOSTS] torus[,X,Y[,HOSTS]] zoo,FILE[,HOSTS]
            and Mininet's own linear, tree, single, minimal. FILE is in GraphML, GML or node-link JSON
Switch:     default, or vantage,protocols=OpenFlow10 | datapath=user | bfd=MILLISECONDS | ...
Link:       bw, delay, jitter, loss and max_queue_size apply, with or without '--link tc'. Scripts import VantageLink

Everything that a run creates is removed when it ends, or at the next start if it was killed with SIGKILL.
"""

import atexit
import importlib
import os
import signal
import sys

from mininet.link import OVSLink as _OVSLink
from mininet.log import info as _info
from mininet.log import warn as _warn


def _modules_beside_this(*names):
    """Imports modules of this folder without clashing with a user's own modules named `network` or `topologies`."""
    # mn executes this file without __file__, but the code object still has its path.
    folder = os.path.dirname(os.path.abspath((lambda: None).__code__.co_filename))
    theirs = {name: sys.modules.pop(name) for name in names if name in sys.modules}
    sys.modules.update({name: sys.modules[f"vantage:{name}"] for name in names if f"vantage:{name}" in sys.modules})
    sys.path.insert(0, folder)
    try:
        return [importlib.import_module(name) for name in names]
    finally:
        sys.path.append(sys.path.pop(0))  # Other custom files may import from here.
        sys.modules.update({f"vantage:{name}": sys.modules.pop(name) for name in names if name in sys.modules})
        sys.modules.update(theirs)


sys.dont_write_bytecode = True  # Otherwise, files owned by root would stay in the user's folder.
_cluster, _leftovers, _links, _network, _openvswitch, _topologies = _modules_beside_this(
    "cluster", "leftovers", "links", "network", "openvswitch", "topologies"
)

EXPECTED = (
    _cluster.ClusterError,
    _leftovers.NetworkBusyError,
    _openvswitch.OpenVSwitchError,
    _topologies.TopologyError,
)


def _one_line(build):
    """Makes an expected error end mn with a one-line message instead of several banners."""

    def wrapped(*args, **kwargs):
        try:
            return build(*args, **kwargs)
        except EXPECTED as error:
            raise SystemExit(f"error: {error}") from None

    wrapped.__name__ = build.__name__
    wrapped.__doc__ = build.__doc__
    return wrapped


class VantageCluster(_cluster.VantageCluster):
    """Wraps the cluster, so that mn shows its errors in one line."""

    running = None

    __init__ = _one_line(_cluster.VantageCluster.__init__)

    def start(self):
        """Starts the replicas."""
        _one_line(super().start)()
        VantageCluster.running = self


class VantageSwitch(_network.VantageSwitch):
    """Wraps the switch, so that mn shows its errors in one line."""

    _declared_at = None
    """The address of the replica that was given the names of the hosts."""

    __init__ = _one_line(_network.VantageSwitch.__init__)

    @classmethod
    def setup(cls):
        """Starts Open vSwitch. Mininet calls this before it creates the first switch."""
        _one_line(super().setup)()

    @classmethod
    def batchStartup(cls, switches, run=None):
        """Starts all switches at once, and returns when the cluster has found them and their links."""
        started = _one_line(super().batchStartup)(switches, run)
        cluster = VantageCluster.running
        first = cluster.replicas[0] if cluster else _network.VantageSwitch.controller
        # A controller on another OpenFlow port is not the replica that serves the default API port.
        address = first.IP() if first and first.port == _cluster.OPENFLOW_PORT else None
        duplicates = _network.duplicate_dpids(switches)
        for duplicate in duplicates:
            _warn(f"\n*** {duplicate}\n")
        if switches and address and not duplicates:
            links = _network.links_between(switches)
            _info(f"\n*** Waiting for the controller to find {len(switches)} switches and {links} links\n")
            missing = _cluster.await_network(address, len(switches), links)
            if missing:
                _warn(f"*** Continuing anyway: {missing}\n")
            else:
                _cluster.store_locations(address, switches)
            _cluster.declare_hosts(address, switches)
            _links.VantageIntf.on_new_bandwidth = lambda: _cluster.store_bandwidths(address, switches)
            _links.VantageIntf.on_new_bandwidth()
            cls._declared_at = address
        return started

    @classmethod
    def batchShutdown(cls, switches, **options):
        """Stops all switches. A cluster that keeps running forgets their bandwidths, and the names of their hosts."""
        if cls._declared_at:
            _cluster.declare_hosts(cls._declared_at, [])
            _cluster.store_bandwidths(cls._declared_at, [])
            _links.VantageIntf.on_new_bandwidth = None
        return super().batchShutdown(switches, **options)


VantageLink = _links.VantageLink
VantageTopo = _topologies.VantageTopo


def validate(options):
    """Takes the machine-wide lock, or exits with the reason. mn calls this with its options before it builds."""
    if os.geteuid():
        raise SystemExit("error: mn needs root: run it with sudo")
    _one_line(_leftovers.LEDGER.claim)()
    VantageCluster.network = options.topo
    # With a listening port per switch, anybody who can reach this machine could program the switches.
    if "--listenport" not in " ".join(sys.argv):
        options.nolistenport = True


def cleanup():
    """Removes what this run created. Replaces mn's own clean-up, which kills processes by name patterns."""
    _leftovers.LEDGER.clean_up()


def findController(*_args, **_kwargs):
    """Returns the controller that mn uses without --controller."""
    return VantageCluster


def _end(number, _frame):
    for other in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):  # Nothing may interrupt the clean-up.
        signal.signal(other, signal.SIG_IGN)
    raise SystemExit(128 + number)


atexit.register(cleanup)
os.register_at_fork(after_in_child=lambda: atexit.unregister(cleanup))  # The network belongs to the parent.
for _signal in (signal.SIGTERM, signal.SIGHUP):
    signal.signal(_signal, _end)

topos = {name: _one_line(build) for name, build in _topologies.TOPOLOGIES.items()}
controllers = {"vantage": VantageCluster, "default": VantageCluster}
switches = {name: VantageSwitch for name in ("vantage", "default", "ovs", "ovsk")}
# mn ignores `links` in a custom file (a comma is missing in its list), but adopts the file's globals.
LINKS = {"default": VantageLink, "tc": VantageLink, "tcu": _links.VantageUserLink, "ovs": _OVSLink}
