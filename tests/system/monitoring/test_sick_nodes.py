"""A real Prometheus names a hung disk and a broken link with the shipped alert rules."""

import os
from contextlib import ExitStack, closing
from pathlib import Path

import pytest

from harness.support.cluster import Cluster
from harness.support.http_client import fetch
from harness.support.server import ROOT, Server, wait_until
from system.cluster import disks
from system.cluster.network import Namespaces
from system.monitoring.asking import DEADLINE_S, ask
from system.monitoring.scraping import NEEDS_FAULTS, dashboard_queries, finds, prometheus
from system.operations.command_line import ctl

MUSTERD = Path(os.environ.get("MUSTERD") or ROOT / "build/release/musterd")
HANG_MS = 3_600_000
# The rules are loaded unchanged, so this includes their `for` of 30 seconds.
FIRING_S = 150


def firing(port: int, name: str) -> set[str]:
    """The summaries of the firing alerts with this name."""
    return {alert["annotations"]["summary"]
            for alert in ask(port, "/api/v1/alerts").json["data"]["alerts"]
            if alert["state"] == "firing" and alert["labels"]["alertname"] == name}


def link_summary(sender: Server, receiver: Server) -> str:
    return (f"The direct link from {sender.address} to {receiver.address} is broken or loses "
            "packets. Check routes, firewalls, cables and the MTU.")


def check_drain_at_sick_node(hung: Server) -> None:
    """An operator who is logged in on that host names no other member."""
    listed = ctl(f"--node {hung.address} member list")
    assert f"member {hung.address} is unfit: a write has waited" in listed.stderr
    assert [row.split()[0] for row in listed.stdout.splitlines()
            if row.endswith("slow_disk")] == [hung.address]
    drained = ctl(f"--node {hung.address} member drain {hung.address} --wait --timeout 100")
    assert drained.stdout == f"{hung.address}: done\n" and "continuing at" in drained.stderr


def check_status_after_drain(healthy: Server, hung: Server, dead: Server) -> None:
    status = ctl(f"--node {healthy.address} status").stdout
    assert f"member {hung.address} is drained already" in status
    assert "#member_unfit\n" in status
    assert (f"member {dead.address} is DOWN\n    See /usr/share/doc/muster/troubleshooting/"
            "warnings.md#warnings-without-a-code\n") in status


@pytest.mark.usefixtures("network_namespaces")
def test_alerts_name_a_hung_disk_and_a_broken_link(stack: ExitStack) -> None:
    """The faults overlap, so that the test waits only once. A dead member must not be blamed."""
    network = stack.enter_context(closing(Namespaces(5)))
    cluster = Cluster.on_network(network, "alerts", MUSTERD.with_name("musterd-fault"),
                                 knob=disks.environment)
    for node in cluster.nodes:
        node.args.append("--storage.partitions=1")
    stack.enter_context(cluster).wait_all_up()
    hung, left, right, healthy, dead = cluster.nodes
    job = {"job_name": "muster",
           "static_configs": [{"targets": [node.address for node in cluster.nodes]}]}
    port = stack.enter_context(prometheus([job], hung.log_path.with_suffix(".prometheus.log")))
    wait_until(lambda: finds(port, "sum(muster_member_reachable) == 20"), DEADLINE_S,
               "all links work", 0.5)

    dead.kill9()
    cluster.turn(hung, HANG_MS)
    network.cut_both(1, 2)
    # Only a write shows that a disk hangs. All members have the partition of namespaces.
    wait_until(lambda: fetch("POST", healthy.url("/v1/console/namespaces"),
                             form={"customNamespaceId": "", "namespaceName": "written"}
                             ).status == 200, DEADLINE_S, "a write succeeds", 0.5)

    def named_culprits() -> bool:
        return (firing(port, "MusterLinkBroken")
                == {link_summary(left, right), link_summary(right, left)}
                and f"{hung.address} is unfit: slow_disk. Run musterctl status for the evidence "
                "and the fix." in firing(port, "MusterNodeUnfit"))
    wait_until(named_culprits, FIRING_S, lambda: ask(port, "/api/v1/alerts").text, 1)
    assert not finds(port, 'ALERTS{alertstate="firing",cause="slow_disk",'
                           f'instance!="{hung.address}"}}')
    assert finds(port, f'muster_log_unsynced_seconds{{instance="{hung.address}"}} > 2')
    assert [query for query in dashboard_queries()
            if NEEDS_FAULTS.search(query) and not finds(port, query)] == []
    network.heal()
    check_drain_at_sick_node(hung)
    check_status_after_drain(healthy, hung, dead)
