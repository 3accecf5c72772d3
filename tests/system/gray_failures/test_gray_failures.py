"""Nodes, disks and links get sick while real clients work, and no client may be harmed. Needs root.

The seed fixes the faults and their victims, but not the timing. See README.md.
"""

import contextlib
import datetime
import os
from typing import Any

import pytest

from clients.support.install import INSTALLERS
from system.cluster.preloads import sync_faults
from system.gray_failures.faults import FAULTS
from system.gray_failures.plan import Plan, make_plan
from system.gray_failures.trial import Trial

IS_LONG = os.environ.get("MUSTER_TEST_LONG") == "1"
# With this seed, the disk hangs on the leader of partition 0.
DEFAULT_SEED, DEFAULT_NODES, DEFAULT_FAULTS = 2, 3, "frozen-disk,broken-link"
LONG_SEEDS, EPISODES = max(20, len(FAULTS)), 3
# The long time exceeds the 36 s after which the instances of a lost member's SDKs are removed.
SHORT_HOLD_S, LONG_HOLD_S = 8, 50
SDKS = ("java3", "go")


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    options = metafunc.config.option
    count = options.count or EPISODES
    hold_s = LONG_HOLD_S if options.hold is None else options.hold
    if options.seed is not None or options.faults:
        seed = DEFAULT_SEED if options.seed is None else options.seed
        runs = [(make_plan(seed, options.nodes, options.faults, count), hold_s)]
    else:
        runs = [(make_plan(DEFAULT_SEED, options.nodes or DEFAULT_NODES, DEFAULT_FAULTS, count),
                 SHORT_HOLD_S if options.hold is None else hold_s)]
        # Other seeds every day.
        first = datetime.date.today().toordinal() * LONG_SEEDS
        runs += [(make_plan(seed, options.nodes, None, count), hold_s)
                 for seed in range(first, first + LONG_SEEDS) if IS_LONG]
    metafunc.parametrize(("plan", "hold_s"), runs, ids=[str(plan.seed) for plan, _ in runs])


@pytest.fixture(scope="session")
def commands(request: pytest.FixtureRequest) -> dict[str, Any]:
    """Installs what is missing while there is a network, and then leaves it."""
    installed = {sdk: INSTALLERS[sdk]() for sdk in SDKS}
    sync_faults()
    request.getfixturevalue("network_namespaces")
    return installed


@pytest.mark.usefixtures("clean_up_on_sigterm")
def test_no_client_is_harmed(plan: Plan, hold_s: float, commands: dict[str, Any],
                             monkeypatch: pytest.MonkeyPatch) -> None:
    # The SDKs detect a sick node by their timeouts, and a snapshot would hide a failed read.
    monkeypatch.setenv("MUSTER_TEST_DEFAULT_TIMEOUTS", "1")
    monkeypatch.setenv("MUSTER_TEST_NO_SNAPSHOTS", "1")
    repeat = (f"To repeat it, run: tools/pytest tests/system/gray_failures -s --seed {plan.seed} "
              f"--nodes {plan.nodes} --faults {plan} --hold {hold_s:g}")
    print(f"\n{repeat}", flush=True)
    with contextlib.ExitStack() as stack:
        trial = Trial(stack, plan, commands)
        try:
            for number, episode in enumerate(plan.episodes):
                trial.play(number, episode, hold_s)
            figures = trial.finish()
        except Exception as error:
            error.add_note("\n".join([*trial.findings.lines(), repeat]))
            raise
    words = " ".join(f"{name}={value}" for name, value in figures.items())
    print(f"board: gray_episodes={len(plan.episodes)} nodes={plan.nodes} {words}")
    if findings := trial.findings.lines():
        pytest.fail("\n".join([*findings, repeat]), pytrace=False)
