"""Services in both directions, against the real API server and EndpointSlice controller."""

import subprocess

from apis.k8s.objects import (
    addresses,
    attempt,
    becomes,
    endpoint_slice,
    hosts,
    service,
    tasks,
    wait_for_problem,
)
from apis.k8s.world import World
from apis.xds.registration import NacosSdk
from apis.xds.streams import EDS, Stream, unpack
from harness.kubernetes.api import Object
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.server import SDK_OFFSET


def set_ready(world: World, pod: str, address: str, is_ready: bool) -> None:
    world.patch("pods", f"{pod}/status", {"status": {
        "phase": "Running", "podIP": address, "podIPs": [{"ip": address}],
        "conditions": [{"type": "Ready", "status": str(is_ready)}]}})


def run_pod(world: World, name: str, address: str, version: str) -> None:
    world.create("pods", {
        "metadata": {"name": name, "labels": {"app": "web", "version": version}},
        "spec": {"nodeName": "n1", "containers": [{"name": "a", "image": "none", "ports": [
            {"name": "main", "containerPort": 8080}]}]}})
    set_ready(world, name, address, True)


def healthy_by_xds(port: int) -> list[tuple[str, str]]:
    with Stream(port) as stream:
        return [(group.locality.zone, one.endpoint.address.socket_address.address)
                for group in unpack(stream.ask(EDS, ["web"]).resources[0]).endpoints
                for one in group.lb_endpoints if one.health_status == 1]


def test_pods_become_instances_for_every_api(world: World) -> None:
    first, second, third = world.nodes
    world.control.api.call("POST", "/api/v1/nodes", {"metadata": {
        "name": "n1", "labels": {"topology.kubernetes.io/zone": "z1"}}})
    becomes(lambda: bool(world.find("serviceaccounts", "default")), True)
    world.create("services", service(
        "web", {"consul.hashicorp.com/service-tags": "a, b"}, selector={"app": "web"},
        ports=[{"name": "http", "port": 80, "targetPort": "main"}, {"name": "stats", "port": 9}]))
    # A leader that is elected while the only Service is deleted would wait for an operator.
    world.create("services", service("other"))
    world.create("endpointslices", endpoint_slice("other", "10.7.0.9"))
    becomes(lambda: addresses(first, "other"), ["10.7.0.9:8080"])
    with NacosSdk(first) as sdk:
        def told(*wanted: tuple[str, bool]) -> None:
            sdk.adapter.await_event("web", lambda event: sorted(
                (one["ip"], one["healthy"]) for one in event) == list(wanted),
                MAX_WAIT_S, str(wanted))

        sdk.adapter.call("subscribe", service="web", group="DEFAULT_GROUP", tag="web")
        run_pod(world, "web-1", "10.7.0.1", "v1")
        run_pod(world, "web-2", "10.7.0.2", "v2")
        told(("10.7.0.1", True), ("10.7.0.2", True))
        becomes(lambda: hosts(second, "web")[0]["metadata"], {
            "app": "web", "version": "v1", "zone": "z1", "consul.tags": "a,b", "port-http": "8080",
            "port-stats": "9", "servicePort": "80", "muster.source": "k8s",
            "external-source": "kubernetes", "k8s.cluster": "default", "k8s.namespace": "default",
            "k8s.service": "web", "k8s.pod": "web-1", "k8s.node": "n1", "k8s.zone": "z1"})
        world.patch("pods", "web-1", {"metadata": {"labels": {"version": "v3"}}})
        becomes(lambda: hosts(second, "web")[0]["metadata"]["version"], "v3")

        set_ready(world, "web-2", "10.7.0.2", False)
        told(("10.7.0.1", True), ("10.7.0.2", False))
        becomes(lambda: [(one["Service"]["Address"], one["Service"]["Meta"]["external-source"])
                         for one in third.consul.get("/v1/health/service/web?passing&tag=b")],
                [("10.7.0.1", "kubernetes")])
        becomes(lambda: subprocess.run(
            ["dig", "@127.0.0.1", "-p", str(third.consul.port + SDK_OFFSET), "+short",
             "web.service.consul"], capture_output=True, text=True, check=False).stdout,
            "10.7.0.1\n")
        becomes(lambda: healthy_by_xds(first.xds_port), [("z1", "10.7.0.1")])

        # A VM joins the same service, and no Nacos caller can remove a pod.
        sdk.register("web", 7000)
        world.delete("pods", "web-2")
        told(("10.7.0.1", True), ("127.0.0.1", True))
        status, text = attempt(first, "DELETE", "/nacos/v3/admin/ns/instance", serviceName="web",
                               ip="10.7.0.1", port=8080)
        assert status == 400 and "synced from k8s/default/default/web-" in text, text
        world.delete("services", "web")
        told(("127.0.0.1", True))


