"""Runs of a suite against a sanitized server, and the reports that they leave."""

import re
from dataclasses import replace
from pathlib import Path

from .jobs import STEP_PREFIX, Job

OPTIONS = "tests/harness/support/sanitizers.env"
# Factors for the CPU cost, the typical duration and the time limit of the plain suite.
FACTORS = {"asan": (2.0, 1.5, 3.0), "tsan": (3.0, 2.0, 4.0)}
REPORT_FOLDER = "sanitizer-reports"
REPORT_LINES = 80
# Report files can also hold harmless notices, such as that a thread was not suspended.
IN_REPORT_FILE = re.compile(r"^.*(?:Sanitizer|runtime error: ).*$", re.M)
IN_LOG = re.compile(r"^\S+:\d+:\d+: runtime error: .*$|^.*(?:ERROR|WARNING): \w+Sanitizer.*$", re.M)


def variant(suite: Job, sanitizer: str, lane: str) -> Job:
    cpu, seconds, minutes = FACTORS[sanitizer]
    return replace(suite, name=f"{sanitizer}-{suite.name}", sanitizer=sanitizer, lane=lane,
                   is_check=True, about=f"{suite.name}, with the server of build/{sanitizer}",
                   needs=(*suite.needs, f"{STEP_PREFIX}{sanitizer}-server"), cpu=suite.cpu * cpu,
                   seconds=suite.seconds * seconds, minutes=suite.minutes * minutes)


def reports(log: Path, folder: Path) -> list[tuple[Path, str]]:
    """The first report of each file that a job left.

    Logs are searched too, because GCC's UBSan ignores log_path when ASan is also linked.
    """
    files = [(file, IN_REPORT_FILE) for file in sorted((folder / REPORT_FOLDER).glob("*"))]
    files += [(file, IN_LOG) for file in (log, *sorted(folder.rglob("*.log"))) if file.is_file()]
    found = []
    for file, pattern in files:
        text = file.read_text(errors="replace")
        if ("Sanitizer" in text or "runtime error: " in text) and (start := pattern.search(text)):
            found.append((file, "\n".join(text[start.start():].split("\n")[:REPORT_LINES])))
    return found
