"""A pytest plugin that runs selected tests at the same time, because they mostly wait.

    @pytest.mark.concurrent                 # or concurrent(limit=8), or concurrent("a name")
    @pytest.mark.parametrize("sdk", SDKS)
    def test_reconnect(shared_node: Server, sdk: str) -> None: ...

Adjacent tests with an equal `concurrent` mark run in threads, and each reports its own outcome.
The next test starts when all have ended. They take parameters, and unparametrized fixtures of
class, module or session scope. If they are in several modules, they must see the same fixtures.

    pytestmark = pytest.mark.process("leader faults")

Tests with the same `process` name run in their order in one forked process, at the same time as
the other processes. Unmarked tests share one more. Each process sets up its own fixtures, those
of session scope too, so any fixture works. The two marks can be combined.
"""

import contextlib
import functools
import inspect
import itertools
import multiprocessing
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from multiprocessing.connection import Connection, wait
from typing import Any

import pytest
from _pytest.runner import runtestprotocol
from _pytest.skipping import evaluate_skip_marks

OUTCOME = pytest.StashKey[Future[None]]()


def _bind_arguments(test: pytest.Function, request: pytest.FixtureRequest) -> Callable[[], None]:
    values = dict(test.callspec.params) if hasattr(test, "callspec") else {}
    for name, (*_, fixture) in test._fixtureinfo.name2fixturedefs.items():
        assert fixture.params is None, f"concurrent tests cannot share the fixture {name}"
        if name not in values:
            assert fixture.scope != "function", f"concurrent tests cannot share the fixture {name}"
            values[name] = request.getfixturevalue(name)
    names = inspect.signature(test.obj).parameters.keys() & values.keys()
    return functools.partial(test.obj, **{name: values[name] for name in names})


def _run_in_threads(first: pytest.Function, mark: pytest.Mark) -> None:
    selected = first.session.items
    calls = {first: _bind_arguments(first, first._request)}
    for test in selected[selected.index(first) + 1:]:
        if not isinstance(test, pytest.Function) or test.get_closest_marker("concurrent") != mark:
            break
        # A test that cannot be set up reports the cause when its turn comes.
        with contextlib.suppress(Exception, pytest.skip.Exception, pytest.fail.Exception):
            if OUTCOME not in test.stash and not evaluate_skip_marks(test):
                calls[test] = _bind_arguments(test, first._request)
    with ThreadPoolExecutor(mark.kwargs.get("limit", len(calls))) as pool:
        for test, call in calls.items():
            test.stash[OUTCOME] = pool.submit(call)


def pytest_pyfunc_call(pyfuncitem: pytest.Function) -> bool | None:
    mark = pyfuncitem.get_closest_marker("concurrent")
    if not mark:
        return None
    if OUTCOME not in pyfuncitem.stash:
        _run_in_threads(pyfuncitem, mark)
    pyfuncitem.stash[OUTCOME].result()
    return True


def _run_in_child(session: pytest.Session, tests: list[pytest.Item], parent: Connection) -> None:
    config = session.config
    session.items = tests
    # The inherited files would mix the output of all processes.
    capture: Any = config.pluginmanager.getplugin("capturemanager")
    capture.stop_global_capturing()
    capture.start_global_capturing()
    try:
        for test, following in itertools.zip_longest(tests, tests[1:]):
            for report in runtestprotocol(test, log=False, nextitem=following):
                parent.send(config.hook.pytest_report_to_serializable(config=config, report=report))
    finally:
        session._setupstate.teardown_exact(None)
    parent.send(None)


def _log_reports(config: pytest.Config, running: dict[Connection, str]) -> list[str]:
    """Returns the names of the processes that ended before their last test."""
    crashed = []
    while running:
        ready = wait(list(running))
        for pipe in [pipe for pipe in running if pipe in ready]:
            try:
                data = pipe.recv()
            except EOFError:
                crashed.append(running.pop(pipe))
                continue
            if data is None:
                del running[pipe]
            else:
                report = config.hook.pytest_report_from_serializable(config=config, data=data)
                config.hook.pytest_runtest_logreport(report=report)
    return crashed


def pytest_runtestloop(session: pytest.Session) -> bool | None:
    groups: dict[str, list[pytest.Item]] = {}
    for test in session.items:
        mark = test.get_closest_marker("process")
        groups.setdefault(mark.args[0] if mark else "unmarked", []).append(test)
    option = session.config.option
    if len(groups) < 2 or session.testsfailed or option.collectonly or option.setuponly:
        return None
    forking = multiprocessing.get_context("fork")
    running = {}
    with contextlib.ExitStack() as children:
        for name, tests in groups.items():
            receiver, sender = forking.Pipe(duplex=False)
            child = forking.Process(target=_run_in_child, args=(session, tests, sender))
            child.start()
            sender.close()
            children.callback(child.join)
            running[receiver] = name
        if crashed := _log_reports(session.config, running):
            pytest.exit(f"test processes ended early: {', '.join(crashed)}", returncode=1)
    return True