def test_annotations_select_and_rename(world: World) -> None:
    node = world.nodes[1]
    for space in ("kube-system", "team", "other"):
        world.create("services", service("pay"), space)
        world.create("endpointslices", endpoint_slice("pay", "10.7.1.1"), space)
    becomes(lambda: addresses(node, "pay", namespaceId="other"), ["10.7.1.1:8080"])
    assert not hosts(node, "pay", namespaceId="kube-system")
    assert "other" in str(node.call("GET", "/nacos/v1/console/namespaces"))

    # The same address, registered by hand, outlasts the synced one.
    node.register("pay", 8080, {"by": "hand"}, ip="10.7.1.1", namespaceId="other")
    assert [one["metadata"] for one in hosts(node, "pay", namespaceId="other")] == [{"by": "hand"}]
    world.annotate("services", "pay", "other", sync="false")
    becomes(lambda: [one["from"] for one in tasks(node)["import-services"]["items"]
                     if one["from"].endswith("/pay")], ["team/pay"])
    assert addresses(node, "pay", namespaceId="other") == ["10.7.1.1:8080"]

    world.annotate("services", "pay", "team", group="SHOP", service_name="till", weight="2.5",
                   cluster="east", metadata='{"tier": 1}')
    world.patch("services", "pay", {"metadata": {"annotations": {"muster.io/namespace": "shared"}}},
                "team")
    moved = {"namespaceId": "shared", "groupName": "SHOP"}
    becomes(lambda: [(one["weight"], one["clusterName"], one["metadata"]["tier"])
                     for one in hosts(node, "till", **moved)], [(2.5, "east", "1")])
    assert not hosts(node, "pay", namespaceId="team")
    world.patch("services", "pay", {"metadata": {"annotations": {"muster.io/namespace": "public"}}},
                "team")
    wait_for_problem(node, "team/pay", "does not let the namespace team use public/SHOP")
    becomes(lambda: "does not let the namespace team" in world.control.kubectl(
        "describe", "service", "pay", "-n", "team"), True)
    assert hosts(node, "till", **moved) and not hosts(node, "till", groupName="SHOP")

    world.create("services", service("db", type="ExternalName", clusterIP="",
                                     externalName="db.example.test"))
    becomes(lambda: addresses(node, "db"), ["db.example.test:80"])
    shown = node.musterctl("k8s", "--node", node.server.address, "status", "--filter", "pay")
    assert "shared/SHOP@@till" in shown and "does not let" in shown, shown


def test_external_services_have_reachable_addresses(world: World) -> None:
    def health() -> list[tuple[str, int, bool]]:
        return [(one["ip"], one["port"], one["healthy"]) for one in hosts(node, "edge")]

    def set_node_addresses(**by_type: str) -> None:
        addresses = [("InternalIP", "fd00::2"), *by_type.items()]
        world.control.api.call("PATCH", "/api/v1/nodes/n2/status", {"status": {"addresses": [
            {"type": kind, "address": address} for kind, address in addresses]}})

    node = world.nodes[0]
    world.control.api.call("POST", "/api/v1/nodes", {"metadata": {"name": "n2"}})
    set_node_addresses(InternalIP="10.9.0.2")
    world.create("services", service("edge", type="NodePort", clusterIP="", ports=[
        {"name": "http", "port": 80, "nodePort": 30080}]))
    # Two slices have pods on the same Node, and only the second has a ready one.
    for name, address in (("edge-a", "10.7.3.1"), ("edge-b", "10.7.3.2")):
        made = endpoint_slice("edge", address, is_ready=name == "edge-b")
        made["metadata"]["name"], made["endpoints"][0]["nodeName"] = name, "n2"
        world.create("endpointslices", made)
    becomes(health, [("10.9.0.2", 30080, True)])
    set_node_addresses(InternalIP="10.9.0.2", ExternalIP="192.0.2.2")
    becomes(health, [("192.0.2.2", 30080, True)])
    world.create("endpointslices", {
        **made, "metadata": {**made["metadata"], "name": "edge-6"}, "addressType": "IPv6",
        "endpoints": [{"addresses": ["fd00:7::1"], "nodeName": "n2"}]})
    becomes(lambda: sorted(health()), [("192.0.2.2", 30080, True), ("fd00::2", 30080, True)])
    world.delete("endpointslices", "edge-6")
    world.annotate("services", "edge", wieght="2")
    wait_for_problem(node, "default/edge", "did you mean muster.io/weight?")
    world.patch("services", "edge", {"spec": {"type": "LoadBalancer"}})
    world.patch("services", "edge/status",
                {"status": {"loadBalancer": {"ingress": [{"ip": "192.0.2.80"}]}}})
    becomes(health, [("192.0.2.80", 80, True)])
    world.delete("endpointslices", "edge-b")
    becomes(health, [("192.0.2.80", 80, False)])
    world.annotate("services", "edge", addresses="pod")
    becomes(health, [("10.7.3.1", 8080, False)])
    world.annotate("services", "edge", addresses=None)
    becomes(health, [("192.0.2.80", 80, False)])
    world.delete("services", "edge")
    becomes(health, [])


