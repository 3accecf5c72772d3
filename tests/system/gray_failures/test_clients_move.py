"""Clients that stay with one node until it returns an error must leave a sick one."""

import contextlib
from concurrent.futures import ThreadPoolExecutor

import pytest

from clients.support.context import GROUP, instance
from clients.support.install import INSTALLERS
from clients.support.sdks import all_running
from harness.support.cluster import Cluster
from harness.support.http_client import fetch, metric
from harness.support.server import Server, wait_until
from system.cluster.network import run
from system.cluster.preloads import sync_faults
from system.gray_failures.apis import nacos
from system.gray_failures.applications import SDK_NAME, healthy_in_nacos
from system.gray_failures.hosts import HANGS, Hosts, consul, read_status
from system.gray_failures.links import Links

pytestmark = pytest.mark.long

SDKS = ("java1.4", "python-http", "node")
SERVICE = f"{GROUP}@@beating"
WAIT_S = 90
REJECT_MEMBERS = """
table inet firewall {
  chain outgoing { type filter hook output priority 0; tcp dport 9849 reject; }
}
"""


@pytest.fixture
def hosts(request: pytest.FixtureRequest, stack: contextlib.ExitStack) -> Hosts:
    for sdk in SDKS:
        INSTALLERS[sdk]()
    sync_faults()
    request.getfixturevalue("network_namespaces")
    links = stack.enter_context(contextlib.closing(Links(3)))
    cluster = Cluster.on_network(links, "clients-move")
    equipped = Hosts(stack, cluster, links, {"storage.partitions": 2, "apollo.enabled": "true"})
    stack.enter_context(cluster).wait_all_up()
    return equipped


def status_of_heartbeat(node: Server, user_agent: str) -> int:
    address = {"serviceName": "by-hand", "ip": "127.0.0.1", "port": "1"}
    fetch("POST", node.url("/v1/ns/instance"), form=address).ok()
    return fetch("PUT", node.url("/v1/ns/instance/beat"), form=address,
                 headers={"User-Agent": user_agent}).status


def test_http_sdks_move_to_the_majority(hosts: Hosts, stack: contextlib.ExitStack) -> None:
    isolated, healthy, _ = hosts.nodes
    adapters = stack.enter_context(
        all_running(SDKS, ",".join(node.address for node in hosts.nodes)))
    living = {f"127.0.1.{number}": adapter
              for number, adapter in enumerate(4 * list(adapters.values()), 1)}
    for ip, adapter in living.items():
        adapter.call("register", ip, service="beating", group=GROUP, instance=instance(ip))
    listeners = {ip: adapter for ip, adapter in living.items() if adapter is not adapters["node"]}
    for ip, adapter in listeners.items():
        adapter.call("listen", ip, tag=ip, dataId="followed", group=GROUP)
    wait_until(lambda: healthy_in_nacos(healthy, SERVICE, "ip") == set(living), WAIT_S,
               "the majority lists all instances")
    assert status_of_heartbeat(isolated, SDK_NAME) == 200
    wait_until(lambda: healthy_in_nacos(healthy, "by-hand"), WAIT_S, "the silent instance")

    def has_removed_only_the_silent_one() -> bool:
        assert healthy_in_nacos(healthy, SERVICE, "ip") == set(living)
        listing = nacos(healthy, "GET", "/v1/ns/instance/list", serviceName="by-hand")
        return not listing.json["hosts"]

    # New connections are refused, as if the other members had stopped.
    run(*hosts.links.places[0][2], "nft", "-f", "-", text=REJECT_MEMBERS)
    for other in (1, 2):
        hosts.links.cut_both(0, other)
    wait_until(has_removed_only_the_silent_one, WAIT_S, "the silent instance expires", 0.3)
    assert status_of_heartbeat(isolated, SDK_NAME) == 503
    assert status_of_heartbeat(isolated, "curl/8") == 200
    assert len(fetch("GET", isolated.url("/services/config", "")).json) == 3
    nacos(healthy, "POST", "/v1/cs/configs", dataId="followed", group=GROUP, content="new").ok()
    for ip, adapter in listeners.items():
        adapter.await_event(ip, "new".__eq__, WAIT_S, f"the listener {ip} gets the change")


def test_last_running_member_keeps_its_sdks(hosts: Hosts) -> None:
    survivor, *others = hosts.nodes
    hosts.cluster.kill9(others)
    survivor.wait_for_log("has not reached a majority", WAIT_S)
    assert status_of_heartbeat(survivor, SDK_NAME) == 200


def test_hung_disk_ends_waiting_requests_and_the_shutdown(hosts: Hosts) -> None:
    sick, healthy, _ = hosts.nodes
    consul(sick).put("/v1/kv/watched", "old")
    index = consul(sick).ok("GET", "/v1/kv/watched").headers["X-Consul-Index"]
    with ThreadPoolExecutor() as pool:
        waiting = [
            *(pool.submit(consul(sick, WAIT_S).call, "GET", f"/v1/kv/watched?index={index}{mode}")
              for mode in ("", "&stale&max_stale=5s")),
            pool.submit(fetch, "GET", sick.url("/notifications/v2", ""), timeout_s=WAIT_S, query={
                "appId": "shop", "cluster": "default",
                "notifications": '[{"namespaceName":"application","notificationId":-1}]'}),
            pool.submit(fetch, "POST", sick.url("/v1/cs/configs/listener"), timeout_s=WAIT_S,
                        form={"Listening-Configs": "absent\x02group\x02\x01"},
                        headers={"Long-Pulling-Timeout": "60000"})]
        wait_until(lambda: metric(sick, "muster_http_requests_held") == 4, WAIT_S, "all wait")
        hosts.set_sync_ms(sick, HANGS)
        sick.wait_for_log("is unfit", WAIT_S)
        consul(healthy, WAIT_S).put("/v1/kv/watched", "new")
        assert [request.result().status for request in waiting] == [503] * 4
    assert len(read_status(sick)["members"]) == 3
    assert sick.stop(WAIT_S) == 1
    assert "check whether the disk hangs" in sick.log_text()
    assert "fit again" not in sick.log_text()
