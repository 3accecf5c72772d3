"""Muster beside nginx, r-nacos and etcd, alternating in one run."""

import argparse
import datetime
import http.client
import json
import os
import platform
import statistics
import sys

from harness.support.server import ROOT

from . import loadgen
from .cluster_costs import CLUSTER_COSTS
from .clusters import CLUSTERS
from .config_scaling import config_scaling
from .instance_memory import instance_memory
from .million import million
from .overload import overload
from .peers import Muster
from .rates import OTHER_BUILD, RATES, measure
from .reconnect import reconnect
from .resources import RESOURCES, Row, raise_file_limit
from .rollout import rollout
from .scaling import scaling
from .soak import soak

OUTPUT = ROOT / "build/bench"
FULL = {"rounds": 3, "seconds": 5.0, "many": 100_000, "publishes": 5_000_000, "idle": 20_000,
        "fanout-1000": 1000, "fanout-5000": 5000, "fail-over-minutes": 7,
        "join-mib": 1024, "services": 100_000, "sdks": 15_000, "watch-seconds": 45,
        "rollout-instances": 5000, "overload-seconds": 20, "soak-minutes": 30,
        "cluster-sizes": (3, 5, 9), "config-cluster-sizes": (3, 6, 9),
        "replicated-services": 10_000, "measured-services": 4000}
QUICK = {"rounds": 1, "seconds": 1.0, "many": 10_000, "publishes": 50_000, "idle": 1000,
         "fanout-1000": 200, "fanout-5000": 500, "fail-over-minutes": 0,
         "join-mib": 16, "services": 2000, "sdks": 300, "watch-seconds": 3,
         "rollout-instances": 500, "overload-seconds": 4, "soak-minutes": 0.3,
         "cluster-sizes": (3,), "config-cluster-sizes": (3, 6), "replicated-services": 1000,
         "measured-services": 1000}
SCENARIOS = {"instance-memory": instance_memory, "million": million, "rollout": rollout,
             "overload": overload}
CLUSTER_SCENARIOS = {"reconnect": reconnect, "cluster-overload": overload, "scaling": scaling,
                     "config-scaling": config_scaling}
# These run only when --only names them.
ON_REQUEST = {"soak": soak}
# Two builds differ by less than a machine's speed does from one second to the next.
PAIRED_ROUNDS, PAIRED_SECONDS = 40, 0.25
VERDICTS = {True: "pass", False: "MISS", None: ""}


def show(row):
    limit = ""
    if row.limit is not None:
        limit = ("at least " if row.at_least else "at most ") + f"{row.limit:g}"
    print(f"{row.name:52} {row.value:>12,.2f} {row.unit:12} {limit:14} "
          f"{VERDICTS[row.met]:5} {row.note}", flush=True)


def rate_rows(rate):
    for name, figure in rate.figures.items():
        yield Row(f"{rate.name} {name}", figure["rps"], "/s",
                  note=f"p50 {figure['p50_us'] / 1000:.2f} ms, p99 {figure['p99_us'] / 1000:.2f} ms"
                       + (f", {figure['cpu_us']:.1f} µs of CPU" if figure["cpu_us"] else "")
                       + (f", {figure['errors']} ERRORS: {figure.get('last_error')}"
                          if figure["errors"] else ""))
    for name, smallest in rate.targets.items():
        if name == OTHER_BUILD:
            yield paired_row(rate, smallest)
        elif name in rate.figures:
            ratio = rate.figures["muster"]["rps"] / max(rate.figures[name]["rps"], 1e-9)
            yield Row(f"{rate.name} / {name}", ratio, "x", smallest, at_least=True)
    ours = rate.figures["muster"]["cpu_us"]
    for name, figure in rate.figures.items():
        if name != "muster" and ours and figure["cpu_us"]:
            yield Row(f"{rate.name} / {name} by CPU", figure["cpu_us"] / ours, "x",
                      rate.cpu_target if name == "r-nacos" else None, at_least=True,
                      note=f"{ours:.1f} and {figure['cpu_us']:.1f} µs per request")


def paired_row(rate, smallest):
    """The median ratio of neighboring rounds, with its 95 % confidence interval."""
    ratios = sorted(ours / max(theirs, 1) for ours, theirs in zip(
        rate.figures["muster"]["rounds"], rate.figures[OTHER_BUILD]["rounds"]))
    outside = max(0, round(len(ratios) / 2 - len(ratios) ** 0.5) - 1)
    return Row(f"{rate.name} / {OTHER_BUILD}", statistics.median(ratios), "x", smallest,
               at_least=True, note=f"{ratios[outside]:.2f} to {ratios[-1 - outside]:.2f}")


def side_by_side(function, sizes, name):
    """The rows of a work, each with the value that the other build gets."""
    Muster.binary_path = sizes["against"]
    try:
        others = {row.name: row.value for row in function(sizes, name)}
    finally:
        Muster.binary_path = None
    for row in function(sizes, name):
        yield Row(row.name, row.value, row.unit, note=f"{OTHER_BUILD}: {others[row.name]:,.2f}")


