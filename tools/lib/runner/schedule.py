"""Decides which jobs start now. It has no clock and does no I/O.

Foreground jobs share the cores by their declared `cpu`. Background jobs have a separate budget,
because the kernel gives them only the CPU time that is left over.
"""

import functools
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from .jobs import Job

# Steps have no deadlines. While no foreground suite runs they may exceed the cores by this
# much, so that downloads run beside a build that uses every core.
STEP_OVERCOMMIT = 1.0
# This is room for one build and for background suites beside it.
BACKGROUND_FACTOR = 2.0
# Suites leave at most this share of the cores to background jobs.
BACKGROUND_SHARE_MAX = 0.25
ROUNDING = 1e-9
SERVER_STEP = "step-release"


@dataclass(frozen=True)
class Limits:
    cores: float
    suites: int  # at a time
    serial: bool = False  # one job at a time


def path_lengths(jobs: Sequence[Job]) -> dict[str, float]:
    """For each job, the seconds from its start to the end of the last job that waits for it."""
    @functools.cache
    def length(job: Job) -> float:
        return job.seconds + max((length(other) for other in jobs if job.name in other.needs),
                                 default=0.0)
    return {job.name: length(job) for job in jobs}


class Schedule:
    def __init__(self, jobs: Sequence[Job], limits: Limits) -> None:
        lengths = path_lengths(jobs)
        self._limits = limits
        self._done: set[str] = set()
        self._has_first_suite = False
        self.waiting = sorted(jobs, key=lambda job: -lengths[job.name])
        self.running: dict[Job, float] = {}  # the time at which each one started

    def admit(self, now: float, memory_low: bool = False) -> list[Job]:
        """Returns the jobs to start now, and counts them as running."""
        admitted = []
        while not (self.running and (memory_low or self._limits.serial)):
            job = self._next(False, now) or self._next(True, now)
            if job is None:
                break
            self.waiting.remove(job)
            self.running[job] = now
            admitted.append(job)
        return admitted

    def finish(self, job: Job, failed: bool) -> list[Job]:
        """Returns the jobs that can no longer run because this one failed, and drops them."""
        self.running.pop(job, None)
        if job in self.waiting:
            self.waiting.remove(job)
        self._done.add(job.name)
        dropped: list[Job] = []
        while failed and (other := next((j for j in self.waiting if job.name in j.needs), None)):
            dropped += [other, *self.finish(other, True)]
        return dropped

    def _next(self, background: bool, now: float) -> Job | None:
        running = {job: start for job, start in self.running.items()
                   if job.background == background}
        suites = sum(not job.is_step for job in running)
        ready = [job for job in self.waiting
                 if job.background == background and self._done.issuperset(job.needs)
                 and (job.is_step or suites < self._limits.suites)]
        if background:
            return _pick(ready, running, self._limits.cores * BACKGROUND_FACTOR, now)
        if first := self._first_suite(ready):
            return first
        cores = self._limits.cores
        used = sum(min(job.cpu, cores) for job in running)
        step = next((job for job in ready if job.is_step), None)
        if step and not suites and used < cores + STEP_OVERCOMMIT - ROUNDING:
            return step
        return _pick(ready, running, cores - self._left_to_background(), now)

    def _first_suite(self, ready: Sequence[Job]) -> Job | None:
        """The shortest suite follows the build at once, so that a result appears soon."""
        suites = [job for job in ready if SERVER_STEP in job.needs and not job.is_step]
        if self._has_first_suite or not suites:
            return None
        self._has_first_suite = True
        return min(suites, key=lambda job: job.seconds)

    def _left_to_background(self) -> float:
        """Cores in proportion to the background's share of the unfinished work.

        Without them, a full foreground would leave all background work to the end of the run,
        followed by the suites that wait for a background build.
        """
        unfinished = [*self.waiting, *self.running]
        usable = sum(job.cpu for job in self.running if job.background)
        if not usable:
            return 0.0
        share = (sum(job.cpu * job.seconds for job in unfinished if job.background)
                 / sum(job.cpu * job.seconds for job in unfinished))
        return min(usable, self._limits.cores * min(share, BACKGROUND_SHARE_MAX))


def _pick(ready: Sequence[Job], running: Mapping[Job, float], budget: float,
          now: float) -> Job | None:
    """The first ready job if it fits; otherwise a later one that will not delay the first."""
    if not ready:
        return None

    def cost(job: Job) -> float:
        return min(job.cpu, budget)

    free = budget - sum(map(cost, running)) + ROUNDING
    first = ready[0]
    if cost(first) <= free:
        return first
    # Find when the first job is expected to fit, and how much will be spare beside it.
    spare, fits_at = free - cost(first), now
    for job in sorted(running, key=lambda job: running[job] + job.seconds):
        if spare >= 0:
            break
        spare, fits_at = spare + cost(job), running[job] + job.seconds
    return next((job for job in ready[1:] if cost(job) <= free
                 and (cost(job) <= spare or now + job.seconds <= fits_at)), None)
