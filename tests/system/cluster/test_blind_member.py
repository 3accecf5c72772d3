"""Health checks of Consul services and persistent instances, while a member cannot reach them."""

import contextlib
import re
import socket
import threading
from collections import Counter
from collections.abc import Iterator
from typing import Any

import pytest

from harness.support.assertions import becomes, in_background, in_parallel, same
from harness.support.cluster import Cluster
from harness.support.consul_api import Api
from harness.support.consul_target import Target
from harness.support.http_client import fetch, metric
from harness.support.naming_admin import Operator
from harness.support.server import Server
from system.cluster import network

pytestmark = pytest.mark.usefixtures("network_namespaces")

WARNING = "member_cannot_reach_targets"
# So many that every member owns some.
COUNT = 24


class Scene:
    """The members, and an application that is registered through both APIs."""

    def __init__(self, places: network.Namespaces, cluster: Cluster, target: Target) -> None:
        self.places, self.nodes, self.target = places, cluster.nodes, target
        self.consul = Api(8500, host=self.nodes[0].host, source=f"{network.SUBNET}.254")
        self.nacos = Operator(self.nodes[0])

    def register(self, **check: str) -> None:
        for number in range(COUNT):
            self.consul.put("/v1/agent/service/register", {
                "Name": "shop", "ID": f"shop{number}", "Port": self.target.port,
                "Check": {"HTTP": f"http://{self.target.address}/", "Interval": "1s",
                          "Timeout": "2s", **check}})

    def register_instances(self) -> None:
        self.nacos.hurry()
        self.nacos.switch("checkTimes", 1)
        self.nacos.check_by("orders", self.target.port, type="HTTP", path="/")
        for port in range(1, COUNT + 1):
            self.nacos.register("orders", port, network.APPLICATIONS)

    def checks(self) -> Any:
        return self.consul.get("/v1/health/checks/shop")

    def become(self, status: str) -> None:
        becomes(lambda: [check["Status"] for check in self.checks()], [status] * COUNT)
        self.nacos.sees("orders", *[status == "passing"] * COUNT)


@pytest.fixture
def scene(request: pytest.FixtureRequest) -> Iterator[Scene]:
    with contextlib.closing(network.Namespaces(getattr(request, "param", 3))) as places:
        cluster = Cluster.on_network(places, request.node.originalname.removeprefix("test_"))
        for node in cluster.nodes:
            node.args += ["--consul.enabled=true", "--consul.deregister-after-min=1000",
                          f"--naming.healthcheck.networks={network.APPLICATIONS},127.0.0.1"]
        with cluster, Target(network.APPLICATIONS) as target:
            cluster.wait_all_up()
            yield Scene(places, cluster, target)


def warnings(node: Server) -> list[str]:
    members = fetch("GET", f"http://{node.address}/muster/v1/cluster/status").ok().json["figures"]
    return [warning["message"] for member in members for warning in member["warnings"]
            if warning["code"] == WARNING]


def disputed(node: Server) -> float:
    return metric(node, "muster_checks_disputed")


def test_a_blind_member_fails_no_check_and_hides_no_failure(scene: Scene) -> None:
    first, second, blind = scene.nodes
    scene.register()
    scene.register_instances()
    scene.become("passing")
    indexes = [check["ModifyIndex"] for check in scene.checks()]

    scene.places.cut_from_applications(2)
    instances = metric(blind, "muster_instance_check_targets")
    failures = 'muster_instance_checks_total{type="http",result="failed"}'
    becomes(lambda: metric(blind, failures) >= 2 * instances, True)
    becomes(lambda: disputed(blind) > instances > 0, True)
    same(len(warnings(first)), 1)
    assert re.match(rf"Member {blind.address} .* {scene.target.address} fails from it and passes "
                    rf"from ({first.address}|{second.address})", warnings(first)[0])
    same([check["ModifyIndex"] for check in scene.checks()], indexes)
    same(scene.nacos.health("orders"), [True] * COUNT)

    scene.target.status = 500
    scene.become("critical")
    for check in scene.checks():
        assert re.search(r"\(probed by \S+, confirmed by \S+ and \S+\)$", check["Output"]), check
    last = scene.nacos.does("GET", "instance/probe", serviceName="orders", port=1,
                            ip=network.APPLICATIONS, clusterName="DEFAULT")["last"]
    same({last["probedBy"], *last["confirmedBy"]}, {node.address for node in scene.nodes})

    # A confirmed failure is no dispute.
    becomes(lambda: (warnings(first), disputed(blind)), ([], 0))
    log = blind.log_path.read_text()
    assert log.count("cannot reach the target") == log.count("no longer contradict") > 0


@pytest.fixture
def tcp_target(scene: Scene) -> Iterator[str]:
    """The address of a listener that keeps up with many probes, unlike `scene.target`."""
    def accept_all(stop: threading.Event) -> None:
        while not stop.is_set():
            with contextlib.suppress(TimeoutError):
                listener.accept()[0].close()

    with socket.create_server((network.APPLICATIONS, 0), backlog=4096) as listener:
        listener.settimeout(0.2)
        with in_background(accept_all):
            yield f"{network.APPLICATIONS}:{listener.getsockname()[1]}"


@pytest.mark.long
@pytest.mark.parametrize("scene", [5], indirect=True)
def test_two_blind_members_of_five_and_many_services(scene: Scene, tcp_target: str) -> None:
    def count(status: str) -> int:
        return len(scene.consul.get(f"/v1/health/state/{status}?filter=ServiceName==shop"))

    def register(number: int) -> None:
        scene.consul.put("/v1/agent/service/register", {
            "Name": "shop", "ID": f"shop{number}",
            "Check": {"TCP": tcp_target, "Interval": "10s", "Timeout": "5s",
                      "Status": "passing"}})

    for number in (3, 4):
        scene.places.cut_from_applications(number)
    in_parallel(register, range(2000), 8)
    becomes(lambda: all(check["Output"] for check in scene.checks()), True, pause_s=1)
    failures = Counter(check["Output"] for check in scene.checks() if check["Status"] != "passing")
    assert not failures, failures.most_common(20)
    becomes(lambda: len(warnings(scene.nodes[0])), 2)
    for number in (0, 1, 2):
        scene.places.cut_from_applications(number)
    becomes(lambda: count("critical"), 2000, pause_s=1)


@pytest.mark.long
def test_only_services_that_fail_for_all_are_deregistered(scene: Scene) -> None:
    scene.target.status = 500
    # Only the last probe before the removal can notice the recovery.
    scene.register(Interval="8s", DeregisterCriticalServiceAfter="20s")
    scene.register_instances()
    scene.become("critical")
    becomes(lambda: all("confirmed" in check["Output"] for check in scene.checks()), True)
    scene.places.cut_from_applications(2)
    scene.target.status = 200
    scene.become("passing")
    scene.target.status = 500
    becomes(scene.checks, [])


@pytest.mark.long
def test_members_on_other_hosts_do_not_probe_their_own_loopback(scene: Scene) -> None:
    scene.nacos.hurry()
    scene.nacos.register("local", 1, "127.0.0.1")
    scene.nacos.sees("local", False)
    last = scene.nacos.does("GET", "instance/probe", serviceName="local", port=1, ip="127.0.0.1",
                            clusterName="DEFAULT")["last"]
    same(last["confirmedBy"], [])
