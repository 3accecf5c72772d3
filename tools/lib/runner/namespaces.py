"""Gives a suite its own network, process IDs, mounts and System V IPC."""

import ctypes
import os
import pwd
import re
import socket
import subprocess
from pathlib import Path

LIBC = ctypes.CDLL(None, use_errno=True)
CLONE_NEWNS, CLONE_NEWIPC, CLONE_NEWPID, CLONE_NEWNET = 0x20000, 0x8000000, 0x20000000, 0x40000000
MS_BIND, MS_REC, MS_PRIVATE = 0x1000, 0x4000, 0x40000

# SDKs look for a local address that is not loopback, some by asking for the default route.
# Both ends of the link are inside the namespace, so no packet can leave it.
ADDRESS = "172.30.255.1"
NETWORK = f"""\
link set lo up
link add test0 type veth peer name test1
address add {ADDRESS}/30 dev test0
link set test0 up
link set test1 up
route add default dev test0
"""
# The rules make a TCP connection to any other address fail at once. Some kernels have neither
# IPv6 nor routing rules, and suites work without them.
OPTIONAL_NETWORK = """\
address add fd00:7e57::1/128 dev test0 nodad
rule add priority 100 ipproto tcp table main suppress_prefixlength 0
rule add priority 101 ipproto tcp unreachable
"""


def enter() -> None:
    """Moves this process to new namespaces. Its next child becomes process 1 there."""
    _check(LIBC.unshare(CLONE_NEWNS | CLONE_NEWIPC | CLONE_NEWPID | CLONE_NEWNET), "unshare")


def set_up(scratch: Path) -> None:
    """Prepares the namespaces. Process 1 calls it."""
    _mount("none", "/", flags=MS_REC | MS_PRIVATE)
    _mount("proc", "/proc", "proc")
    # `ip netns` keeps names in the first folder. JVMs keep files in the second, whatever TMPDIR
    # is, and name them by process IDs, which now repeat between suites.
    for folder in ("/run/netns", f"/tmp/hsperfdata_{pwd.getpwuid(os.geteuid()).pw_name}"):
        Path(folder).mkdir(exist_ok=True)
        _mount("tmpfs", folder, "tmpfs", options="mode=755")
    _keep_lookups_local(scratch)
    set_up_network()


def set_up_network() -> None:
    """Prepares a new network namespace."""
    # Mode 1 generates no link-local addresses. They would become usable a second or two later,
    # which Chromium takes for a change of the network, and it would abort its requests.
    generation = Path("/proc/sys/net/ipv6/conf/default/addr_gen_mode")
    if os.access(generation, os.W_OK):
        generation.write_text("1")
    done = subprocess.run(["ip", "-batch", "-"], input=NETWORK, text=True, capture_output=True,
                          check=False)
    if done.returncode:
        raise OSError(f"ip: {done.stderr.strip()}")
    subprocess.run(["ip", "-force", "-batch", "-"], input=OPTIONAL_NETWORK, text=True,
                   capture_output=True, check=False)


def _keep_lookups_local(scratch: Path) -> None:
    """Names resolve by /etc/hosts or fail at once, also for programs with their own resolver."""
    hosts = f"\n127.0.0.1 localhost\n127.0.0.1 {socket.gethostname()}\n{ADDRESS} muster-test\n"
    edits = {
        "hosts": lambda text: text + hosts,
        "nsswitch.conf": lambda text: re.sub(r"(?m)^hosts:.*$", "", text) + "\nhosts: files\n",
        "resolv.conf": lambda _: "nameserver 127.0.0.1\noptions timeout:1 attempts:1\n",
    }
    for name, edit in edits.items():
        original, copy = Path("/etc", name), scratch / f".{name}"
        if original.exists():
            copy.write_text(edit(original.read_text()))
            copy.chmod(0o644)
            _mount(str(copy), str(original), flags=MS_BIND)


def _mount(source: str, target: str, kind: str = "", flags: int = 0, options: str = "") -> None:
    _check(LIBC.mount(source.encode(), target.encode(), kind.encode(), ctypes.c_ulong(flags),
                      options.encode()), f"mount {target}")


def _check(status: int, what: str) -> None:
    if status:
        raise OSError(f"{what}: {os.strerror(ctypes.get_errno())}")
