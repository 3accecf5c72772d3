"""The SDKs that send heartbeats over HTTP keep their instances while a node is isolated."""

import contextlib

import pytest

from clients.support.context import GROUP, instance
from clients.support.install import INSTALLERS
from clients.support.sdks import all_running
from harness.support.cluster import Cluster
from harness.support.http_client import fetch
from harness.support.server import wait_until
from system.cluster.network import Namespaces
from system.gray_failures.apis import nacos
from system.gray_failures.applications import SDK_NAME, healthy_in_nacos

SDKS = ("java1.4", "python-http", "node")
SERVICE = f"{GROUP}@@beating"
WAIT_S = 90


@pytest.mark.long
def test_heartbeats_move_to_the_majority(request, stack):
    for sdk in SDKS:
        INSTALLERS[sdk]()
    request.getfixturevalue("network_namespaces")
    network = stack.enter_context(contextlib.closing(Namespaces(3)))
    cluster = stack.enter_context(Cluster.on_network(network, "http-sdks"))
    cluster.wait_all_up()
    isolated, *majority = cluster.nodes
    adapters = stack.enter_context(
        all_running(SDKS, ",".join(node.address for node in cluster.nodes)))
    living = set()
    for adapter in 4 * list(adapters.values()):
        living.add(ip := f"127.0.1.{len(living) + 1}")
        adapter.call("register", ip, service="beating", group=GROUP, instance=instance(ip))
    wait_until(lambda: all(healthy_in_nacos(node, SERVICE, "ip") == living for node in majority),
               WAIT_S, "the majority lists all instances")
    silent = {"serviceName": "silent", "ip": "127.0.0.1", "port": 1}
    nacos(isolated, "POST", "/v1/ns/instance", **silent).ok()
    wait_until(lambda: healthy_in_nacos(majority[0], "silent"), WAIT_S, "the silent instance")

    def has_removed_only_the_silent_one():
        assert healthy_in_nacos(majority[0], SERVICE, "ip") == living
        return not nacos(majority[0], "GET", "/v1/ns/instance/list", **silent).json["hosts"]

    def status_of_heartbeat(user_agent):
        return fetch("PUT", isolated.url("/v1/ns/instance/beat"), form=silent,
                     headers={"User-Agent": user_agent}).status

    for other in (1, 2):
        network.cut_both(0, other)
    wait_until(has_removed_only_the_silent_one, WAIT_S, "the silent instance expires", 0.3)
    assert (status_of_heartbeat(SDK_NAME), status_of_heartbeat("curl/8")) == (503, 200)

    # Closed ports show that there is no majority to which an SDK could move.
    cluster.kill9(majority)
    network.heal()
    wait_until(lambda: status_of_heartbeat(SDK_NAME) == 200, WAIT_S, "it accepts the SDKs again")
