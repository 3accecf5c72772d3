"""container.py SPEC: runs one container, as a runtime such as runc would.

SPEC is a JSON file that pod.py writes. The command becomes process 1 of new namespaces, in a root
that holds only the given mounts. This process passes SIGTERM on and exits with the command's code.
"""

import ctypes
import json
import os
import signal
import socket
import sys
from pathlib import Path
from typing import Any

LIBC = ctypes.CDLL(None, use_errno=True)
CLONE_NEWNS, CLONE_NEWUTS, CLONE_NEWIPC = 0x20000, 0x4000000, 0x8000000
CLONE_NEWPID, CLONE_NEWNET = 0x20000000, 0x40000000
MS_RDONLY, MS_REMOUNT, MS_BIND, MS_REC, MS_PRIVATE = 0x1, 0x20, 0x1000, 0x4000, 0x40000
PR_SET_PDEATHSIG, PR_SET_NO_NEW_PRIVS = 1, 38


def check(status: int, what: str) -> None:
    if status:
        raise OSError(f"{what}: {os.strerror(ctypes.get_errno())}")


def mount(source: str, target: Path, kind: str = "", flags: int = 0, options: str = "") -> None:
    check(LIBC.mount(source.encode(), bytes(target), kind.encode(), ctypes.c_ulong(flags),
                     options.encode()), f"mount {target}")


def prctl(option: int, value: int) -> None:
    check(LIBC.prctl(option, *map(ctypes.c_ulong, (value, 0, 0, 0))), f"prctl {option}")


def build_root(spec: dict[str, Any]) -> Path:
    root = Path(spec["root"])
    mount("none", Path("/"), flags=MS_REC | MS_PRIVATE)
    mount("tmpfs", root, "tmpfs", options="mode=755")
    for folder in ("dev/shm", "etc", "proc", "run", "var"):
        (root / folder).mkdir(parents=True)
    mount("tmpfs", root / "dev/shm", "tmpfs")
    mount("proc", root / "proc", "proc")
    (root / "var/run").symlink_to("../run")
    (root / "etc/hosts").symlink_to("/run/dns/hosts")
    (root / "etc/host.conf").write_text("multi on\n")
    (root / "etc/nsswitch.conf").write_text("hosts: files\n")
    for path, (source, read_only) in sorted(spec["mounts"].items()):
        target = root / path.lstrip("/")
        target.parent.mkdir(parents=True, exist_ok=True)
        if Path(source).is_dir():
            target.mkdir(exist_ok=True)
        else:
            target.touch()
        mount(source, target, flags=MS_BIND)
        if read_only:
            mount("none", target, flags=MS_REMOUNT | MS_BIND | MS_RDONLY)
    if spec["read_only"]:
        mount("none", root, flags=MS_REMOUNT | MS_BIND | MS_RDONLY)
    return root


def become_command(spec: dict[str, Any]) -> None:
    check(LIBC.unshare(CLONE_NEWNS | CLONE_NEWUTS | CLONE_NEWIPC), "unshare")
    socket.sethostname(spec["hostname"])
    os.umask(0o022)
    os.get_exec_path()  # It imports a module, which is impossible in the new root.
    os.chroot(build_root(spec))
    os.chdir("/")
    os.setgroups(spec["groups"])
    os.setgid(spec["gid"])
    os.setuid(spec["uid"])
    prctl(PR_SET_NO_NEW_PRIVS, 1)
    prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    signal.pthread_sigmask(signal.SIG_SETMASK, [])
    os.execvpe(spec["command"][0], spec["command"], spec["environment"])


def main() -> int:
    spec = json.loads(Path(sys.argv[1]).read_text())
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    check(LIBC.setns(os.open(spec["network"], os.O_RDONLY), CLONE_NEWNET), "setns")
    check(LIBC.unshare(CLONE_NEWPID), "unshare")
    child = os.fork()
    if child == 0:
        become_command(spec)
    signal.signal(signal.SIGTERM, lambda *_: os.kill(child, signal.SIGTERM))
    signal.pthread_sigmask(signal.SIG_SETMASK, [])
    code = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    return code if code >= 0 else 128 - code


if __name__ == "__main__":
    sys.exit(main())
