"""The runner's data types: a job (a suite or a step) and its result."""

from dataclasses import dataclass, field

# Steps and suites may have the same name, so the job name of a step has a prefix.
STEP_PREFIX = "step-"


class UsageError(Exception):
    """The command line or the set of jobs is invalid, and nothing can run."""


@dataclass(frozen=True)
class Job:
    name: str
    file: str = ""  # relative to the repository
    about: str = ""
    lane: str = "full"
    needs: tuple[str, ...] = ()  # job names of steps
    cpu: float = 1.0
    seconds: float = 60.0
    minutes: float = 10.0
    background: bool = False
    covers: tuple[str, ...] = ()
    sanitizer: str = ""  # "asan" or "tsan" for a sanitized variant of a suite
    is_check: bool = False  # it checks the code, and does not test the product
    problem: str = ""  # what is wrong with its head; such a job fails without running

    @property
    def is_step(self) -> bool:
        return self.name.startswith(STEP_PREFIX)


@dataclass
class Result:
    job: Job
    passed: int = 0
    failed: int = 0
    skipped: int = 0
    start: float = 0.0  # seconds since the start of the run
    wall: float = 0.0
    cpu: float = 0.0
    failures: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)  # skips and board lines
    details: str = ""  # shown when it fails: the end of its log, sanitizer reports


def counts_line(passed: int, failed: int, skipped: int) -> str:
    return f"{passed} passed, {failed} failed, {skipped} skipped"
