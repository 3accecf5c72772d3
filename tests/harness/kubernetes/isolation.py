"""Namespaces in which a real kubelet cannot change this machine."""

import contextlib
import os
import socket
import subprocess
from collections.abc import Sequence
from pathlib import Path

from system.cluster.network import run

# The kubelet sets these, unless they already have these values.
KERNEL_SETTINGS = {"vm/overcommit_memory": 1, "vm/panic_on_oom": 0, "kernel/panic": 10,
                   "kernel/panic_on_oops": 1, "kernel/keys/root_maxkeys": 1_000_000,
                   "kernel/keys/root_maxbytes": 25_000_000}
HOST_NAME = "node"


def _kernel_settings() -> list[str]:
    return [Path("/proc/sys", name).read_text() for name in KERNEL_SETTINGS]


def _container_cgroups() -> set[Path]:
    mounts = Path("/sys/fs/cgroup")
    return {Path(group) for top in (*mounts.glob("k8s.io"), *mounts.glob("*/k8s.io"))
            for group, _, _ in os.walk(top)}


def run_isolated(command: Sequence[str], timeout_s: int) -> int:
    """The command must call `prepare` first. Whatever it starts ends with it."""
    settings, cgroups = _kernel_settings(), _container_cgroups()
    try:
        code = subprocess.run(["unshare", "--net", "--mount", "--pid", "--uts", "--ipc",
                               "--kill-child", "--mount-proc", "catatonit", "--", *command],
                              timeout=timeout_s, check=False).returncode
    finally:
        for group in sorted(_container_cgroups() - cgroups, reverse=True):
            with contextlib.suppress(OSError):
                group.rmdir()
    assert _kernel_settings() == settings, "the kernel settings of this machine have changed"
    return code


def prepare(folder: Path) -> None:
    assert os.getppid() == 1 and Path("/proc/1/comm").read_text() == "catatonit\n", (
        "this process must be started by run_isolated")
    socket.sethostname(HOST_NAME)
    for path in ("/run", "/var/lib", "/var/log", "/opt"):
        run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", path)
    # Only the network's settings belong to the namespace, so the others become read-only.
    run("mount", "--bind", "/proc/sys/net", "/proc/sys/net")
    run("mount", "--rbind", "/proc/sys", "/proc/sys")
    run("mount", "-o", "remount,bind,ro", "/proc/sys")
    for name, value in KERNEL_SETTINGS.items():
        copy = folder / name.replace("/", ".")
        copy.write_text(f"{value}\n")
        run("mount", "--bind", str(copy), f"/proc/sys/{name}")
    # The mounts are no longer connected to those of this machine.
    run("mount", "--make-rshared", "/")
