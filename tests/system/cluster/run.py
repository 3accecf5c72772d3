#!/usr/bin/env python3
"""Real musterd processes as one cluster: what goes wrong, and what clients saw of it.

Clients record every request with its outcome; tools/history judges whether one store
that does one thing at a time could have answered so. See README.md.
"""

import argparse
import contextlib
import fcntl
import os
import random
import signal
import subprocess
import sys
import time
import traceback
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests"))

from system.cluster.network import (  # noqa: E402
    Loopback, enter_own_network, missing_for_namespaces)
from system.cluster.scenarios import FORMER_NAMES, SCENARIOS, SUITES  # noqa: E402
from system.cluster.stage import Stage  # noqa: E402
from harness.support.checks import SkipError  # noqa: E402

LONG_MINUTES = 5


def parse():
    parser = argparse.ArgumentParser(description=__doc__)
    long = os.environ.get("MUSTER_TEST_LONG") == "1"
    parser.add_argument("--only", help="names of scenarios, with commas")
    parser.add_argument("--suite", choices=SUITES, help="the scenarios of this suite")
    parser.add_argument("--nodes", type=int, help="instead of those the scenario says")
    parser.add_argument("--minutes", type=float, default=LONG_MINUTES if long else 0,
                        help="each scenario goes on for so long; 0: its short form")
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32))
    parser.add_argument("--list", action="store_true", help="the scenarios")
    return parser.parse_args()


def left_out():
    """The scenarios that no suite in tests/harness/suites.d plays."""
    files = [file.read_text() for file in (ROOT / "tests/harness/suites.d").glob("*.sh")]
    played = [each for suite, scenarios in SUITES.items() for each in scenarios
              if any(f'cluster/run.py" --suite {suite}\n' in text for text in files)]
    return [each.name for each in SCENARIOS if each not in played and not each.released]


def chosen(options):
    if options.suite and not options.only:
        if names := left_out():
            sys.exit(f"FAIL: no suite plays these scenarios: {', '.join(names)}")
        return SUITES[options.suite]
    if not options.only:
        return [each for each in SCENARIOS if not each.released]
    names = [FORMER_NAMES.get(name, name) for name in options.only.split(",")]
    known = {each.name: each for each in SCENARIOS}
    if unknown := set(names) - set(known):
        sys.exit(f"no such scenario: {', '.join(sorted(unknown))}")
    return [known[name] for name in names]


def again(scenario, options):
    nodes = f"--nodes {options.nodes} " if options.nodes else ""
    return (f"tests/system/cluster/run.py --only {scenario.name} {nodes}"
            f"--minutes {options.minutes:g} --seed {options.seed}")


def program_of(scenario):
    if scenario.released:
        done = subprocess.run([ROOT / "tests/system/upgrade/released_server", scenario.released],
                              text=True, stdout=subprocess.PIPE, check=True)
        return Path(done.stdout.strip())
    musterd = Path(os.environ.get("MUSTERD", ROOT / "build/release/musterd"))
    return musterd.with_name("musterd-fault") if scenario.loses_power else musterd


@contextlib.contextmanager
def machine_for(options):
    """The load of a long run takes every core, so suites play such scenarios in turn."""
    with open(__file__, "rb") as lock:
        if options.minutes:
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def cpu_seconds():
    return sum(os.times()[:4])


def play(scenario, options):
    """Prints the board's line; AssertionError for what did not hold."""
    nodes = options.nodes or scenario.nodes
    network = scenario.network(nodes + scenario.spares)
    try:
        with Stage(scenario.name, network, f"{options.seed} {scenario.name}",
                   options.minutes, program_of(scenario), scenario.tls,
                   scenario.spares, scenario.load, scenario.knob,
                   scenario.big_tables) as stage:
            scenario.play(stage)
            figures, findings = stage.judge()
    finally:
        network.close()
    words = " ".join(f"{name}={value}" for name, value in figures.items())
    print(f"board: scenario={scenario.name} nodes={nodes} {words} "
          f'command="{again(scenario, options)}"', flush=True)
    assert not findings, "\n".join(findings)


def main():
    options = parse()
    # Whoever ends this also ends the nodes.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("ended by SIGTERM"))
    if options.list:
        for each in SCENARIOS:
            print(f"{each.name:25} {each.about}")
        return 0
    no_namespaces = missing_for_namespaces()
    if not no_namespaces:
        enter_own_network()
    passed = failed = skipped = 0
    for scenario in chosen(options):
        if scenario.network is not Loopback and no_namespaces:
            print(f"SKIP: {scenario.name}: {no_namespaces}")
            skipped += 1
            continue
        try:
            with machine_for(options):
                begun, used = time.monotonic(), cpu_seconds()
                play(scenario, options)
            print(f"ok: {scenario.name} ({time.monotonic() - begun:.0f} s, "
                  f"{cpu_seconds() - used:.1f} s of CPU)")
            passed += 1
        except SkipError as reason:
            print(f"SKIP: {scenario.name}: {reason}")
            skipped += 1
        except Exception as problem:  # the other scenarios are played all the same
            failed += 1
            print(f"FAIL: {scenario.name}: {problem}\n  again: {again(scenario, options)}")
            if not isinstance(problem, AssertionError):
                traceback.print_exc(file=sys.stdout)
        sys.stdout.flush()
    print(f"{passed} passed, {failed} failed, {skipped} skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