def parse(arguments):
    of_one = [rate.name for rate in RATES if rate.nodes == 1] + list(RESOURCES)
    unpaired = [rate.name for rate in RATES if rate.nodes > 1] + [*CLUSTERS, *CLUSTER_SCENARIOS]
    of_many = unpaired + list(CLUSTER_COSTS)
    named = [*of_one, *SCENARIOS, *ON_REQUEST]
    names = named + of_many
    parser = argparse.ArgumentParser(prog="tools/bench", description=__doc__,
                                     epilog="Beside Consul: tools/bench --consul --help. "
                                            "Back-ups: tools/bench --backup --help. "
                                            "Likewise --memory, --conflux, --apollo, --xds, "
                                            "--k8s, --federation, --bridge, --agents and "
                                            "--sick-nodes")
    parser.add_argument("--only", action="append", metavar="WORK", default=[],
                        help="may be repeated or a comma list; there are: " + ", ".join(named))
    parser.add_argument("--cluster", action="store_true",
                        help="the works of clusters instead of those of one node: "
                             + ", ".join(of_many))
    parser.add_argument("--rounds", type=int, help="default 3; medians are shown")
    parser.add_argument("--seconds", type=float, help="of each round, default 5")
    parser.add_argument("--quick", action="store_true",
                        help="one short round and small numbers: shows that it works")
    parser.add_argument("--against", metavar="MUSTERD",
                        help="compare the works of one node with this other build of the server, "
                             f"instead of with the peers; rates then take {PAIRED_ROUNDS} "
                             f"rounds of {PAIRED_SECONDS} s. With --cluster, it runs beside them")
    parser.add_argument("--minutes", type=float, help="of soak, default 30")
    parser.add_argument("--default-retention", action="store_true",
                        help="soak keeps the default retention of histories, versions and logs, "
                             "instead of limits that it reaches within minutes")
    options = parser.parse_args(arguments)
    only = [name for each in options.only for name in each.split(",")]
    for name in only:
        if name not in names:
            parser.error(f"unknown work {name!r}; there are: {', '.join(names)}")
    if options.against and set(only) & set(unpaired):
        parser.error("--against compares only the works of one node, and "
                     + ", ".join(CLUSTER_COSTS))
    if options.against:
        of_many = list(CLUSTER_COSTS)
    sizes = dict(QUICK if options.quick else FULL, against=options.against)
    for key in ("rounds", "seconds"):
        if getattr(options, key):
            sizes[key] = getattr(options, key)
    sizes["soak-minutes"] = options.minutes or sizes["soak-minutes"]
    sizes["default-retention"] = options.default_retention
    sizes["rate-rounds"] = (sizes["rounds"], sizes["seconds"])
    if options.against and not options.quick:
        sizes["rate-rounds"] = (options.rounds or PAIRED_ROUNDS, options.seconds or PAIRED_SECONDS)
    if not options.against:
        of_one += SCENARIOS
    return only or (of_many if options.cluster else of_one), sizes


def parser_for(switch, about, **options):
    """For a benchmark with its own options, which `tools/bench SWITCH` runs."""
    parser = argparse.ArgumentParser(prog="tools/bench", description=about, **options)
    parser.add_argument(switch, action="store_true", required=True)
    return parser


def collect(rows, failures, name, produce, *arguments):
    try:
        for row in produce(*arguments):
            rows.append(row)
            show(row)
    except (AssertionError, RuntimeError, OSError, http.client.HTTPException) as problem:
        failures.append(f"{name}: {problem}")
        print(f"{name:52} could not be measured: {problem}", flush=True)


def show_and_report(rows, sizes):
    for row in rows:
        show(row)
    return report(rows, [], sizes)


def main(arguments):
    wanted, sizes = parse(arguments)
    sizes["files"] = raise_file_limit()
    loadgen.build()
    rows, failures = [], []

    for rate in RATES:
        if rate.name in wanted:
            def produce(rate=rate):
                measure(rate, *sizes["rate-rounds"], sizes["against"])
                return rate_rows(rate)
            collect(rows, failures, rate.name, produce)
    works = RESOURCES | SCENARIOS | CLUSTERS | CLUSTER_SCENARIOS | ON_REQUEST
    for name, function in works.items():
        if name in wanted:
            collect(rows, failures, name,
                    lambda: side_by_side(function, sizes, name) if sizes["against"]
                    else function(sizes, name))
    for name, function in CLUSTER_COSTS.items():
        if name in wanted:
            collect(rows, failures, name, function, sizes, name)
    return report(rows, failures, sizes)


def report(rows, failures, sizes):
    OUTPUT.mkdir(parents=True, exist_ok=True)
    now = datetime.datetime.now(datetime.timezone.utc).strftime("%Y%m%dT%H%M%SZ")
    path = OUTPUT / f"{now}.json"
    path.write_text(json.dumps({
        "time": now, "cores": os.cpu_count(), "kernel": platform.release(), "sizes": sizes,
        "figures": [row.as_json() for row in rows],
        "rates": {rate.name: rate.figures for rate in RATES if rate.figures},
        "failures": failures}, indent=1))
    missed = sum(row.met is False for row in rows)
    met = sum(row.met is True for row in rows)
    print(f"{met} targets met, {missed} missed, {len(failures)} not measured; "
          f"{path.relative_to(ROOT)}")
    return 1 if missed or failures else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
