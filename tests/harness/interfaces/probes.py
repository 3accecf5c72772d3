"""What only a running node can show: its metrics, and whether it serves a route."""

import contextlib
import dataclasses
import json
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

from harness.support.api_nodes import MAX_WAIT_S, nodes
from harness.support.consul_api import Api, ConsulPorts
from harness.support.grpc_connection import GrpcConnection
from harness.support.grpc_curl import framed
from harness.support.server import (
    CLUSTER_OFFSET,
    SDK_OFFSET,
    PortFamily,
    Server,
    free_port,
    wait_until,
)
from system.upgrade.fixtures import key_file, scratch

# Nothing listens there. A feature that is switched on has its metrics even without its peer.
CLOSED = "127.0.0.1:9"
FEATURES = {
    "storage.partitions": 2, "apollo.enabled": "true", "conflux.enabled": "true",
    "memquorum.enabled": "true", "memquorum.kafka.enabled": "true",
    "memquorum.kafka.bootstrap-servers": CLOSED, "otel.exporter.otlp.endpoint": f"http://{CLOSED}",
    "audit.enabled": "true", "server.http.access-log.enabled": "true",
    "prometheus.metrics.enabled": "true"}
# The body of the response to a path or method that is not served.
UNKNOWN = re.compile(r"No endpoint|no such (api|path|file)|is not supported|Invalid URL path"
                     r"|method \w+ not allowed", re.IGNORECASE)
GRPC_UNIMPLEMENTED = "12"


@dataclasses.dataclass(frozen=True)
class Node:
    server: Server
    # By the first word of a line in a list of interfaces.
    ports: dict[str, int]
    dns_port: int

    def get(self, api: str, path: str) -> str:
        return Api(self.ports[api]).ok("GET", path).text

    def serves_http(self, api: str, method: str, pattern: str) -> bool:
        """Sends the request without parameters. MemQuorum refuses to shut down for a request
        that came through a proxy."""
        path = re.sub(r"\{[^}]*\}", "127.0.0.1", pattern)
        with contextlib.closing(Api(self.ports[api]).send(
                method.replace("*", "GET"), path, b"", {"X-Forwarded-For": "127.0.0.2"})) as line:
            response = line.getresponse()
            return not (response.status in (400, 404, 405, 410, 501)
                        and UNKNOWN.search(response.read().decode()))

    def serves_grpc(self, method: str) -> bool:
        """An unknown method is refused before its request has arrived. curl then sometimes
        reports a stream error instead of the status, so this uses nghttp."""
        frames = subprocess.run(
            ["nghttp", "--null-out", "--verbose", "--timeout=60", "--data=-",
             "--header=content-type: application/grpc", "--header=te: trailers",
             "--header=grpc-timeout: 1S", f"http://127.0.0.1:{self.ports['rpc']}/{method}"],
            input=framed(b""), capture_output=True, check=False).stdout.decode()
        status = re.search(r"\) grpc-status: (\d+)", frames)
        assert status, f"{method}: no gRPC status in:\n{frames}"
        return status[1] != GRPC_UNIMPLEMENTED

    def metrics(self) -> list[str]:
        """Names with their types and labels, of all paths that have metrics."""
        out = set()
        for api, path in (("http", "/nacos/actuator/prometheus"), ("conflux", "/metrics"),
                          ("memquorum", "/actuator/prometheus")):
            text = self.get(api, path)
            of = "" if api == "http" else f"{api}-"
            out |= {f"{of}metric {name} {kind}"
                    for name, kind in re.findall(r"^# TYPE (\S+) (\S+)$", text, re.MULTILINE)}
            out |= {f"{of}label {name} {label}"
                    for name, labels in set(re.findall(r"^(\w+)\{(.*)\}", text, re.MULTILINE))
                    for label in re.findall(r'(\w+)="(?:[^"\\]|\\.)*"', labels)}
        return sorted(out)

    def use(self) -> None:
        """Some metrics exist only after the first request or record of their kind."""
        main, shared = Api(self.ports["http"]), Api(self.ports["conflux"])
        main.ok("POST", "/nacos/v1/cs/configs?dataId=d&group=g&content=c")
        main.ok("POST", "/nacos/v1/ns/instance?serviceName=s&ip=127.0.0.1&port=9&ephemeral=false")
        shared.call("POST", "/api/v1/mgt/configs", {
            "namespace": {"tenant": "t", "app": "a", "env": "e"}, "name": "n", "content": "c"})
        shared.ok("GET", "/api/v1/memory/users/u/keys")
        for method in ("GET", "DELETE"):
            main.call(method, "/nacos/v1/cs/configs?dataId=other&group=g")
        main.ok("POST", "/muster/v1/webhooks", {
            "name": "ops", "url": f"http://{CLOSED}/", "events": ["change.emergency"]})
        wait_until(lambda: "muster_webhook_pending_notices" in main.ok(
            "GET", "/nacos/actuator/prometheus").text, MAX_WAIT_S, "the webhook's metrics", 0.2)
        with Server(ready_s=MAX_WAIT_S) as nacos:
            main.ok("POST", "/muster/v1/bridges?name=old", {
                "system": "NACOS", "connection": {"urls": [nacos.address]}, "skipsConfigs": True})
            wait_until(lambda: "muster_bridge_remote_providers" in main.ok(
                "GET", "/nacos/actuator/prometheus").text, MAX_WAIT_S, "the bridge's metrics", 0.2)
        GrpcConnection(self.server.host, self.server.sdk_port, MAX_WAIT_S).close()
        subprocess.run(["dig", "@127.0.0.1", "-p", str(self.dns_port), "+tcp",
                        f"+timeout={MAX_WAIT_S}", "s.service.consul"],
                       capture_output=True, check=True)


