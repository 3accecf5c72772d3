"""Loads all suites and steps, and selects the jobs of a run."""

import fnmatch
import graphlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from . import heads, sanitizers
from .jobs import STEP_PREFIX, Job, UsageError

Catalog = Mapping[str, Job]


def load(root: Path, long: bool) -> Catalog:
    files = [(STEP_PREFIX + file.stem, file)
             for file in sorted(root.glob("tests/harness/steps.d/*.sh"))]
    files += [(file.stem.partition("-")[2], file)
              for file in sorted(root.glob("tests/harness/suites.d/[0-9]*.sh"))]
    return link([heads.parse(name, str(file.relative_to(root)), file.read_text(), long)
                 for name, file in files], long)


def link(parsed: Sequence[heads.Head], long: bool) -> Catalog:
    """Adds the sanitized variants and checks the dependency graph."""
    lanes = {head.job.name: head.job.lane for head in parsed}
    jobs: dict[str, Job] = {}
    for head in parsed:
        job = head.job
        if not long and job.lane != "long":
            job = replace(job, needs=tuple(step for step in job.needs if lanes.get(step) != "long"))
        variants = [sanitizers.variant(job, kind, lane) for kind, lane in head.variants.items()]
        for each in (job, *variants):
            if each.name in jobs:
                raise UsageError(f'{each.file} and {jobs[each.name].file} both define '
                                 f'"{each.name}"; rename one')
            jobs[each.name] = _without_missing_steps(each, lanes)
    try:
        graphlib.TopologicalSorter({name: job.needs for name, job in jobs.items()}).prepare()
    except graphlib.CycleError as cycle:
        raise UsageError(f"steps need each other: {', '.join(cycle.args[1])}") from None
    return jobs


def _without_missing_steps(job: Job, known: Mapping[str, str]) -> Job:
    problems = [job.problem] if job.problem else []
    problems += [f"it needs tests/harness/steps.d/{step.removeprefix(STEP_PREFIX)}.sh, "
                 "which does not exist"
                 for step in job.needs if step not in known]
    return replace(job, needs=(), problem="; ".join(problems)) if problems else job


def select(catalog: Catalog, only: Sequence[str], fast: bool, long: bool) -> list[Job]:
    """A job that is named runs whatever its lane. A pattern prefers the lanes of the run."""
    lanes = {"fast", *([] if fast else ["full"]), *(["long"] if long else [])}
    if not only:
        return [job for job in catalog.values() if not job.is_step and job.lane in lanes]
    names = set()
    for pattern in only:
        matches = [job for job in catalog.values() if fnmatch.fnmatchcase(job.name, pattern)
                   and job.is_step == pattern.startswith(STEP_PREFIX)]
        if not matches:
            raise UsageError(f'no suite matches "{pattern}"; see tools/test --list')
        names |= {job.name for job in [job for job in matches if job.lane in lanes] or matches}
    return [job for job in catalog.values() if job.name in names]


def with_steps(catalog: Catalog, jobs: Iterable[Job]) -> list[Job]:
    """These jobs and all steps that they need, directly or not."""
    names: set[str] = set()
    pending = [job.name for job in jobs]
    while pending:
        name = pending.pop()
        if name not in names:
            names.add(name)
            pending += catalog[name].needs
    return [job for job in catalog.values() if job.name in names]
