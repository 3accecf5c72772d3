"""Parses the `# field: value` lines at the top of a suite or step file."""

import itertools
import re
from dataclasses import dataclass

from .jobs import STEP_PREFIX, Job

FIELD = re.compile(r"# ([a-z][a-z-]*):(?:\s+(.*))?$")
LISTS = ("needs", "covers")
NUMBERS = ("cpu", "seconds", "minutes", "long-minutes")
CHOICES = {"lane": ("fast", "full", "long", "named"), "background": ("yes",), "check": ("yes",),
           "asan": ("yes", "long"), "tsan": ("yes",)}
SUITE_FIELDS = {"about", *LISTS, *NUMBERS, *CHOICES}
STEP_FIELDS = SUITE_FIELDS - {"asan", "tsan", "check"}
LONG_FACTOR = 3


@dataclass(frozen=True)
class Head:
    job: Job
    variants: dict[str, str]  # the lane of each sanitized variant, by sanitizer


def parse(name: str, file: str, text: str, long: bool) -> Head:
    """An invalid head gives a job with a `problem`, so that other jobs can still run."""
    fields, problems = _fields(text, STEP_FIELDS if name.startswith(STEP_PREFIX) else SUITE_FIELDS)
    if not fields.get("about"):
        problems.append('the field "about" is missing')
    seconds = float(fields.get("seconds", Job.seconds))
    minutes = float(fields.get("minutes", Job.minutes))
    if long and "long-minutes" in fields:
        # A suite with a limit of its own for --long takes longer in about that proportion.
        seconds *= float(fields["long-minutes"]) / minutes
        minutes = float(fields["long-minutes"])
    elif long:
        minutes *= LONG_FACTOR
    job = Job(name=name, file=file, about=fields.get("about", ""), lane=fields.get("lane", "full"),
              needs=tuple(STEP_PREFIX + step for step in fields.get("needs", "").split()),
              cpu=float(fields.get("cpu", Job.cpu)), seconds=seconds, minutes=minutes,
              background="background" in fields, is_check="check" in fields,
              covers=tuple(fields.get("covers", "").split()), problem="; ".join(problems))
    variants = {}
    if "asan" in fields:
        variants["asan"] = "long" if "long" in (fields["asan"], job.lane) else "full"
    if "tsan" in fields:
        variants["tsan"] = "long"
    return Head(job, variants)


def _fields(text: str, known: set[str]) -> tuple[dict[str, str], list[str]]:
    fields: dict[str, str] = {}
    problems = []
    for line in itertools.takewhile(lambda line: line.startswith("#"), text.splitlines()):
        found = FIELD.match(line.rstrip())
        if not found:
            continue
        name, value = found[1], found[2] or ""
        if name not in known:
            problems.append(f'unknown field "{name}"')
        elif name in LISTS:
            fields[name] = f"{fields.get(name, '')} {value}"
        elif name in fields:
            problems.append(f'the field "{name}" appears twice')
        elif expected := _expected_instead(name, value):
            problems.append(f'invalid {name} "{value}": it must be {expected}')
        else:
            fields[name] = value
    return fields, problems


def _expected_instead(name: str, value: str) -> str:
    if name in NUMBERS and not (re.fullmatch(r"\d*\.?\d+", value) and float(value) > 0):
        return "a positive number"
    if name in CHOICES and value not in CHOICES[name]:
        return " or ".join(CHOICES[name])
    return ""
