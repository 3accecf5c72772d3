"""The schedule in simulated time, and the limits that it gets from the machine."""

import tempfile
from collections.abc import Sequence
from pathlib import Path

from tools.lib.runner import machine
from tools.lib.runner.jobs import Job
from tools.lib.runner.schedule import Limits, Schedule

TWO_CORES = Limits(cores=2, suites=12)


def starts(jobs: Sequence[Job], limits: Limits = TWO_CORES) -> dict[str, float]:
    """When each job starts, if all take as long as they declare."""
    schedule, now = Schedule(jobs, limits), 0.0
    started: dict[str, float] = {}
    while schedule.waiting:
        started |= {job.name: now for job in schedule.admit(now)}
        ends = {job: start + job.seconds for job, start in schedule.running.items()}
        now = min(ends.values())
        for job in (job for job, end in ends.items() if end == now):
            schedule.finish(job, failed=False)
    return started


def test_fills_the_cores_longest_first() -> None:
    jobs = [Job("a", seconds=10), Job("b", seconds=30), Job("c", seconds=20)]
    assert starts(jobs) == {"b": 0, "c": 0, "a": 20}


def test_counts_the_whole_remaining_path() -> None:
    jobs = [Job("a", seconds=50), Job("step-s", seconds=1), Job("b", seconds=60, needs=("step-s",))]
    assert starts(jobs, Limits(2, 12, serial=True)) == {"step-s": 0, "b": 1, "a": 61}


def test_small_jobs_do_not_delay_an_expensive_one() -> None:
    jobs = [Job("first", seconds=100), Job("wide", cpu=8, seconds=90),
            *(Job(f"small{number}", cpu=0.5, seconds=40 + number) for number in range(20))]
    started = starts(jobs)
    assert started["wide"] == 100, started
    assert sum(start < 100 for start in started.values()) == 5, started


def test_overdue_jobs_stop_the_backfill() -> None:
    short = Job("short", seconds=20)
    schedule = Schedule([Job("first", seconds=100), Job("wide", cpu=2, seconds=90), short,
                         Job("shorter", seconds=10)], TWO_CORES)
    assert [job.name for job in schedule.admit(0)] == ["first", "short"]
    schedule.finish(short, failed=False)
    assert schedule.admit(300) == []


def test_downloads_run_beside_the_build() -> None:
    jobs = [Job("step-release", cpu=2, seconds=600), Job("lint", seconds=10),
            *(Job(f"step-{name}", cpu=0.5, seconds=30) for name in "abc")]
    assert starts(jobs) == {"step-release": 0, "step-a": 0, "step-b": 0, "step-c": 30, "lint": 600}


def test_the_shortest_suite_follows_the_build() -> None:
    built = ("step-release",)
    jobs = [Job("step-release", cpu=2, seconds=600), Job("short", seconds=5, needs=built),
            *(Job(f"long{number}", seconds=200, needs=built) for number in range(6))]
    assert starts(jobs)["short"] == 600


def test_steps_do_not_overload_running_suites() -> None:
    jobs = [Job("step-a", seconds=5), Job("suite", cpu=1, seconds=50),
            Job("step-b", cpu=2, seconds=5, needs=("step-a",))]
    assert starts(jobs) == {"step-a": 0, "suite": 0, "step-b": 50}


def test_background_jobs_have_their_own_budget() -> None:
    jobs = [Job("suite", cpu=2, seconds=100), Job("step-build", cpu=2, background=True),
            *(Job(name, seconds=10, background=True) for name in "abc")]
    assert starts(jobs) == {"suite": 0, "step-build": 0, "a": 0, "b": 0, "c": 10}


def test_suites_leave_room_for_background_work() -> None:
    jobs = [Job("step-build", cpu=2, seconds=150, background=True),
            *(Job(f"suite{number}", cpu=0.5, seconds=100) for number in range(14))]
    times = list(starts(jobs).values())
    assert (times.count(100), times.count(150)) == (3, 1), times


def test_limits_suites_and_memory() -> None:
    jobs = [Job(name, cpu=0.1) for name in "abc"]
    assert len(Schedule(jobs, Limits(cores=2, suites=2)).admit(0)) == 2
    assert len(Schedule(jobs, TWO_CORES).admit(0, memory_low=True)) == 1


def test_a_failure_drops_what_depends_on_it() -> None:
    jobs = [Job("step-a"), Job("step-b", needs=("step-a",)),
            Job("c", needs=("step-a", "step-b")), Job("d", needs=("step-b",)), Job("e", cpu=2)]
    schedule = Schedule(jobs, TWO_CORES)
    schedule.admit(0)
    assert [job.name for job in schedule.finish(jobs[0], failed=True)] == ["step-b", "c", "d"]
    assert [job.name for job in schedule.admit(1)] == ["e"]


def test_reads_cgroup_limits() -> None:
    for groups, files in (
            ("0::/a/b", {"a/b/cpu.max": "max 100000", "a/cpu.max": "150000 100000",
                         "a/b/memory.max": "4096", "a/memory.max": "max"}),
            ("2:cpu,cpuacct:/a\n1:memory:/a",
             {"cpu/a/cpu.cfs_quota_us": "150000", "cpu/a/cpu.cfs_period_us": "100000",
              "cpu/cpu.cfs_quota_us": "-1", "cpu/cpu.cfs_period_us": "100000",
              "memory/a/memory.limit_in_bytes": "4096"})):
        with tempfile.TemporaryDirectory() as folder:
            contents = {f"sys/fs/cgroup/{name}": text for name, text in files.items()}
            for name, text in (contents | {"proc/self/cgroup": groups}).items():
                Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
                Path(folder, name).write_text(text)
            assert machine.cpu_quota(Path(folder)) == 1.5, groups
            assert machine.memory_limit(Path(folder)) == 4096, groups
