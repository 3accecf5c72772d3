"""Turns a job's exit code and log into its result."""

import collections
import re
from pathlib import Path

from . import sanitizers
from .jobs import Job, Result
from .launch import Context

COUNTS = re.compile(r"^(\d+) passed, (\d+) failed, (\d+) skipped$", re.M)
TAIL_LINES = 40
REPORTS_SHOWN = 3
# The board counts a sanitized run only as such, so that it does not count a scenario twice.
SANITIZED_BOARD = "board.txt"


def of_finished(job: Job, context: Context, code: int, stopped_because: str) -> Result:
    log = context.log(job)
    text = log.read_text(errors="replace")
    lines = text.splitlines()
    result = Result(job)
    if not job.is_step and (counts := COUNTS.findall(text)):
        result.passed, result.failed, result.skipped = map(int, counts[-1])
    result.failures = [line.removeprefix("FAIL: ") for line in lines if line.startswith("FAIL: ")]
    skips = collections.Counter(line for line in lines if line.startswith("SKIP: "))
    result.notes = [f"{count} {line}" for line, count in sorted(skips.items())]
    if stopped_because:
        _fail(result, log, stopped_because)
    elif not job.is_step and result.passed + result.failed + result.skipped == 0:
        _fail(result, log, f"it ended with status {code} and reported no tests; "
                           'its last line must be "N passed, N failed, N skipped"')
    elif code and not result.failed:
        _fail(result, log, f"it ended with status {code}")
    if result.failed:
        result.details = _excerpt(f"the end of {_short(log, context)}",
                                  "\n".join(lines[-TAIL_LINES:]))
    if job.sanitizer:
        _add_sanitizer_reports(result, context)
    else:
        result.notes += [line for line in lines if line.startswith("board: ")]
    return result


def of_not_started(job: Job, context: Context, why: str) -> Result:
    result = Result(job)
    context.log(job).write_text("")
    (context.folder(job) / SANITIZED_BOARD).unlink(missing_ok=True)
    _fail(result, context.log(job), why)
    result.details = f"  {why}\n"
    return result


def board_file(job: Job, context: Context) -> Path:
    return context.folder(job) / SANITIZED_BOARD if job.sanitizer else context.log(job)


def _add_sanitizer_reports(result: Result, context: Context) -> None:
    job = result.job
    reports = sanitizers.reports(context.log(job), context.folder(job))
    for number, (file, report) in enumerate(reports):
        name = _short(file, context)
        _fail(result, context.log(job), f"sanitizer report in {name}: {report.splitlines()[0]}")
        if number < REPORTS_SHOWN:
            result.details += _excerpt(name, report)
    line = (f"board: suite={job.name} sanitized_tests={result.passed} "
            f"sanitizer_failures={result.failed}")
    board_file(job, context).write_text(line + "\n")
    result.notes.append(line)


def _fail(result: Result, log: Path, why: str) -> None:
    result.failed += 1
    result.failures.insert(0, why)
    with log.open("a") as file:
        file.write(f"FAIL: {why}\n")


def _excerpt(title: str, text: str) -> str:
    return f"--- {title}\n{text.rstrip()}\n---\n"


def _short(path: Path, context: Context) -> str:
    return str(path).removeprefix(f"{context.root}/")
