"""supervisor [--isolate] [--background] -- FOLDER COMMAND...: the parent process of one job.

It runs the command in the folder and adopts its orphans. When the command ends, or on SIGTERM,
it kills and reaps every descendant. So nothing outlives the job, and the supervisor's resource
usage includes all of the job's processes.
"""

import contextlib
import os
import signal
import sys
import time
from pathlib import Path

from . import namespaces

PR_SET_PDEATHSIG, PR_SET_CHILD_SUBREAPER = 1, 36
SIGNALS = {signal.SIGCHLD, signal.SIGTERM}
# Python and the caller's shell may ignore these, and a job would inherit that.
RESTORED = (signal.SIGPIPE, signal.SIGXFSZ, signal.SIGINT, signal.SIGQUIT, signal.SIGHUP)
GRACE_SECONDS = 5
CANNOT_START = 125


def main(arguments: list[str]) -> int:
    split = arguments.index("--")
    options, (folder, *command) = arguments[:split], arguments[split + 1:]
    signal.pthread_sigmask(signal.SIG_BLOCK, SIGNALS)
    namespaces.LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGTERM, 0, 0, 0)
    os.chdir(folder)
    if "--isolate" in options:
        namespaces.enter()
        if init := os.fork():
            return _relay(init)
        namespaces.LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL, 0, 0, 0)
        namespaces.set_up(Path(os.environ["TMPDIR"]))
    namespaces.LIBC.prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    if "--background" in options:
        os.nice(19)
        with contextlib.suppress(OSError):
            os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
    # A new session would get its own share of the CPU from sched_autogroup, whatever its priority.
    job = os.posix_spawnp(command[0], command, os.environ, setpgroup=0, setsigmask=(),
                          setsigdef=RESTORED)
    try:
        return _wait(job)
    finally:
        _kill_descendants()


def _exit_code(status: int) -> int:
    code = os.waitstatus_to_exitcode(status)
    return code if code >= 0 else 128 - code


def _relay(init: int) -> int:
    while True:
        if signal.sigwait(SIGNALS) == signal.SIGTERM:
            os.kill(init, signal.SIGTERM)
        pid, status = os.waitpid(init, os.WNOHANG)
        if pid:
            return _exit_code(status)


def _wait(job: int) -> int:
    """Reaps children until the job ends, or until its grace period after SIGTERM is over."""
    deadline = None
    while deadline is None or time.monotonic() < deadline:
        pid, status = os.waitpid(-1, os.WNOHANG)
        if pid == job:
            return _exit_code(status)
        received = None if pid else signal.sigtimedwait(SIGNALS, 1)
        if received and received.si_signo == signal.SIGTERM and deadline is None:
            deadline = time.monotonic() + GRACE_SECONDS
            with contextlib.suppress(OSError):
                os.killpg(job, signal.SIGTERM)
    return 128 + signal.SIGKILL


def _kill_descendants() -> None:
    """Kills only direct children, whose IDs cannot be reused. Their children become ours next."""
    with contextlib.suppress(ChildProcessError):
        while True:
            while os.waitpid(-1, os.WNOHANG)[0]:
                pass
            for child in _children():
                with contextlib.suppress(OSError):
                    os.kill(child, signal.SIGKILL)
            signal.sigtimedwait({signal.SIGCHLD}, 0.1)


def _children() -> list[int]:
    children = []
    for folder in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError, IndexError):
            if int((folder / "stat").read_bytes().rpartition(b")")[2].split()[1]) == os.getpid():
                children.append(int(folder.name))
    return children


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except OSError as problem:
        print(f"cannot start the job: {problem}", file=sys.stderr)
        sys.exit(CANNOT_START)
