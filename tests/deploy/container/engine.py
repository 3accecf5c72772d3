"""Podman with its own storage, network and control group, which all end with the suite."""

import contextlib
import ctypes
import json
import os
import secrets
import shutil
import socket
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from deploy.container.storage import driver
from harness.support import commands
from harness.support.server import ROOT, wait_until

IMAGE = "localhost/muster:latest"
DEADLINE_S = 180
LOGS = Path(os.environ.get("MUSTER_TEST_LOGS", ROOT / "build/test-logs"))
CGROUP = f"/muster-test-{secrets.token_hex(6)}"
CLONE_NEWNS, CLONE_NEWNET = 0x20000, 0x40000000
NAME_SERVER = "172.30.254.53"
Word = str | Path


def attempt(*command: Word, stdin: str = "") -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, input=stdin, capture_output=True, text=True, check=False,
                          timeout=DEADLINE_S)


def run(*command: Word, stdin: str = "") -> str:
    return commands.run(*command, input=stdin, timeout_s=DEADLINE_S)


def podman(*arguments: Word, stdin: str = "") -> str:
    return run("podman", *arguments, stdin=stdin)


def inspect(name: str) -> Any:
    return json.loads(podman("inspect", name))[0]


def log_of(container: str) -> str:
    done = attempt("podman", "logs", container)
    return done.stdout + done.stderr


def keep_log(container: str) -> None:
    LOGS.mkdir(parents=True, exist_ok=True)
    with (LOGS / f"{container}.log").open("a") as file:
        file.write(log_of(container))


@contextlib.contextmanager
def removed_afterwards(container: str) -> Iterator[None]:
    try:
        yield
    finally:
        keep_log(container)
        podman("rm", "--force", "--time=0", "--volumes", container)


def is_healthy(container: str) -> bool:
    """Runs the image's health check. Without systemd, podman does not run it by itself."""
    return attempt("podman", "healthcheck", "run", container).returncode == 0


def _start_name_server(folder: Path) -> None:
    """It knows no names. Podman's DNS server forwards unknown names to it, and would respond to
    nobody while it waits for a server that is unreachable."""
    run("ip", "address", "add", f"{NAME_SERVER}/32", "dev", "lo")
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind((NAME_SERVER, 53))

    def respond_with_nxdomain() -> None:
        while True:
            query, client = server.recvfrom(4096)
            with contextlib.suppress(OSError):
                server.sendto(query[:2] + b"\x81\x83" + query[4:], client)
    threading.Thread(target=respond_with_nxdomain, daemon=True).start()
    (folder / "resolv.conf").write_text(f"nameserver {NAME_SERVER}\n")
    target = Path("/etc/resolv.conf").resolve()
    if target.is_relative_to("/run"):
        target.parent.mkdir(parents=True, exist_ok=True)
        target.touch()
    run("mount", "--bind", folder / "resolv.conf", target)


def _isolate(folder: Path) -> None:
    """Bridges, firewall rules and mounts vanish with these namespaces, and no packet leaves."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS | CLONE_NEWNET):
        raise OSError(f"cannot create namespaces: {os.strerror(ctypes.get_errno())}")
    run("mount", "--make-rprivate", "/")
    run("ip", "link", "set", "lo", "up")
    # Podman writes to these, whatever its settings say.
    for shared in ("/run", "/dev/shm", "/var/lib/containers"):
        Path(shared).mkdir(exist_ok=True)
        run("mount", "-t", "tmpfs", "tmpfs", shared)
    _start_name_server(folder)
    (folder / "storage.conf").write_text(
        f"[storage]\ndriver = '{driver(folder)}'\n"
        f"graphroot = '{folder}/store'\nrunroot = '/run/store'\n")
    # crun refuses hosts that have both versions of control groups.
    (folder / "containers.conf").write_text(
        "[containers]\ndefault_ulimits = []\nlog_driver = 'k8s-file'\n"
        f"[network]\nnetwork_backend = 'netavark'\nnetwork_config_dir = '{folder}/networks'\n"
        "[engine]\nruntime = 'runc'\ncgroup_manager = 'cgroupfs'\nevents_logger = 'file'\n")
    os.environ.update(CONTAINERS_CONF=f"{folder}/containers.conf",
                      CONTAINERS_STORAGE_CONF=f"{folder}/storage.conf")


def _probe(folder: Path) -> None:
    """Runs a static program, so that a fault in Muster's image cannot look like a skip."""
    (folder / "probe").mkdir()
    shutil.copy("/usr/bin/catatonit", folder / "probe")
    podman("run", "--rm", "--cgroup-parent", CGROUP, "--memory=64m", "--rootfs", folder / "probe",
           "/catatonit", "--version")


def _remove_cgroups() -> bool:
    """False while a process is still in one of them."""
    def tops() -> list[Path]:
        mounts = Path("/sys/fs/cgroup")
        return [*mounts.glob(CGROUP[1:]), *mounts.glob(f"*{CGROUP}")]
    for top in tops():
        for group, _, _ in os.walk(top, topdown=False):
            with contextlib.suppress(OSError):
                Path(group).rmdir()
    return not tops()


@contextlib.contextmanager
def _cleaned_up(folder: Path) -> Iterator[None]:
    try:
        yield
    finally:
        attempt("podman", "rm", "--all", "--force", "--time=0")
        attempt("umount", "--recursive", "--lazy", folder / "store/overlay")
        wait_until(_remove_cgroups, DEADLINE_S, f"the control group {CGROUP} is empty", 0.1)


def start(stack: contextlib.ExitStack) -> str:
    """Podman works until the stack closes. Returns why containers cannot run here, or ""."""
    folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="podman-")))
    try:
        _isolate(folder)
        stack.enter_context(_cleaned_up(folder))
        _probe(folder)
    except (AssertionError, OSError) as problem:
        return f"containers cannot run here ({' '.join(str(problem).split())})"
    return ""


def load(archive: Word) -> None:
    podman("load", "--quiet", "--input", archive)
