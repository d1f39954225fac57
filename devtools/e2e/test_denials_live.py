"""No packet reaches a host that a policy denies, whatever rules, apps, handlers and intents do with it. Needs root.

Each seed draws policies and ways to forward, and starts them in a random order on real Open vSwitch. Without handlers,
`policy test` and `trace` must also agree with the packets. VANTAGE_SEEDS=7,8 tries other seeds.
"""

import itertools
import random
from contextlib import ExitStack
from dataclasses import replace
from functools import partial

import pytest
from dummy_network import BROADCAST, HOST_PORTS, Datagram, DummyNetwork
from dummy_switches import dummy_switches
from harness import REPLICAS, await_convergence, await_discovery, eventually, vantage
from live_network import SEEDS
from random_policies import PORTS, VIRTUAL_IP, VIRTUAL_MAC, Forwarding, Policies
from shared_cluster import forget_network
from vantage_sdn import App, Client
from vantage_sdn.rest import Replicas

pytestmark = [pytest.mark.slow, pytest.mark.cluster(replicas=1, scope="module")]

SERIALS = itertools.count(1)
GROUP_DESTINATIONS = [(BROADCAST, "10.0.0.255"), ("01:00:5e:01:01:01", "239.1.1.1"), (VIRTUAL_MAC, VIRTUAL_IP)]


@pytest.fixture(autouse=True)
def real_controller(monkeypatch):
    """The tests of the Python package, in the same process, keep all apps away from real controllers."""
    monkeypatch.setattr(Replicas, "simulated_url", None)


@pytest.fixture(scope="module")
def ovs():
    with dummy_switches() as switches:
        yield switches


