"""Starts a job under its supervisor, with its own folders and environment."""

import os
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

from . import sanitizers
from .jobs import Job

PROXIES = ("http_proxy", "https_proxy", "all_proxy", "grpc_proxy")
LOOPBACK = "localhost,127.0.0.1,::1"
# The path of a Unix socket has at most 107 bytes.
TEMPORARY_PATH_MAX = 20


@dataclass(frozen=True)
class Context:
    """What all jobs of a run share."""
    root: Path
    logs: Path
    long: bool
    isolated: bool
    ccache_log: Path

    def log(self, job: Job) -> Path:
        return self.logs / f"{job.name}.log"

    def folder(self, job: Job) -> Path:
        return self.logs / job.name


@dataclass
class Process:
    job: Job
    pid: int
    scratch: Path
    start: float
    charged: float = 0.0  # the seconds that count against its time limit
    stopped_because: str = ""


def namespace_problem() -> str:
    """Why suites cannot have namespaces here, or an empty string if they can."""
    with tempfile.TemporaryDirectory() as scratch:
        done = subprocess.run(_supervised(["--isolate"], Path(scratch), ["true"]), text=True,
                              env={**os.environ, "TMPDIR": scratch}, capture_output=True,
                              check=False)
    if done.returncode == 0:
        return ""
    return done.stderr.strip().removeprefix("cannot start the job: ") or "the probe failed"


def start(job: Job, context: Context, now: float) -> Process:
    shutil.rmtree(context.folder(job), ignore_errors=True)
    context.folder(job).mkdir(parents=True, exist_ok=True)
    scratch = Path(tempfile.mkdtemp(prefix="mt-", dir=_temporary_root()))
    scratch.chmod(0o1777)  # Some peers run as another user.
    environment = _environment(job, context, scratch)
    command = ["bash", str(context.root / job.file)]
    if job.is_step:
        # Two runs in one clone must not run the same step at once.
        command = ["flock", "--close", str(context.root / job.file), *command]
    if job.sanitizer:
        reports = context.folder(job) / sanitizers.REPORT_FOLDER
        reports.mkdir()
        environment["MUSTERD"] = str(context.root / "build" / job.sanitizer / "musterd")
        environment["MUSTER_TEST_SANITIZER_LOG"] = str(reports / "report")
        command = ["bash", "-c", '. "$0" && exec "$@"', sanitizers.OPTIONS, *command]
    options = ["--background"] if job.background else []
    if context.isolated and not job.is_step:
        options.append("--isolate")
    flags = os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_APPEND
    pid = os.posix_spawn(
        sys.executable, _supervised(options, context.root, command), environment, setpgroup=0,
        file_actions=[(os.POSIX_SPAWN_OPEN, 0, os.devnull, os.O_RDONLY, 0),
                      (os.POSIX_SPAWN_OPEN, 1, str(context.log(job)), flags, 0o666),
                      (os.POSIX_SPAWN_DUP2, 1, 2)])
    return Process(job, pid, scratch, now)


def _supervised(options: list[str], folder: Path, command: list[str]) -> list[str]:
    return [sys.executable, "-S", "-m", f"{__package__}.supervisor", *options, "--", str(folder),
            *command]


def _temporary_root() -> str:
    usual = tempfile.gettempdir()
    return usual if len(usual) <= TEMPORARY_PATH_MAX else "/tmp"


def _environment(job: Job, context: Context, scratch: Path) -> dict[str, str]:
    environment = dict(os.environ)
    if not job.is_step:
        environment = {name: value for name, value in environment.items()
                       if name.lower() not in PROXIES}
    for name in ("no_proxy", "NO_PROXY"):
        exempt = os.environ.get(name) or os.environ.get(name.swapcase())
        environment[name] = f"{exempt},{LOOPBACK}" if exempt else LOOPBACK
    # Without cached bytecode, every Python process of every suite compiles its imports again.
    environment.pop("PYTHONDONTWRITEBYTECODE", None)
    environment.setdefault("MUSTERD", str(context.root / "build/release/musterd"))
    environment["CCACHE_STATSLOG"] = str(context.ccache_log)
    if not context.isolated:
        environment.setdefault("MUSTER_TEST_PORTS", f"{tempfile.gettempdir()}/muster-test-ports")
    return environment | {
        "ROOT": str(context.root), "TMPDIR": str(scratch), "PYTHONUNBUFFERED": "1",
        "MUSTER_TEST_JOB": job.name, "MUSTER_TEST_LONG": str(int(context.long)),
        "MUSTER_TEST_LOGS": str(context.folder(job))}
