"""Members as catalog nodes, and the Unix socket."""

import contextlib
import http.client
import json
import socket
import stat
import tempfile
from collections.abc import Iterator
from functools import partial
from pathlib import Path

import pytest

from apis.consul.consul_cluster import ConsulCluster, three_nodes
from clients.support.accounts import ask
from harness.support.assertions import becomes, same
from harness.support.consul_api import MAX_WAIT_S, Api, consul_node
from harness.support.http_client import Response, receive
from harness.support.server import Server, wait_until

pytestmark = pytest.mark.process("own nodes")

NODE_ID = "adf4238a-882b-9ddc-4a9d-5b6758e4159e"
TOKEN = "5b0c1a52-7e0f-4f43-9d0b-3c6f1e2a9d17"


@pytest.fixture
def path() -> Iterator[Path]:
    """Under /tmp, because the path of a socket must be short."""
    with tempfile.TemporaryDirectory(dir="/tmp") as folder:
        yield Path(folder) / "consul.sock"


def call(path: Path, method: str, target: str, body: str = "", **headers: str) -> Response:
    connection = http.client.HTTPConnection("localhost")
    with socket.socket(socket.AF_UNIX) as link:
        link.settimeout(MAX_WAIT_S)
        link.connect(str(path))
        connection.sock = link
        connection.request(method, target, body,
                           {name.replace("_", "-"): value for name, value in headers.items()})
        return receive(connection)


def refusal(settings: dict[str, object]) -> str:
    """The log of a node that must not start."""
    with contextlib.closing(Server(name="consul-refused", settings=settings)) as server:
        earlier = len(server.log_text())
        server.start(wait=False)
        wait_until(lambda: not server.running(), MAX_WAIT_S, "the node has exited")
        assert server.process.returncode != 0, server.log_tail()
        return str(server.log_text()[earlier:])


def test_dead_member_leaves_the_consul_service() -> None:
    def passing(api: Api) -> list[str]:
        return [each["Node"]["Node"] for each in api.get("/v1/health/service/consul?passing")]

    def shows(cluster: ConsulCluster, *names: str) -> None:
        cluster.everywhere(passing, list(names))
        targets = [f"{name}.node.dc1.consul." for name in names]
        becomes(partial(cluster.dig, 0, "consul", "NS"), targets)
        becomes(lambda: sorted(line.split()[-1] for line in
                               cluster.dig(0, "consul.service.consul", "SRV")), targets)

    with three_nodes("members", {}, names=("a", "b", "c")) as cluster:
        shows(cluster, "a", "b", "c")
        with cluster.without(2):
            shows(cluster, "a", "b")
        shows(cluster, "a", "b", "c")


def test_node_has_its_settings_and_its_nacos_instances() -> None:
    settings = {"consul.node-id": NODE_ID.upper(), "consul.node-meta": "rack=r1, url:http://a/?b=c",
                "naming.healthcheck.enabled": "false"}
    with consul_node("consul-own-node", settings) as (server, ports):
        ask(server, "POST", "/v1/ns/instance", serviceName="web", ip="127.0.0.1", port="80",
            ephemeral="false")
        becomes(lambda: [each["ID"] for each in ports.api.get("/v1/catalog/service/web")],
                [NODE_ID])
        [node] = ports.api.get("/v1/catalog/nodes")
        agent = ports.api.get("/v1/agent/self")
        same((agent["Config"]["NodeID"], agent["Meta"]), (NODE_ID, node["Meta"]))
        same((node["Meta"]["rack"], node["Meta"]["url"]), ("r1", "http://a/?b=c"))


def test_wrong_settings_stop_the_start() -> None:
    for name, value in (
            ("node-id", NODE_ID[:-1]), ("node-meta", "rack"), ("node-meta", "consul-a=b"),
            ("node-meta", "a.b=c"), ("node-meta", "a=1,a=2"), ("node-meta", "a=" + "b" * 513),
            ("node-meta", ",".join(f"k{number}=v" for number in range(65))), ("port", "0"),
            ("unix-socket.mode", "0668"), ("unix-socket.path", "/" + "a" * 107)):
        assert f"consul.{name}: " in refusal({f"consul.{name}": value}), (name, value)


def test_socket_acts_for_this_machine(path: Path) -> None:
    with consul_node("consul-socket", {
            "consul.unix-socket.path": f"unix://{path}", "consul.unix-socket.mode": "640",
            "consul.trusted-proxies": "127.0.0.1/32", "audit.enabled": "true"}) as (server, ports):
        same(stat.S_IMODE(path.stat().st_mode), 0o640)
        same(call(path, "PUT", "/v1/agent/service/register", '{"Name": "web"}',
                  X_Forwarded_For="127.0.7.7").status, 200)
        same(list(ports.api.get("/v1/agent/services")), ["web"])
        audit = server.data / "audit/audit.log"
        becomes(lambda: [json.loads(line)["address"] for line in audit.read_text().split("\n")[:-1]
                         if "service/register" in line], ["unix"])
        assert (f"Consul on unix://{path}; TLS: off; authentication: none, file mode 640; "
                "anonymous read: keys") in server.log_text(), server.log_tail()


def test_socket_file_is_replaced_only_if_stale(path: Path) -> None:
    settings: dict[str, object] = {"consul.enabled": "true", "consul.port": 0,
                                   "consul.unix-socket.path": path}
    path.write_text("data")
    assert "is not a socket" in refusal(settings)
    same(path.read_text(), "data")
    path.unlink()
    with Server(name="consul-stale", settings=settings, ready_s=MAX_WAIT_S) as server:
        becomes(lambda: call(path, "PUT", "/v1/kv/a", "kept").status, 200)
        same(stat.S_IMODE(path.stat().st_mode), 0o600)
        assert "another process is listening" in refusal(settings)
        server.kill9()
        assert path.is_socket()
        server.start()
        becomes(lambda: call(path, "GET", "/v1/kv/a?raw").text, "kept")
        same(server.stop(MAX_WAIT_S), 0)
        assert not path.exists()


def test_socket_obeys_strict_mode(path: Path) -> None:
    with consul_node("consul-strict-socket", {
            "security.mode": "strict", "consul.unix-socket.path": path,
            "consul.acl.tokens.initial-management": TOKEN}):
        becomes(lambda: call(path, "PUT", "/v1/kv/a", X_Consul_Token=TOKEN).status, 200)
        for method, target in (("GET", "kv/a"), ("PUT", "kv/a"), ("GET", "agent/self")):
            same(call(path, method, f"/v1/{target}").status, 403)