class Trial(ExitStack):
    """The network of one seed, with all that runs in it."""

    def __init__(self, ovs, seed, is_traceable):
        super().__init__()
        self.chance, self.is_traceable = random.Random(seed), is_traceable
        self.callback(forget_network)
        # A ring of four has equal paths, of which a trace reports the worst, and a packet takes any.
        sizes = (1, 2, 3, 3 if is_traceable else 4)
        self.net = self.enter_context(DummyNetwork(ovs, self.chance.choice(sizes)))
        self.policies = Policies(self.chance, self.net.hosts)
        self.draw = Forwarding(self.chance, self.net, is_traceable)
        self.story, self.senders = [], {}

    def discover(self):
        await_discovery(REPLICAS[:1], len(self.net.switches), len(self.net.links))
        await_convergence()
        for host in self.net.hosts:
            self.net.send(host, host.announcement())
        eventually(lambda: len(vantage("hosts")["hosts"]) == len(self.net.hosts), "all hosts")

    def start(self):
        self.discover()
        steps = [partial(self.start_policy, *each) for each in self.policies.settings.items()]
        steps += [self.add_rules, self.add_rules]
        optional = [self.start_app, self.add_intent, *[self.add_tunnel] * bool(self.net.links)]
        optional += [self.fail_link] * (len(self.net.links) > 2) + [self.start_handler] * (not self.is_traceable)
        steps += [step for step in optional if self.chance.random() < 0.6]
        steps += [self.stop_forwarding] * (not self.is_traceable and self.chance.random() < 0.2)
        for step in self.chance.sample(steps, len(steps)):
            step()
        await_convergence()
        self.net.appctl("revalidator/purge")

    def post(self, path, body, method="POST"):
        self.story.append(f"{method} {path} {body}")
        return vantage(path, method, body)

    def start_policy(self, app, settings):
        self.post(f"apps/{app}/state", {"state": "running"}, "PUT")
        self.post(f"apps/{app}/settings", settings, "PUT")
        self.callback(await_convergence)
        self.callback(vantage, f"apps/{app}/settings", "PUT", {key: [] for key in settings})

    def stop_forwarding(self):
        self.post("apps/forwarding/state", {"state": "stopped"}, "PUT")
        await_convergence()
        self.post("flows?owner=forwarding", None, "DELETE")
        self.callback(vantage, "apps/forwarding/state", "PUT", {"state": "running"})

    def add_group(self, owner, dpid):
        number, kind = self.draw.priority(), self.chance.choice(["all", *["select"] * (not self.is_traceable)])
        buckets = [self.draw.output(dpid, from_host=True) for _ in range(2)]
        self.story.append(f"group {number} on s{dpid}: {kind} {buckets}")
        Client(owner).add_group(dpid, number, kind, buckets)
        return number

    def add_rules(self):
        dpid = self.chance.choice(self.net.switches)
        groups = [self.add_group("cli", dpid)]
        self.add_text(dpid, "\n".join(self.draw.rule(dpid, groups, tables=(0, 1, 3, 5)) for _ in range(4)))

    def add_text(self, dpid, text):
        self.post(f"switches/{dpid}/flows/text?wait=ADDED", {"text": text, "owner": "cli"})

    def add_tunnel(self):
        for dpid, rule in self.draw.tunnel(self.chance.choice(self.net.links)).items():
            self.add_text(dpid, rule)

    def start_app(self):
        dpid = self.chance.choice(self.net.switches)
        text = "\n".join(self.draw.rule(dpid, [self.add_group("rules", dpid)]) for _ in range(3))
        self.story.append(f"app on s{dpid}: {text}")
        Client("rules").add_flows(dpid, text)

    def start_handler(self):
        app, in_port = App("handler"), self.chance.choice(HOST_PORTS)
        actions = {dpid: self.draw.output(dpid, from_host=True) for dpid in self.net.switches}
        sender, receiver = self.chance.sample(self.net.hosts, 2)
        self.story.append(f"handler for port {in_port}: {actions}")
        app.on_packet_in(f"udp,in_port={in_port},udp_dst=53")(lambda packet: packet.output(actions[packet.switch]))
        app.on_packet_in(f"udp,in_port={in_port},udp_dst=80")(lambda packet: None)
        app.start()
        self.callback(app.stop)
        self.send_for = lambda: app.packet_out(receiver.switch, receiver.port, self.datagram(sender, receiver).frame())

    def send_for(self):
        """With a handler, its app sends a packet in the name of a host."""

    def add_intent(self):
        source, *targets = (f"{host.switch}/{host.port}" for host in self.chance.sample(self.net.hosts, 3))
        self.post("intents/stream", {"type": "multi-point", "ingress": [source], "egress": targets}, "PUT")
        self.callback(vantage, "intents/stream", "DELETE")

    def fail_link(self):
        link = self.chance.choice(self.net.links)
        self.story.append(f"link {link} fails")
        await_convergence()
        self.net.cut(link)
        await_discovery(REPLICAS[:1], len(self.net.switches), len(self.net.links) - 1)

    def datagram(self, sender, receiver, dport=PORTS[0]):
        mac, ip = receiver if isinstance(receiver, tuple) else (receiver.mac, receiver.ip)
        serial = next(SERIALS)
        self.senders[serial] = sender
        return Datagram(serial, sender.mac, mac, sender.ip, ip, 1024 + serial % 60_000, dport)

    def send(self, sender, datagram):
        self.net.send(sender, datagram.frame())
        return datagram

    def accepted(self, sent):
        """Returns the hosts that would accept a copy of a datagram, each with that copy."""
        return [(host, copy) for host, copy in self.net.received() if copy.serial == sent.serial and copy.is_for(host)]

    def answered(self, reply):
        """Returns the copies of a reply that the socket of the request would accept."""
        return [copy for _, copy in self.accepted(reply) if (copy.dst, copy.dport) == (reply.dst, reply.dport)]

    def drain(self):
        """Waits for the packets on their way. Each command takes a round of Open vSwitch's loop, and so one hop."""
        for _ in range(2):
            if not self.is_traceable:
                await_convergence()
            for _ in range(4 * len(self.net.switches)):
                self.net.appctl("version")

    def explain(self, faults):
        return "\n".join([*self.story, *map(str, faults[:8])])


@pytest.mark.parametrize("seed", SEEDS)
def test_should_keep_all_packets_from_denied_hosts(ovs, seed):
    with Trial(ovs, seed, is_traceable=False) as trial:
        trial.start()
        hosts = trial.net.hosts
        trial.send_for()
        for sender, receiver, dport in itertools.product(hosts, [*hosts, *GROUP_DESTINATIONS], PORTS):
            if sender != receiver:
                trial.send(sender, trial.datagram(sender, receiver, dport))
        trial.drain()

        leaks = [
            (host, copy)
            for host, copy in trial.net.received()
            # The controller may still have held a packet of the previous network, which has no sender here.
            if host != (sender := trial.senders.get(copy.serial, host)) and trial.policies.denies(sender, host, copy)
        ]
        assert not leaks, trial.explain(leaks)


