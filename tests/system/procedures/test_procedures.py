"""A simulated operator runs random sequences of the manual's procedures and common mistakes on two
linked clusters, while clients of every API write. Needs root.

Every acknowledged write must stay readable or be a listed conflict, and a status without warnings
must mean that all copies agree. The seed fixes the steps and their choices, but not the timing.
"""

import datetime
import os
import random

import pytest

from harness.support.stopping import stop_cleanly
from system.procedures import clients, steps
from system.procedures.ledger import Ledger
from system.procedures.sites import NAMES, SHARED, SIZE, Deployment
from system.procedures.watch import Watch
from system.upgrade import RELEASES
from system.upgrade.fixtures import TODAY, released

# This seed draws replace_disks, restore and follow.
DEFAULT_SEED, DEFAULT_STEPS = 463, 3
LONG_SEEDS, LONG_STEPS = 12, 10
IS_LONG = os.environ.get("MUSTER_TEST_LONG") == "1"

# The name of each step, and its site.
Plan = list[tuple[str, str]]


def draw_plan(seed: int, count: int, release: str | None) -> Plan:
    chance = random.Random(seed)
    plan = []
    for site in chance.sample(NAMES, len(NAMES)) if release else ():
        plan += [(chance.choice(steps.BEFORE_AN_UPGRADE).__name__, site), ("upgrade", site)]
    plan += [(chance.choice(steps.DRAWN).__name__, chance.choice(NAMES)) for _ in range(count)]
    return plan


def parse_plan(text: str) -> Plan:
    plan = [(name, site) for name, _, site in (each.partition(":") for each in text.split(","))]
    for name, site in plan:
        assert name in steps.STEPS and site in NAMES, (
            f"{name}:{site} is not STEP:SITE; the steps are {', '.join(steps.STEPS)}, and the "
            f"sites {' and '.join(NAMES)}")
    return plan


def install(deployment: Deployment) -> None:
    for site in deployment.sites:
        site.nodes += [site.new_node() for _ in range(SIZE)]
        for node in site.nodes:
            site.configure(node).start(wait=False)
    for site in deployment.sites:
        for node in site.nodes:
            node.server.wait_ready()
        site.log_in()
        clients.prepare(site)
        site.musterctl("federation", "export", "--services", "public")
    steps.link(*deployment.sites)
    deployment.sites[0].musterctl("federation", "export", "--configs", SHARED)


def play(seed: int, plan: Plan, release: str | None, begun: Plan) -> None:
    """Appends each step to `begun` when it starts."""
    with Deployment(f"seed-{seed}", released(release) if release else TODAY) as deployment:
        install(deployment)
        ledger = Ledger(NAMES)
        writers = clients.Clients(deployment.sites, ledger, seed)
        watch = Watch(deployment, writers, ledger)
        watch.wait_until_safe()
        with writers.running():
            for number, (name, site) in enumerate(plan):
                begun.append((name, site))
                print(f"  {datetime.datetime.now(datetime.UTC):%T} {name}:{site}", flush=True)
                chance = random.Random(f"{seed} {number}")
                steps.STEPS[name](steps.Context(deployment, writers, ledger, watch,
                                                deployment.sites[NAMES.index(site)], chance))
                watch.wait_until_safe()
                # A comparison gives the clusters time, so half of the steps follow at once.
                if chance.random() < 0.5:
                    watch.verify()
            for each in deployment.sites:
                writers.use_every_api(each)
            writers.change_shared_configs(*deployment.sites)
            watch.verify()
        stop_cleanly(node.server for each in deployment.sites for node in each.nodes)
    print(f"board: procedures={len(plan)} procedure_writes={ledger.acknowledged} "
          f"conflicts_applied={watch.conflicts_applied}")


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    options = metafunc.config.option
    assert options.first_release in (None, *RELEASES[2:]), f"--from takes one of {RELEASES[2:]}"
    runs = [(DEFAULT_SEED if options.seed is None else options.seed, options.first_release)]
    if IS_LONG and options.seed is None and not options.steps:
        # Other seeds every day. Every third starts from the last release.
        first = datetime.date.today().toordinal() * LONG_SEEDS
        runs += [(seed, None if seed % 3 else RELEASES[-1])
                 for seed in range(first, first + LONG_SEEDS)]
    metafunc.parametrize(("seed", "release"), runs)


@pytest.mark.usefixtures("network_namespaces", "clean_up_on_sigterm")
def test_no_write_is_lost(seed: int, release: str | None, pytestconfig: pytest.Config) -> None:
    options = pytestconfig.option
    count = options.count or (LONG_STEPS if IS_LONG else DEFAULT_STEPS)
    plan = parse_plan(options.steps) if options.steps else draw_plan(seed, count, release)
    begun: Plan = []
    try:
        play(seed, plan, release, begun)
    except Exception as problem:
        taken = ",".join(f"{name}:{site}" for name, site in begun)
        flags = (f" --steps {taken}" if taken else "") + (f" --from {release}" if release else "")
        problem.add_note(
            f"To repeat it, run: tools/pytest tests/system/procedures --seed {seed}{flags}")
        raise
