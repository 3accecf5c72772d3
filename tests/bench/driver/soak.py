"""A long, moderate load on all APIs over a bounded set of keys: memory and disk must level off."""

import statistics
import time
from collections.abc import Iterator
from contextlib import ExitStack

from apis.apollo.shared import ADMIN_TOKEN, Portal
from harness.support.api_nodes import Node, nodes
from harness.support.server import Server, free_port
from harness.support.stored_bytes import total_size

from . import loadgen
from .apollo_app import create_app
from .clusters import CONSUL, GROUPS, Through
from .resources import MIB, Figure, Row, Sizes

PERIODS = 9
SAMPLES_PER_PERIOD = 20
GROWTH_MAX = 1.1
# This is soakConfluxKeys of the generator.
CONFLUX_CONFIGS = 20
APIS = {**CONSUL, "dns.enabled": "true", "xds.enabled": "true", "conflux.enabled": "true",
        "memquorum.enabled": "true", "apollo.enabled": "true", "apollo.admin-token": ADMIN_TOKEN}
# By default, histories and versions are kept for 30 days or forever, and a partition's log is
# compacted after 50,000 writes. None of that would take effect during the run.
KEPT = 5
RETENTION = {"config.retention.count": KEPT, "conflux.gc.interval": 60,
             "raft.snapshot-threshold": 1000}


def limit_versions(node: Node) -> None:
    Portal(node).do("POST", "/server/envs/DEV/config-db/config",
                    {"key": "apollo.release-history.retention.size", "value": str(KEPT)})
    policy = {"strategy": "OR", "rules": [{"type": "count", "keep": KEPT}]}
    for key in range(CONFLUX_CONFIGS):
        response = node.ask("PATCH", f"/api/v1/configs/bench/app/prod/key-{key}",
                            {"retention_policy": policy})
        assert response.status == 200, f"cannot set a retention policy: {response}"


def sample_period(server: Server, seconds: float) -> tuple[float, float]:
    """Returns the mean MiB of memory and disk, since compactions make single samples vary."""
    memory, disk = [], []
    for _ in range(SAMPLES_PER_PERIOD):
        time.sleep(seconds / SAMPLES_PER_PERIOD)
        memory.append(server.rss_bytes() / MIB)
        disk.append(total_size(server.data) / MIB)
    return statistics.mean(memory), statistics.mean(disk)


def disk_shares(server: Server) -> str:
    sizes = {each.name: total_size(each) for each in server.data.iterdir() if each.is_dir()}
    return ", ".join(f"{name} {size / MIB:.1f}" for name, size in sorted(sizes.items()))


def growth_row(what: str, periods: list[float], note: str) -> Row:
    third = PERIODS // 3
    middle, last = statistics.mean(periods[third:-third]), statistics.mean(periods[-third:])
    return Row(f"soak {what}, last / middle third", last / middle, "x", GROWTH_MAX,
               note=f"{middle:.1f} and {last:.1f} MiB; {note}")


def load_rows(result: Figure, cpu_s: float) -> Iterator[Row]:
    loads = result["loads"].values()
    seconds = max(each["seconds"] for each in loads)
    yield Row("soak requests", sum(each["rps"] for each in loads), "/s",
              note=f"the node used {100 * cpu_s / seconds:.0f} % of a core")
    failed = [each for each in loads if each["errors"] or not each["done"]]
    yield Row("soak kinds of requests with failures", len(failed), f"of {len(loads)}", 0,
              note="; ".join(f"{each['work']}: {each['errors']} x {each.get('last_error')}"
                             for each in failed))
    for name, count in result["counted"].items():
        yield Row(f"soak {name}", count / seconds, "/s", 1, at_least=True)


def soak(sizes: Sizes, _: str) -> Iterator[Row]:
    retention = {} if sizes["default-retention"] else RETENTION
    with ExitStack() as stack:
        xds, dns = free_port(), free_port()
        (node,) = stack.enter_context(nodes(
            1, {**APIS, **retention, "xds.port": xds, "dns.port": dns}, name="bench-soak"))
        server = node.server
        create_app(node)
        take_load = stack.enter_context(loadgen.staged(
            Through([server]), "soak", groups=GROUPS, password=ADMIN_TOKEN,
            shared=f"127.0.0.1:{node.http_port}", xds=f"127.0.0.1:{xds}",
            dns=f"127.0.0.1:{dns}"))[1]
        if retention:
            limit_versions(node)
        cpu, periods = loadgen.cpu_seconds(server.pid), []
        for number in range(1, PERIODS + 1):
            memory, disk = sample_period(server, 60 * sizes["soak-minutes"] / PERIODS)
            periods.append((memory, disk))
            yield Row(f"soak memory in period {number}", memory, "MiB")
            yield Row(f"soak disk in period {number}", disk, "MiB",
                      note=f"at its end: {disk_shares(server)}")
        yield from load_rows(take_load(), loadgen.cpu_seconds(server.pid) - cpu)
    note = f"{KEPT} versions are kept" if retention else "default retention"
    yield growth_row("memory", [memory for memory, _ in periods], note)
    yield growth_row("disk", [disk for _, disk in periods], note)
