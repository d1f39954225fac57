"""Makes the packages and installs them, each time in a new container. It runs only with './vantage test --release'."""

from __future__ import annotations

import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import pytest
from container import CleanMachine, until
from harness import HOME, LAUNCHER

PAGE = (HOME / "docs" / "start" / "install.md").read_text(encoding="utf-8")
DEADLINE_SECONDS = 600
STUDENT = "runuser -u student --"


@pytest.mark.release
class PackagesTest(unittest.TestCase):
    """What people get who only use Vantage."""

    packages: Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.packages = Path(tempfile.mkdtemp())
        cls.addClassCleanup(shutil.rmtree, cls.packages)
        cls.packages.chmod(0o755)
        subprocess.run([LAUNCHER, "package", cls.packages], check=True, timeout=DEADLINE_SECONDS)
        (cls.packages / "scripts").mkdir()
        shutil.copy(HOME / "scripts" / "run_pages.py", cls.packages / "scripts")

    def setUp(self) -> None:
        machine = CleanMachine(self.packages, DEADLINE_SECONDS)
        self.addCleanup(machine.close)
        self.sh = machine.run
        self.sh(f"! command -v mvn && ! test -e {shlex.quote(LAUNCHER)} && useradd --create-home student")

    def type_page(self, start: str, end: str | None = None) -> None:
        """Types docs/start/install.md from one heading to another, and prints how long that took."""
        part = PAGE[PAGE.index(start) : PAGE.index(end) if end else None]
        lines_before = "\n" * PAGE.count("\n", 0, PAGE.index(start))
        (self.packages / "install.md").write_text(lines_before + part, encoding="utf-8")
        print("\n" + self.sh("python3 scripts/run_pages.py install.md"), file=sys.stderr)

    def test_should_install_use_upgrade_and_remove_the_debian_package(self) -> None:
        places = "/etc /usr/bin /usr/lib/python3 /usr/lib/systemd /usr/share /var/cache /var/lib /var/log"
        traces = f"find {places} -name '*vantage*'; getent passwd; getent group"
        before = self.sh(traces)

        self.type_page("# Install", "## The service")
        self.check_shell()
        self.check_python()
        self.type_page("## The service", "## Upgrade and remove")
        self.check_service()
        self.check_java_app()
        self.check_upgrade()

        self.sh("dpkg --remove vantage; ! systemctl is-active vantage && ! test -e /usr/share/vantage")
        self.sh('test -f /etc/vantage/vantage.conf; test -n "$(ls /var/lib/vantage)"')
        self.type_page("## Upgrade and remove", "## Tar archive")
        self.assertEqual(self.sh(traces), before)

    def test_should_run_from_the_archive_without_java(self) -> None:
        self.sh("mount -t tmpfs tmpfs /usr/lib/jvm; rm -rf /usr/bin/java /etc/java*; ! command -v java")
        self.type_page("## Tar archive")
        self.sh("cd /opt/vantage/python/src; python3 -c 'import vantage_sdn; vantage_sdn.Client().hosts()'")
        self.sh("systemctl stop vantage; mv /opt/vantage ~student/'my tools'")

        vantage = "env VANTAGE_OPTS=-XX:TieredStopAtLevel=1 ~student/'my tools/vantage'"
        self.sh(f"{vantage} warm-up; test -s ~student/*/target/replica.aot")
        self.assertIn('"name" : "netty-handler"', self.sh(f"{vantage} sbom"))
        self.assertIn("needs the sources", self.sh(f"{vantage} test", code=1))
        self.sh(f"{STUDENT} {vantage} run >/tmp/run 2>&1 & " + until("grep ^ready /tmp/run"))
        self.sh("kill $(pgrep -u student java); " + until("! pgrep -u student java"))
        self.assertIn("Open vSwitch in Mininet", self.sh(f"{vantage} demo --topology linear,3"))

    def check_shell(self) -> None:
        """Help, completion and the JVM's caches are there, and nothing runs."""
        self.assertEqual(self.sh("systemctl is-enabled vantage", code=1), "disabled")
        self.assertEqual(self.sh("systemctl is-active vantage", code=3), "inactive")
        manual = self.sh("dpkg-deb --fsys-tarfile *.deb | tar -xO --wildcards '*/vantage-flow-add.1.gz' | zcat")
        self.assertIn(r"\-\-priority", manual)  # from the package: images of containers drop man pages
        self.sh("source /usr/share/bash-completion/completions/vantage; complete -p vantage")
        self.sh("test -s /usr/share/vantage/target/replica.aot")
        self.assertEqual(self.sh("vantage docs"), "file:///usr/share/doc/vantage/html/index.html")

    def check_python(self) -> None:
        """Only an mn that asks for Vantage gets it."""
        program = 'import sys; print(sys.argv[1:], [name for name in sys.modules if "vantage" in name])'
        self.sh(f"echo '{program}' | tee /tmp/mn /tmp/other")
        self.assertEqual(self.sh("python3 /tmp/other --controller vantage"), "['--controller', 'vantage'] []")
        for words in ("--controller=vantage,3", "--switch vantage --controller remote", "--custom own.py --co vantage"):
            self.assertRegex(self.sh(f"python3 /tmp/mn {words}"), r"^\['--custom', '/usr/share/vantage/")
        for words in ("", "--controller remote --pre vantage", "--custom here/vantage.py --controller vantage"):
            self.assertNotIn("/usr/share", self.sh(f"python3 /tmp/mn {words}"))
        self.assertEqual(self.sh("dpkg --verify mininet | grep -v /usr/share/ || :"), "")

    def check_service(self) -> None:
        """Whoever needs the service's ports learns how to get them."""
        self.assertEqual(self.sh("ps -o user= -p $(systemctl show --value -p MainPID vantage)"), "vantage")
        for command in (f"{STUDENT} vantage run", f"{STUDENT} vantage cluster start", "mn --controller vantage,3"):
            self.assertIn("'sudo systemctl stop vantage'", self.sh(command, code=1))

    def check_upgrade(self) -> None:
        """The service restarts, with its data and its edited configuration."""
        self.sh("vantage seer strategy rtt-only; echo '# mine' >>/etc/vantage/vantage.conf")
        process = self.sh("systemctl show -p MainPID vantage")
        # Without the right to make namespaces, as in Docker, the package goes without the JVM's caches.
        self.sh("setpriv --bounding-set -sys_admin dpkg -i vantage_*.deb; grep '# mine' /etc/vantage/vantage.conf")
        self.assertNotEqual(self.sh("systemctl show -p MainPID vantage"), process)
        self.sh(until("vantage seer strategy | grep 'strategy rtt-only'"))

    def check_java_app(self) -> None:
        """Maven, with its plugins but nothing of Vantage, builds a new app that the service accepts."""
        maven = Path(shutil.which("mvn") or "").resolve()
        self.sh(f"umount ~/.m2 {maven.parent.parent}; rm -rf ~/.m2/repository/io/vantage")
        options = "JAVA_HOME=$(/usr/share/vantage/scripts/find-java javac) MAVEN_OPTS=-XX:TieredStopAtLevel=1"
        self.sh(f"cd /tmp; vantage app new mine; cd mine; {options} {maven} -B -q verify")
        self.sh("vantage app install /tmp/mine/target/mine-1.0.jar")
