"""Follows the procedures for several machines in docs/operations, in containers with systemd and the Debian package.

The commands come from the pages. Only what a page describes in words, such as copying files, is written here. The
tests run in order on one site. test_pages_live.py runs the procedures for a single machine.
"""

from __future__ import annotations

import contextlib
import re
import shlex
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from container import CleanMachine, until
from harness import LAUNCHER, printed
from machines import run
from namespaces import own_network

pytestmark = pytest.mark.release

HEALTHY = until("curl -fs http://127.0.0.1:8181/health")
DENIED = "ip,ip_dst=10.0.9.1"
HAS_DENIAL = until("ovs-ofctl dump-flows br0 | grep 10.0.9.1")


class Server(CleanMachine):
    """A machine with the package, at the address 192.0.2.NUMBER."""

    def __init__(self, number: int, packages: Path) -> None:
        super().__init__(packages, timeout_seconds=300)
        self.name, self.folder = f"r{number}", "/srv"
        namespace = self.run("stat -Lc %i /proc/self/ns/net")
        pid = run(f"lsns --noheadings --output PID {namespace}").split()[0]
        run(f"ip link add {self.name} up master bridge type veth peer name eth0 netns {pid}")
        self.run(f"ip address add 192.0.2.{number}/24 dev eth0; ip link set eth0 up; ip link set lo up")
        self.run("echo 127.0.0.1 localhost $HOSTNAME >/etc/hosts; ln -s /mnt/*.deb /srv")

    def type(self, script: str, code: int = 0) -> str:
        return self.run(f"cd {self.folder}\n{script}", code)

    def receive(self, source: Server, files: str) -> None:
        source.type(f"tar -czSf /tmp/files {files}")
        size = int(source.run("stat -c %s /tmp/files"))
        self.run("rm -f /tmp/received")
        for block in range(size // 65536 + 1):  # The length of a command is limited.
            text = source.run(f"dd if=/tmp/files bs=64K skip={block} count=1 status=none | base64")
            self.run(f"echo '{text}' | base64 -d >>/tmp/received")
        self.type("tar -xf /tmp/received")

    def install_files(self) -> None:
        self.type(printed("deploy", "install -m 644").replace("r1", self.name))

    def lose_disk(self) -> None:
        self.type(printed("deploy", "-mindepth 1 -delete"))


class Site:
    """Three replicas, and the operator's own machine, which also has the switch and is the spare machine r4."""

    def __init__(self, servers: list[Server]) -> None:
        *self.replicas, self.own = servers
        self.first = self.replicas[0]

    def create_cluster(self, folder: str, options: str = "") -> None:
        self.own.folder = f"/srv/{folder}"
        self.own.run(f"mkdir {self.own.folder}")
        self.own.type(re.findall(r"vantage cluster init .*", printed("deploy", "mkdir my-cluster"))[0] + options)
        for replica in self.replicas:
            replica.receive(self.own, f"{replica.name}.* ca.crt admin.token")

    def on_all(self, *scripts: str) -> None:
        for script in scripts:
            for replica in self.replicas:
                replica.type(script)

    def start(self) -> None:
        self.on_all(printed("deploy", "sudo systemctl enable --now vantage\n"), printed("deploy", "until curl"))

    def connect_switch(self) -> None:
        self.own.type(printed("deploy", "certificate switch rack1") + printed("deploy", "set-ssl"))

    def check(self) -> None:
        """Each replica has the denial, and the switch gets it back when it is deleted there."""
        self.on_all(HEALTHY, f"vantage flow list | grep -F {DENIED}")
        self.own.run(f"ovs-ofctl del-flows br0 {DENIED}; {HAS_DENIAL}")


@pytest.fixture(scope="module", name="site")
def deployed_site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    packages = tmp_path_factory.mktemp("packages")
    packages.chmod(0o755)
    subprocess.run([LAUNCHER, "package", packages], check=True)
    with own_network(), contextlib.ExitStack() as cleanup:
        run("ip link add bridge up type bridge")
        site = Site([cleanup.enter_context(contextlib.closing(Server(number, packages))) for number in (1, 2, 3, 4)])
        for server in [*site.replicas, site.own]:
            server.type(printed("deploy", "apt install"))
        site.create_cluster("my-cluster")
        for replica in site.replicas:
            replica.install_files()
        site.start()
        site.own.run("mkdir -p /run/openvswitch; cd /etc/openvswitch; ovsdb-tool create")
        site.own.run(
            "ovsdb-server --remote=punix:/run/openvswitch/db.sock --pidfile --detach; ovs-vswitchd --pidfile --detach"
        )
        site.own.run("ovs-vsctl add-br br0 -- set bridge br0 datapath_type=netdev")
        site.connect_switch()
        site.own.run(until("ovs-vsctl show | grep -c 'is_connected: true' | grep 3"))
        site.first.type(f"vantage flow add br0 --match {DENIED} --actions drop")
        yield site


def test_should_replace_a_machine(site: Site) -> None:
    site.first.lose_disk()
    site.first.run("systemctl start vantage")
    site.check()


def test_should_upgrade_and_roll_back(site: Site) -> None:
    replica = site.replicas[1]
    replica.type("dpkg-deb -R /mnt/*.deb new; sed -i 's/^Version: .*/&+1/' new/DEBIAN/control")
    replica.type("dpkg-deb -Znone -b new vantage_NEW_all.deb; vantage cluster upgrade hold")
    upgrade = printed("upgrade", "replica drain")
    for steps in (upgrade, upgrade.replace("./vantage_NEW_all.deb", "--yes --allow-downgrades /mnt/*.deb")):
        before = replica.run("systemctl show -p MainPID vantage")
        replica.type(steps)
        assert replica.run("systemctl show -p MainPID vantage") != before
    site.check()


def test_should_go_on_with_the_last_disk(site: Site) -> None:
    for lost in site.replicas[1:]:
        lost.lose_disk()
    site.first.type(printed("backup", "backup --stale") + printed("backup", "tar -c"))
    for lost in site.replicas[1:]:
        lost.receive(site.first, "intact.tar")
        lost.type(printed("backup", "tar -x"))
    site.start()
    site.check()


def test_should_renew_certificates(site: Site) -> None:
    before = site.first.type("vantage certificate list --json | md5sum")
    site.own.type(printed("security", "certificate renew"))
    for replica in site.replicas:
        replica.receive(site.own, f"{replica.name}.crt")
        replica.install_files()
    site.first.run(until(f"vantage certificate list --json | md5sum | grep -vF '{before}'"))
    site.check()


def test_should_replace_the_authority(site: Site) -> None:
    site.create_cluster("new-authority")
    for step in printed("security", "tee -a").splitlines():
        for replica in site.replicas:
            replica.type(step.replace("r1", replica.name))
            replica.run(HEALTHY)
    site.connect_switch()
    site.check()


def test_should_replace_a_lost_cluster_with_one_that_serves_other_machines(site: Site) -> None:
    site.first.type("vantage backup monday.backup")
    site.create_cluster("new-cluster", " --remote-api")
    for replica in site.replicas:
        replica.lose_disk()
        replica.install_files()
    site.start()
    site.connect_switch()
    site.first.run(until("vantage alarm list | grep 'drop rules of another cluster'"))
    site.own.run(HAS_DENIAL)
    site.first.type("vantage restore monday.backup")
    site.check()
    assert "r3" in site.own.type(printed("security", "VANTAGE_CA").replace("...", "$(cat admin.token)"))


def test_should_add_a_replica_and_use_its_name_again_for_a_replacement(site: Site) -> None:
    spare = site.own
    spare.type(printed("scale", "certificate issue") + "cp r1.conf r4.conf")
    spare.type(f"echo {shlex.quote(printed('scale', 'join = true'))} >>r4.conf")
    spare.install_files()
    answers = "systemctl start vantage; " + until("curl -s http://127.0.0.1:8181/health")
    spare.run(answers)
    add, replace = printed("scale", "replica replace").splitlines()
    assert "replicas: r1, r2, r3, r4" in site.first.type(add)

    site.first.type("vantage replica drain r4; vantage replica remove r4")
    assert "r4 has the data of a removed replica" in site.first.type(add, code=1)
    spare.lose_disk()
    spare.run(answers)
    site.replicas[1].lose_disk()
    assert "replicas: r1, r3, r4" in site.first.type(replace)
    assert "drained" not in site.first.type("vantage replica list")

    site.first.run("systemctl stop vantage")
    site.replicas = [site.replicas[2], spare]
    site.check()
