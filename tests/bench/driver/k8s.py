"""The Kubernetes sync against a real API server: the first sync, a change, and a resync."""

import contextlib
import json
import queue
import statistics
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from pathlib import Path

from harness.kubernetes.api import Api, Object, path_of
from harness.kubernetes.control_plane import ControlPlane
from harness.kubernetes.network import Network
from harness.support.assertions import in_parallel
from harness.support.connection import Connection
from harness.support.grpc_pushes import PushedConnection
from harness.support.server import Server, wait_until

from . import loadgen
from .resources import Row
from .shared_port import Sizes, bench

SERVICES, ENDPOINTS_EACH, CHANGES = 2_000, 10, 200
LAST = f"service-{SERVICES - 1:04}"
WAIT_S = 120


def endpoints(number: int, is_ready: bool = True) -> list[Object]:
    return [{"addresses": [f"10.{1 + n}.{number // 250}.{1 + number % 250}"], "zone": "z1",
             "nodeName": f"node-{n}", "conditions": {"ready": is_ready or n > 0},
             "targetRef": {"kind": "Pod", "name": f"pod-{number}-{n}"}}
            for n in range(ENDPOINTS_EACH)]


def create(api: Api, number: int) -> None:
    name, ports = f"service-{number:04}", [{"name": "http", "port": 8080}]
    api.call("POST", path_of("services", "default"), {
        "metadata": {"name": name, "labels": {"app": name}},
        "spec": {"clusterIP": "None", "ports": ports}})
    api.call("POST", path_of("endpointslices", "default"), {
        "metadata": {"name": name, "labels": {"kubernetes.io/service-name": name}},
        "addressType": "IPv4", "ports": ports, "endpoints": endpoints(number)})


def node_for(control: ControlPlane, **more: object) -> Server:
    return Server(name="bench-k8s", env={"NO_PROXY": "*"}, settings={
        "k8s.sync.enabled": "true", "k8s.sync.outside-cluster": "true",
        "k8s.sync.kube-config": control.folder / "kubeconfig",
        "prometheus.metrics.enabled": "true", **more})


def get(node: Server, path: str, **values: object) -> str:
    with contextlib.closing(Connection(node.address)) as to:
        return to.call("GET", path, **values)[1]


def metric(node: Server, name: str) -> float:
    return next(float(line.split()[-1]) for line in get(node, "/nacos/actuator/prometheus")
                .splitlines() if line.startswith(name + "{"))


def wait_for_sync(node: Server) -> None:
    """Services are imported in the order of their names."""
    wait_until(lambda: len(json.loads(get(node, "/nacos/v1/ns/instance/list", serviceName=LAST))
                           ["hosts"]) == ENDPOINTS_EACH, WAIT_S, "the last service")


def first_sync(control: ControlPlane, rounds: int) -> Iterator[Row]:
    took: dict[str, list[float]] = {"muster": [], "wide": [], "json": []}
    for _ in range(rounds):
        for form in ("wide", "json"):
            start = time.monotonic()
            control.kubectl("get", "services,endpointslices", "-A", "-o", form)
            took[form].append(time.monotonic() - start)
        with contextlib.closing(node_for(control)) as node:
            start = time.monotonic()
            node.start()
            wait_for_sync(node)
            took["muster"].append(time.monotonic() - start)
            wait_until(lambda: metric(node, "muster_k8s_synced") == SERVICES * ENDPOINTS_EACH,
                       WAIT_S, "all instances")
    own, table, whole = (statistics.median(each) for each in took.values())
    yield Row("start of an empty node until it is in sync / kubectl get", own / table, "x", 2,
              note=f"{own:.2f} s and {table:.2f} s; kubectl takes {whole:.2f} s with -o json")


def changes(control: ControlPlane, node: Server) -> Iterator[Row]:
    events = queue.SimpleQueue[float]()

    def watch() -> None:
        with contextlib.suppress(Exception):  # It ends with the API server.
            for kind, _ in control.api.watch(path_of("endpointslices", "default")):
                if kind == "MODIFIED":
                    events.put(time.monotonic())

    threading.Thread(target=watch, daemon=True).start()
    took = []
    client = PushedConnection("127.0.0.1", node.sdk_port, module="naming")
    with contextlib.closing(client):
        for number in range(CHANGES):
            client.call("SubscribeServiceRequest", {
                "namespace": "public", "groupName": "DEFAULT_GROUP", "clusters": "",
                "serviceName": f"service-{number:04}", "subscribe": True})
        loadgen.wait_until_calm(node.pid)
        client.wait(0)
        for number in range(CHANGES):
            control.api.call("PATCH", path_of("endpointslices", "default", f"service-{number:04}"),
                             {"endpoints": endpoints(number, is_ready=False)})
            while not any(not one["healthy"] for kind, push in client.pushes
                          if kind == "NotifySubscriberRequest"
                          for one in push["serviceInfo"]["hosts"]):
                client.pushes.clear()
                client.wait(WAIT_S)
                assert client.pushes, "the subscriber was not told"
            took.append(time.monotonic() - events.get(timeout=WAIT_S))
            client.pushes.clear()
    yield Row("a watch event until a Nacos subscriber has it, p99",
              statistics.quantiles(took, n=100)[98] * 1000, "ms", 100,
              note=f"p50 {statistics.median(took) * 1000:.1f} ms")


def measure(sizes: Sizes) -> Iterator[Row]:
    with tempfile.TemporaryDirectory() as scratch:
        address = Network(Path(scratch, "dns")).gateway
        with ControlPlane(Path(scratch, "control"), address, ("serviceaccount",)) as control:
            in_parallel(lambda number: create(control.api, number), range(SERVICES), threads=8)
            yield from first_sync(control, sizes["rounds"])
            with node_for(control) as node:
                wait_for_sync(node)
                yield from changes(control, node)
                node.args.append("--k8s.sync.resync-seconds=2")
                node.restart()
                wait_until(lambda: metric(node, "muster_k8s_lists_total") >= 6, WAIT_S, "resyncs",
                           0.5)
                yield Row("writes after a restart and two resyncs",
                          metric(node, "muster_k8s_writes_total"), "writes", 0)


if __name__ == "__main__":
    sys.exit(bench("--k8s", __doc__, measure))
