"""A pytest plugin that selects tests and reports results as tools/test expects from a suite."""

import os

import pytest


class SuiteReport:
    def __init__(self) -> None:
        self._counts = {"passed": 0, "failed": 0, "skipped": 0}

    def _record(self, report: pytest.TestReport | pytest.CollectReport) -> None:
        self._counts[report.outcome] += 1
        if report.passed:
            print(f"ok: {report.nodeid}")
        elif isinstance(report.longrepr, tuple):
            print(f"SKIP: {report.nodeid}: {report.longrepr[2].removeprefix('Skipped: ')}")
        else:
            crash = getattr(report.longrepr, "reprcrash", None)
            cause = crash.message if crash else report.longreprtext
            print(f"FAIL: {report.nodeid} ({report.when}): {cause}")

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        if not report.passed:
            self._record(report)

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.when == "call" or not report.passed:
            self._record(report)

    @pytest.hookimpl(tryfirst=True)
    def pytest_report_teststatus(self, report: pytest.TestReport) -> tuple[str, str, str]:
        # A progress letter would stand before a line that the runner looks for.
        return report.outcome if report.when == "call" or not report.passed else "", "", ""

    def pytest_unconfigure(self) -> None:
        print(", ".join(f"{count} {outcome}" for outcome, count in self._counts.items()))


def pytest_configure(config: pytest.Config) -> None:
    if "MUSTER_TEST_JOB" in os.environ:
        config.pluginmanager.register(SuiteReport())


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Long tests are deselected, because a skip fails in CI."""
    if os.environ.get("MUSTER_TEST_LONG") != "1":
        long_tests = [item for item in items if item.get_closest_marker("long")]
        config.hook.pytest_deselected(items=long_tests)
        items[:] = [item for item in items if item not in long_tests]