def add_limits_and_mirror(server: Server) -> None:
    """Limits are files in the data directory, and only a first start waits for the database."""
    (server.data / "tps").mkdir(exist_ok=True)
    for point, kind in (("ConfigQuery", "monitor"), ("ConfigRemove", "intercept")):
        (server.data / "tps" / point).write_text(
            json.dumps({"pointRule": {"maxCount": 0, "monitorType": kind}}))
    Api(server.port).ok("POST", "/nacos/v1/cs/configs?dataId=first&group=g&content=c")
    server.args.append(f"--db.url=jdbc:postgresql://{CLOSED}/muster")
    server.stop(MAX_WAIT_S)
    server.start()


def optional_tls(folder: Path) -> dict[str, object]:
    certificate, key = folder / "tls.crt", folder / "tls.key"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-days", "90",
                    "-subj", "/CN=localhost", "-out", certificate, "-keyout", key],
                   capture_output=True, check=True)
    return {"tls.cert": certificate, "tls.key": key, "tls.compatibility": "true"}


@contextlib.contextmanager
def node_with_everything() -> Iterator[Node]:
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(scratch())
        consul, console = stack.enter_context(contextlib.closing(ConsulPorts())), PortFamily()
        stack.callback(console.release)
        (node,) = stack.enter_context(nodes(1, {
            **FEATURES, **consul.settings, **optional_tls(folder), "console.port": console.port,
            "xds.enabled": "true", "xds.port": console.port + SDK_OFFSET,
            "federation.enabled": "true", "federation.port": console.port + CLUSTER_OFFSET,
            "agents.enabled": "true", "agents.port": free_port(), "backup.max-age": 3600,
            "muster.datacenter": "dc1", "bridge.enabled": "true", "data.orphan-retention": 3600,
            "k8s.sync.enabled": "true", "k8s.sync.service-account-dir": folder,
            "config.encryption.key-file": key_file(folder, "interfaces")}, name="interfaces"))
        add_limits_and_mirror(node.server)
        yield Node(node.server, {
            "http": node.server.port, "consul": consul.api.port, "console": console.port,
            "apollo": node.http_port, "conflux": node.http_port, "memquorum": node.http_port,
            "rpc": node.grpc_port}, consul.dns_port)
