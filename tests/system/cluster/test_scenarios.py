"""Real musterd processes as one cluster: what goes wrong, and what clients saw of it.

Clients record every request with its outcome; tools/history judges whether one store
that does one thing at a time could have answered so. See README.md.
"""

import fcntl
import os
import subprocess
from contextlib import ExitStack, closing
from pathlib import Path

import pytest

from harness.support.server import ROOT
from system.cluster.network import Loopback, missing_for_namespaces
from system.cluster.scenarios import SUITES, Scenario
from system.cluster.stage import Stage
from system.upgrade.fixtures import TODAY

DEFAULT_MINUTES = 5 if os.environ.get("MUSTER_TEST_LONG") == "1" else 0


@pytest.fixture(scope="module", autouse=True)
def all_scenarios_have_a_suite() -> None:
    scripts = "".join(file.read_text() for file in ROOT.glob("tests/harness/suites.d/*.sh"))
    for suite in SUITES:
        assert f"test_scenarios.py -k {suite}: " in scripts, f"suites.d does not run {suite}"


def program_of(scenario: Scenario) -> Path:
    if scenario.released:
        builder = ROOT / "tests/system/upgrade/released_server"
        return Path(subprocess.check_output([builder, scenario.released], text=True).strip())
    return TODAY.with_name("musterd-fault") if scenario.loses_power else TODAY


@pytest.mark.usefixtures("clean_up_on_sigterm")
@pytest.mark.parametrize("scenario", [pytest.param(each, id=f"{suite}:{each.name}")
                                      for suite in SUITES for each in SUITES[suite]])
def test_scenario(scenario: Scenario, seed: int, stack: ExitStack,
                  request: pytest.FixtureRequest) -> None:
    if scenario.network is not Loopback or not missing_for_namespaces():
        request.getfixturevalue("network_namespaces")
    options = request.config.option
    nodes = options.nodes or scenario.nodes
    minutes = DEFAULT_MINUTES if options.minutes is None else options.minutes
    if minutes:
        # The load of a long run takes every core, so suites play such scenarios in turn.
        lock = os.open(__file__, os.O_RDONLY)
        stack.callback(os.close, lock)
        fcntl.flock(lock, fcntl.LOCK_EX)
    command = (f"tools/pytest 'tests/{request.node.nodeid}' --nodes {nodes} "
               f"--minutes {minutes:g} --seed {seed}")
    print(f"{scenario.name}: {scenario.about}\n  To repeat it, run: {command}", flush=True)
    network = stack.enter_context(closing(scenario.network(nodes + scenario.spares)))
    with Stage(scenario.name, network, f"{seed} {scenario.name}", minutes, program_of(scenario),
               scenario.tls, scenario.spares, scenario.load, scenario.knob,
               scenario.big_tables) as stage:
        scenario.play(stage)
        figures, findings = stage.judge()
    words = " ".join(f"{name}={value}" for name, value in figures.items())
    print(f'board: scenario={scenario.name} nodes={nodes} {words} command="{command}"', flush=True)
    assert not findings, "\n".join(findings)
