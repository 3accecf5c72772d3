"""The main loop: starts the jobs that the schedule admits, and collects their results."""

import os
import shutil
import signal
import sys
import time
from collections.abc import Sequence

from . import launch, machine, results
from .jobs import Job, Result
from .launch import Context, Process
from .progress import Progress
from .schedule import Limits, Schedule

STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
TICK_SECONDS = 1.0


class Run:
    def __init__(self, jobs: Sequence[Job], context: Context, limits: Limits) -> None:
        self._context = context
        self._schedule = Schedule(jobs, limits)
        self._progress = Progress(sys.stdout, [job.name for job in jobs])
        self._processes: list[Process] = []
        self._began = time.monotonic()
        self.results: list[Result] = []
        self.stop_signal = 0

    def now(self) -> float:
        return time.monotonic() - self._began

    def execute(self) -> None:
        # Under nohup, SIGHUP must stay ignored.
        signals = {signal.SIGCHLD, *(each for each in STOP_SIGNALS
                                     if signal.getsignal(each) != signal.SIG_IGN)}
        mask = signal.pthread_sigmask(signal.SIG_BLOCK, signals)
        try:
            self._fail_invalid_jobs()
            while self._processes or (self._schedule.waiting and not self.stop_signal):
                self._tick(signals)
        finally:
            for process in self._processes:
                self._stop(process, "the runner failed")
            for process in self._processes:
                os.waitpid(process.pid, 0)
                shutil.rmtree(process.scratch, ignore_errors=True)
            signal.pthread_sigmask(signal.SIG_SETMASK, mask)
        self._progress.clear()
        self.results += [Result(job, skipped=1, start=self.now())
                         for job in self._schedule.waiting if not job.is_step]

    def _fail_invalid_jobs(self) -> None:
        while job := next((job for job in self._schedule.waiting if job.problem), None):
            self._finish(self._not_started(job, f"{job.file}: {job.problem}"))

    def _tick(self, signals: set[signal.Signals]) -> None:
        before = self.now()
        if not self.stop_signal:
            for job in self._schedule.admit(before, machine.memory_low()):
                self._processes.append(launch.start(job, self._context, before))
        self._progress.status(before, [process.job.name for process in self._processes])
        received = signal.sigtimedwait(signals, TICK_SECONDS)
        if received and received.si_signo != signal.SIGCHLD:
            self.stop_signal = received.si_signo
            for process in self._processes:
                self._stop(process, "the run was interrupted")
        for process in list(self._processes):
            self._collect(process)
        self._enforce_time_limits(self.now() - before)

    def _enforce_time_limits(self, elapsed: float) -> None:
        # A background job may get no CPU time at all beside foreground jobs.
        foreground = any(not process.job.background for process in self._processes)
        for process in self._processes:
            if not (process.job.background and foreground):
                process.charged += elapsed
            if process.charged > process.job.minutes * 60:
                self._stop(process, f"not done after {process.job.minutes:g} minutes")

    def _stop(self, process: Process, why: str) -> None:
        if not process.stopped_because:
            process.stopped_because = why
            os.kill(process.pid, signal.SIGTERM)

    def _collect(self, process: Process) -> None:
        pid, status, usage = os.wait4(process.pid, os.WNOHANG)
        if not pid:
            return
        wall = self.now() - process.start
        self._processes.remove(process)
        shutil.rmtree(process.scratch, ignore_errors=True)
        result = results.of_finished(process.job, self._context, os.waitstatus_to_exitcode(status),
                                     process.stopped_because)
        result.start, result.wall, result.cpu = process.start, wall, usage.ru_utime + usage.ru_stime
        if self.stop_signal:
            result.details = ""
        self._finish(result)

    def _finish(self, result: Result) -> None:
        step = result.job.name
        dropped = self._schedule.finish(result.job, result.failed > 0 and not self.stop_signal)
        why = f"it needs {step}, which failed; see {step}.log"
        for each in (result, *(self._not_started(job, why) for job in dropped)):
            self.results.append(each)
            self._progress.finished(each)

    def _not_started(self, job: Job, why: str) -> Result:
        result = results.of_not_started(job, self._context, why)
        result.start = self.now()
        return result