@pytest.mark.parametrize("seed", SEEDS)
def test_should_predict_the_packets(ovs, seed):
    with Trial(ovs, seed, is_traceable=True) as trial:
        trial.start()
        pairs = list(itertools.permutations(trial.net.hosts, 2))
        faults, lost = [], []
        for sender, receiver in trial.chance.sample(pairs, min(20, len(pairs))):
            dport = trial.chance.choice(PORTS)
            kind = f"udp/{dport}"
            traced = vantage(f"trace?from={sender.ip}&to={receiver.ip}&traffic={kind}")["onSwitches"]
            lines = [f"{sender.ip} to {receiver.ip} {kind}: {outcome}" for outcome in ("allowed", "denied")]
            allowed, denied = (each["passed"] for each in vantage("policy/tests", "POST", {"tests": lines})["results"])
            request = trial.send(sender, trial.datagram(sender, receiver, dport))
            if (allowed and not traced["works"]) or (denied and traced["packet"]["arrives"]):
                faults.append(("policy test and trace differ", lines, traced))
            if not traced["packet"]["arrives"]:
                lost.append((trial.accepted, request, traced["packet"]["reason"]))
                continue
            eventually(partial(trial.accepted, request), trial.explain([request, traced]))
            trial.drain()
            answers = [
                trial.send(host, replace(trial.datagram(host, sender, copy.sport), sport=copy.dport))
                for host, copy in trial.accepted(request)
                if (host, copy.dport) == (receiver, dport)
            ]
            if allowed and traced["works"]:
                eventually(lambda sent=answers: any(map(trial.answered, sent)), trial.explain([request, traced]))
            elif len(answers) == len(trial.accepted(request)):
                lost += [(trial.answered, answer, traced["reply"]["reason"]) for answer in answers]
        trial.drain()

        faults += [(sent, reason, copies(sent)) for copies, sent, reason in lost if copies(sent)]
        assert not faults, trial.explain(faults)


@pytest.mark.parametrize(
    ("app", "settings"),
    [("acl", {"rules": ["deny src=10.0.0.1 dst=10.0.0.3"]}), ("segments", {"segments": ["a ports=1/1,1/2"]})],
)
def test_should_switch_normally_without_the_app_forwarding(ovs, app, settings):
    with Trial(ovs, seed=2, is_traceable=False) as trial:
        sender, receiver, denied = trial.net.hosts
        trial.discover()
        trial.stop_forwarding()
        trial.start_policy(app, settings)
        trial.add_text(1, "actions=normal")
        await_convergence()

        def receivers(sent):
            eventually(lambda: any(copy.serial == sent.serial for _, copy in trial.net.received()), str(sent))
            trial.drain()
            return [host for host, copy in trial.net.received() if copy.serial == sent.serial]

        assert receivers(trial.send(sender, trial.datagram(sender, (VIRTUAL_MAC, VIRTUAL_IP)))) == [receiver]
        assert denied not in receivers(trial.send(receiver, trial.datagram(receiver, sender)))
        assert receivers(trial.send(sender, trial.datagram(sender, receiver))) == [receiver]


def test_should_leave_the_broadcasts_of_other_senders_to_the_vlans_of_the_switch(ovs):
    with Trial(ovs, seed=2, is_traceable=True) as trial:
        sender, neighbour, stranger = trial.net.hosts
        trial.discover()
        for host, vlan in (sender, 10), (neighbour, 10), (stranger, 20):
            ovs.run("ovs-vsctl", "set", "port", f"s1-eth{host.port}", f"tag={vlan}")
        trial.start_policy("acl", {"rules": [f"deny src={neighbour.ip} dst=10.7.0.0/16"]})
        trial.add_text(1, "actions=normal")
        await_convergence()

        trial.send(sender, trial.datagram(sender, GROUP_DESTINATIONS[0]))
        eventually(trial.net.received, "the broadcast")
        trial.drain()

        assert [host for host, _ in trial.net.received()] == [neighbour]
