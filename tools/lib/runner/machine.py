"""The cores and the memory that this process may use."""

import math
import os
import re
from collections.abc import Iterator
from pathlib import Path

from .schedule import Limits

GIB = 1 << 30
SUITES_PER_CORE = 6
MEMORY_PER_SUITE = 1.5 * GIB
MEMORY_RESERVE = 1.5 * GIB


def limits(jobs: int | None) -> Limits:
    cores = jobs or min(len(os.sched_getaffinity(0)), cpu_quota())
    memory = min(_meminfo("MemTotal"), memory_limit())
    suites = min(cores * SUITES_PER_CORE, memory / MEMORY_PER_SUITE)
    return Limits(cores=cores, suites=max(1, int(suites)), serial=jobs == 1)


def memory_low() -> bool:
    return _meminfo("MemAvailable") < MEMORY_RESERVE


def cpu_quota(system: Path = Path("/")) -> float:
    quotas = [math.inf]
    for folder in _cgroups(system, "cpu"):
        words = _words(folder, "cpu.max") or _words(folder, "cpu.cfs_quota_us", "cpu.cfs_period_us")
        if len(words) == 2 and words[0].isdigit():
            quotas.append(int(words[0]) / int(words[1]))
    return min(quotas)


def memory_limit(system: Path = Path("/")) -> float:
    return min((int(word) for folder in _cgroups(system, "memory")
                for word in _words(folder, "memory.max", "memory.limit_in_bytes")
                if word.isdigit()), default=math.inf)


def _cgroups(system: Path, controller: str) -> Iterator[Path]:
    """The folders of this process's cgroup and of its ancestors, for cgroup v1 and v2."""
    for line in _words(system, "proc/self/cgroup"):
        controllers, _, path = line.partition(":")[2].partition(":")
        if not controllers or controller in controllers.split(","):
            group = Path(path.lstrip("/"))
            for each in (group, *group.parents):
                yield system / "sys/fs/cgroup" / (controller if controllers else "") / each


def _words(folder: Path, *names: str) -> list[str]:
    return [word for name in names if os.access(folder / name, os.R_OK)
            for word in (folder / name).read_text().split()]


def _meminfo(name: str) -> float:
    found = re.search(rf"^{name}: *(\d+) kB", Path("/proc/meminfo").read_text(), re.M)
    return int(found[1]) * 1024 if found else math.inf
