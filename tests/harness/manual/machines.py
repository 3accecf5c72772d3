"""The workstation and the hosts of the guides, as namespaces that no traffic can leave."""

import contextlib
import subprocess
import tempfile
from pathlib import Path

from harness.manual.commands import PROGRAMS
from harness.support.commands import attempt, run
from harness.support.server import ROOT

NODES = ("10.0.0.1", "10.0.0.2", "10.0.0.3")
SPARE_HOSTS = ("10.0.0.4", "10.0.0.5", "10.0.0.6")
WORKSTATION_ADDRESSES = [f"10.0.0.{number}" for number in range(100, 111)]
PACKAGE = "muster_VERSION_amd64.deb"


def can_create_machines() -> bool:
    return (not attempt("unshare", "--net", "--mount", "true").returncode
            and "overlay" in Path("/proc/filesystems").read_text())


class Machine(contextlib.ExitStack):
    """Its changes to /etc, /usr and the `empty` folders are private."""

    def __init__(self, name: str, empty: list[str], unshare_options: list[str]) -> None:
        super().__init__()
        scratch = self.enter_context(tempfile.TemporaryDirectory())
        holder = self.enter_context(subprocess.Popen(
            ["unshare", "--net", "--mount", "--uts", *unshare_options,
             Path(__file__).with_name("machine.sh"), name, scratch, ROOT, PROGRAMS,
             Path("/proc/self/ns/mnt").readlink(), "/run", "/var/log", "/var/backups", *empty],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        assert holder.stdout and holder.stdout.readline(), f"cannot set up the machine {name}"
        self.pid = holder.pid
        self.root = Path(f"/proc/{self.pid}/root")
        self.inside = ["nsenter", f"--target={self.pid}", "--net", "--mount", "--uts"]

    def ip(self, *commands: str) -> None:
        run(*self.inside, "ip", "-batch", "-", input="\n".join(commands))


class Workstation(Machine):
    def __init__(self) -> None:
        super().__init__("workstation", [], [])
        # Without an address of its own, the bridge would change it when a host is added.
        self.ip("link set lo up", "link add hub address 02:00:00:00:01:00 type bridge",
                *(f"address add {address}/24 dev hub" for address in WORKSTATION_ADDRESSES),
                "link set hub up", "route add default dev hub")


class Host(Machine):
    """The workstation reaches it with `ssh`. Closing it ends its processes and saves its log."""

    def __init__(self, workstation: Workstation, address: str, log: Path) -> None:
        number = address.rpartition(".")[2]
        name = f"host{number}"
        super().__init__(name, ["/var/lib", "/root", "/tmp", "/srv", "/mnt"],
                         ["--pid", "--kill-child", "--mount-proc"])
        workstation.ip(f"link add {name} type veth peer name eth0 netns {self.pid}",
                       f"link set {name} master hub up")
        self.callback(workstation.ip, f"link del {name}")
        # The others still have the hardware address of an earlier host in their caches.
        self.ip("link set lo up", f"link set eth0 address 02:00:00:00:00:0{number} up",
                f"address add {address}/24 dev eth0", "route add default dev eth0")
        (self.root / "root" / PACKAGE).touch()
        entry = workstation.root / f"run/host-{address}"
        entry.write_text(str(self.pid))
        self.callback(entry.unlink)
        self.callback(self._save_journal, log)

    def _save_journal(self, log: Path) -> None:
        if (journal := self.root / "run/muster.journal").exists():
            log.write_bytes(journal.read_bytes())