def exported(world: World, name: str) -> list[tuple[str, int, bool]]:
    slices: list[Object] = world.find(
        "endpointslices", f"?labelSelector=kubernetes.io/service-name%3D{name}")["items"]
    return sorted((one["addresses"][0], each["ports"][0]["port"], one["conditions"]["ready"])
                  for each in slices for one in each["endpoints"] or [])


def test_services_are_exported_without_an_echo(world: World) -> None:
    node = world.nodes[2]
    node.define("vm_Orders")
    for address, port in (("10.8.0.1", 8080), ("10.8.0.2", 9090), ("fd00::1", 8080),
                          ("127.0.0.1", 8080)):
        node.register("vm_Orders", port, ip=address)
    all_three = [("10.8.0.1", 8080, True), ("10.8.0.2", 9090, True), ("fd00::1", 8080, True)]
    becomes(lambda: exported(world, "vm-orders"), all_three)
    spec = world.find("services", "vm-orders")["spec"]
    assert "selector" not in spec and spec["ports"][0]["port"] == 8080, spec
    wait_for_problem(node, "default/vm-orders", "127.0.0.1 is a loopback address")

    node.define("vm.orders")
    node.register("vm.orders", 1, ip="10.8.0.9")
    wait_for_problem(node, "vm.orders is not exported, because public/DEFAULT_GROUP@@vm_Orders")
    world.patch("services", "vm-orders", {"spec": {"selector": {"a": "b"}}})
    world.delete("endpointslices", "vm-orders.muster-9090-0")
    becomes(lambda: world.find("services", "vm-orders")["spec"].get("selector"), None)
    becomes(lambda: exported(world, "vm-orders"), all_three)
    node.register("vm_Orders", 9090, ip="10.8.0.2", enabled=False)
    becomes(lambda: exported(world, "vm-orders")[1], ("10.8.0.2", 9090, False))
    assert world.find("services", "vm-orders")["spec"]["clusterIP"] == spec["clusterIP"]

    # The pods of a Service are not exported, and a Service of the same name is not changed.
    theirs = world.create("services", service("vm-mixed"))
    world.create("endpointslices", endpoint_slice("vm-mixed", "10.7.2.1"))
    becomes(lambda: addresses(node, "vm-mixed"), ["10.7.2.1:8080"])
    node.define("vm-mixed", groupName="A")
    node.register("vm-mixed", 80, ip="10.8.0.3", groupName="A")
    becomes(lambda: exported(world, "a-vm-mixed"), [("10.8.0.3", 80, True)])
    node.register("vm-mixed", 80, ip="10.8.0.4", ephemeral=True,
                  metadata={"preserved.ip.delete.timeout": "600000"})
    wait_for_problem(node, "default/vm-mixed", "which this Muster cluster did not create")
    assert world.find("services", "vm-mixed") == theirs
    assert exported(world, "vm-mixed") == [("10.7.2.1", 8080, True)]
    assert not hosts(node, "vm-orders") and not hosts(node, "a-vm-mixed")

    where = {"serviceName": "vm-mixed", "groupName": "A"}
    node.call("DELETE", "/nacos/v3/admin/ns/instance", ip="10.8.0.3", port=80, ephemeral=False,
              **where)
    becomes(lambda: exported(world, "a-vm-mixed"), [])
    assert world.find("services", "a-vm-mixed")
    node.call("DELETE", "/nacos/v3/admin/ns/service", **where)
    becomes(lambda: world.find("services", "a-vm-mixed"), {})
