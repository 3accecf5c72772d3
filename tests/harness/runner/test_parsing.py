"""Heads, sanitized variants, and the selection by lane and name."""

from harness.runner.project import linked
from tools.lib.runner import catalog, heads
from tools.lib.runner.jobs import Job, UsageError


def test_reads_every_field() -> None:
    text = ("# about: a: b\n# lane: fast\n# needs: x y\n# A comment.\n# cpu: 0.4\n# seconds: 7\n"
            "# minutes: 2\n# background: yes\n# covers: p/\n# covers: q/\ntrue\n# cpu: 9\n")
    assert heads.parse("s", "f", text, False).job == Job(
        "s", "f", "a: b", "fast", ("step-x", "step-y"), 0.4, 7, 2, True, ("p/", "q/"))


def test_long_runs_get_more_time() -> None:
    jobs = linked({"a": "minutes: 2", "b": "minutes: 2; long-minutes: 50"}, long=True)
    assert (jobs["a"].minutes, jobs["b"].minutes) == (6, 50)


def test_invalid_heads_are_problems() -> None:
    for name, fields, expected in (
            ("a", "beside: b", 'unknown field "beside"'), ("a", "cpu: 0", 'invalid cpu "0"'),
            ("a", "seconds: many", "positive number"), ("a", "lane: slow", "fast or full or long"),
            ("a", "cpu: 1; cpu: 2", "twice"), ("step-a", "asan: yes", 'unknown field "asan"'),
            ("a", "needs: gone", "tests/harness/steps.d/gone.sh, which does not exist")):
        jobs = linked({name: fields, "other": ""})
        assert expected in jobs[name].problem and not jobs["other"].problem, (fields, jobs)
    assert "about" in heads.parse("a", "f", "true\n", False).job.problem


def test_invalid_graphs_are_refused() -> None:
    for files, expected in (({"step-a": "needs: b", "step-b": "needs: a"}, "need each other"),
                            ({"a": "asan: yes", "asan-a": ""}, "both define")):
        try:
            linked(files)
        except UsageError as error:
            assert expected in str(error), error
        else:
            raise AssertionError(f"accepted {files}")


def test_long_steps_are_left_out_of_other_runs() -> None:
    files = {"step-peer": "lane: long", "a": "needs: peer", "b": "lane: long; needs: peer"}
    assert linked(files)["a"].needs == ()
    assert linked(files)["b"].needs == linked(files, long=True)["a"].needs == ("step-peer",)


SUITES = {"step-release": "", "step-asan-server": "needs: release",
          "step-tsan-server": "lane: long", "a": "lane: fast; needs: release; asan: yes; tsan: yes",
          "b": "asan: long", "c": "lane: long", "d": "lane: named"}


def test_variants_need_their_server() -> None:
    jobs = linked(SUITES)
    for kind in ("asan", "tsan"):
        variant = jobs[f"{kind}-a"]
        assert variant.needs == ("step-release", f"step-{kind}-server")
        assert variant.cpu > jobs["a"].cpu and variant.minutes > jobs["a"].minutes
    assert [job.name for job in catalog.with_steps(jobs, [jobs["asan-b"]])] == [
        "step-release", "step-asan-server", "asan-b"]


def test_selects_by_lane_name_and_pattern() -> None:
    def names(*only: str, fast: bool = False, long: bool = False) -> str:
        return " ".join(job.name for job in catalog.select(linked(SUITES), only, fast, long))
    assert names(fast=True) == "a"
    assert names() == names("*") == "a asan-a b"
    assert names(long=True) == "a asan-a tsan-a b asan-b c"
    assert names("c", "asan-b", "d") == "asan-b c d"
    assert names("asan-*") == "asan-a"
    assert names("asan-*", long=True) == "asan-a asan-b"
    assert names("tsan-*") == "tsan-a"
    assert names("step-release") == "step-release"
