"""Installs what is missing, builds, and runs Muster's test suites side by side."""

import argparse
import os
import shlex
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from . import catalog, changed, launch, machine, report
from .jobs import Job, UsageError
from .run import Run

EPILOG = """Logs are in build/test-logs/. The last line is the sum: N passed, N failed, N skipped.
The exit code is 0 if nothing failed. With CI=true in the environment, a skipped test counts as a
failure. The manual is deploy/docs/internals/testing.md."""


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tools/test", description=__doc__, epilog=EPILOG,
                                     allow_abbrev=False)
    add = parser.add_argument
    kinds = parser.add_mutually_exclusive_group()
    kinds.add_argument("--checks", action="store_true",
                       help="check the code instead: linters, sanitizers, fuzzing and planted bugs")
    kinds.add_argument("--all", action="store_true", help="test the product and check the code")
    add("--fast", action="store_true", help="run only the fast lane: unit tests and lint")
    add("--long", action="store_true", help="add the long lane, and run other suites in more depth")
    add("--only", action="append", default=[], metavar="NAME",
        help="run only this suite, or those that match a shell pattern (may be repeated)")
    add("--changed", nargs="?", const="", metavar="REV",
        help="run only the suites that the changes since REV can affect (default: the merge base "
             "with the upstream branch, or HEAD)")
    add("--jobs", type=int, metavar="N",
        help="schedule for N cores; with 1, run one suite or step at a time")
    add("--no-namespaces", action="store_true", help="run suites in the host's network")
    add("--prepare", action="store_true",
        help="only install and build what the suites need, so that they can run offline later")
    add("--list", action="store_true", help="list the suites and run nothing")
    options = parser.parse_args()
    if options.jobs is not None and options.jobs < 1:
        parser.error("--jobs must be at least 1")
    return options


def print_list(suites: Sequence[Job]) -> None:
    width = max((len(job.name) for job in suites), default=0)
    for job in suites:
        about = f"INVALID: {job.problem}" if job.problem else job.about
        print(f"{job.name:{width}} {job.lane:5} {'check' if job.is_check else 'test':5} {about}")


def keep_kind(suites: list[Job], options: argparse.Namespace) -> list[Job]:
    """Options that choose suites in another way choose among both kinds."""
    if options.checks:
        return [job for job in suites if job.is_check or job.is_step]
    if options.all or options.only or options.fast or options.list or options.changed is not None:
        return suites
    return [job for job in suites if not job.is_check]


def keep_affected(root: Path, jobs: catalog.Catalog, suites: list[Job], revision: str) -> list[Job]:
    paths = changed.changed_files(root, revision)
    reasons = changed.affected(jobs, suites, paths)
    print(f"Changed files: {len(paths)}. Affected suites: {len(reasons)} of {len(suites)}.")
    width = max(map(len, reasons), default=0)
    for name, (first, *more) in reasons.items():
        print(f"  {name:{width}}  {first}" + (f" (and {len(more)} more)" if more else ""))
    return [job for job in suites if job.name in reasons]


def execute(root: Path, jobs: Sequence[Job], options: argparse.Namespace) -> int:
    limits = machine.limits(options.jobs)
    problem = "--no-namespaces" if options.no_namespaces else launch.namespace_problem()
    mode = (f"Suites share the host's network and use free ports ({problem})." if problem
            else "Each suite has its own network and PID namespaces.")
    steps = sum(job.is_step for job in jobs)
    print(f"Suites: {len(jobs) - steps}. Steps: {steps}. Cores: {limits.cores:g}. {mode}")
    logs = Path(os.environ.get("MUSTER_TEST_LOGS") or root / "build/test-logs").absolute()
    for folder in (logs, root / "build"):
        folder.mkdir(parents=True, exist_ok=True)
    with tempfile.NamedTemporaryFile(prefix="muster-ccache-") as ccache_log:
        context = launch.Context(root, logs, options.long, not problem, Path(ccache_log.name))
        run = Run(jobs, context, limits)
        run.execute()
        statistics = context.ccache_log.read_text(errors="replace")
    if run.stop_signal:
        print("The run was interrupted. Each suite that did not start counts as one skipped test.")
        report.print_sum(run.results)
        return 128 + run.stop_signal
    board_made = report.print_board(run.results, context, shlex.join(["tools/test", *sys.argv[1:]]))
    report.print_times(run.results, context, run.now(), limits.cores)
    print(report.compiler_cache_line(statistics))
    return 0 if report.print_sum(run.results) and board_made else 1


def main() -> int:
    options = parse_arguments()
    root = Path(os.environ["ROOT"])
    jobs = catalog.load(root, options.long)
    list_all = options.list and options.changed is None and not options.fast
    suites = catalog.select(jobs, options.only, options.fast, options.long or list_all)
    if list_all and not options.only:
        suites += [job for job in jobs.values() if job.lane == "named" and not job.is_step]
    suites = keep_kind(suites, options)
    if not suites and options.only:
        raise UsageError("--checks excludes all suites that --only names")
    if options.changed is not None:
        suites = keep_affected(root, jobs, suites, options.changed)
    elif options.list:
        print_list(suites)
    if options.list:
        return 0
    if not suites:
        return 0 if report.print_sum([]) else 1
    chosen = catalog.with_steps(jobs, suites)
    return execute(root, [job for job in chosen if job.is_step or not options.prepare], options)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except UsageError as error:
        sys.exit(f"error: {error}")
    except BrokenPipeError:
        sys.exit(1)
