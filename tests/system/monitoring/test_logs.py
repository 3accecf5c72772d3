"""The access log, request ids, and where the node's own log goes."""

import json
import os
import re
import shutil
import socket
import tempfile
import urllib.request
from contextlib import ExitStack, closing
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from harness.support.commands import run
from harness.support.consul_api import Api, ConsulPorts
from harness.support.grpc_connection import GrpcConnection
from harness.support.http_client import fetch
from harness.support.server import SDK_OFFSET, Server, free_port, wait_until
from system.monitoring.asking import CONFIG, DEADLINE_S, PASSWORD, admin_token, ask, post, value_in

ACCESS_LOG = {"server.tomcat.accesslog.enabled": "true"}
TRACE = "0af7651916cd43dd8448eb211c80319c"
TRACED = {"traceparent": f"00-{TRACE}-b7ad6b7169203331-01"}


class Node(Server):
    """Works in `home`, where `logs` then is: a new data directory has to be empty."""

    def __init__(self, name: str, settings: dict[str, str]) -> None:
        self.home = Path(tempfile.mkdtemp(prefix="muster-test-"))
        super().__init__(name=name, settings=settings, wrap=("env", "-C", str(self.home)))

    def close(self) -> None:
        super().close()
        shutil.rmtree(self.home)


def file_of(node: Node, days_ago: int) -> Path:
    (node.home / "logs").mkdir(exist_ok=True)
    return node.home / f"logs/access_log.{datetime.now(UTC) - timedelta(days_ago):%F}.log"


def access_lines(node: Node) -> str:
    """All of them: the node is stopped for that."""
    assert node.stop(DEADLINE_S) == 0
    return "".join(each.read_text() for each in sorted(node.home.glob("logs/access_log.*")))


def by_http2(node: Node, target: str, header: str) -> str:
    return run("curl", "-si", "--noproxy", "*", "--http2-prior-knowledge", "-H", header,
               node.url(target, ""), timeout_s=DEADLINE_S)


def test_access_log_is_like_tomcats() -> None:
    with closing(Node(name="access", settings=ACCESS_LOG)) as node:
        files = [file_of(node, 32), file_of(node, 28), node.home / "logs/access_log.1.log"]
        for each in files:
            each.touch()
        node.start()
        post(node, CONFIG, content="12345")
        ask(node.port, CONFIG, {"User-Agent": 'a"b\\\tc'})
        by_http2(node, CONFIG, "Request-Source: two")
        with socket.create_connection((node.host, node.port), DEADLINE_S) as broken:
            broken.sendall(b"no request\r\n\r\n")
            assert broken.recv(1024)
        lines = access_lines(node)
        get = re.escape(f"GET {CONFIG}")
        for rest in (rf'"{get} HTTP/1.1" 200 5 \d+ a\\"b\\\\\\x09c -',
                     rf'"{get} HTTP/2.0" 200 5 \d+ curl\S+ two', r'"-" 400 \d+ 0 - -'):
            assert re.search(rf"^127.0.0.1 - - \[\d\d/\w+/\d+(:\d\d){{3}} \+0000\] {rest}$", lines,
                             re.MULTILINE), f"{rest} is not in {lines}"
        assert [each.exists() for each in files] == [False, True, True]


def test_logs_share_ids_and_hold_no_secrets() -> None:
    consul = free_port()
    pattern = ("%L %x %u %p %m %U%q %{Content-Type}o %Z %{Authorization}i %{accessToken}i "
               "%{X-Consul-Token}i %{Ours}i %{Referer}i %T 100%")
    with Node(name="secrets", settings=ACCESS_LOG | {
            "server.tomcat.accesslog.pattern": pattern, "core.auth.enabled": "true",
            "core.auth.server.identity.key": "ours", "core.auth.server.identity.value": PASSWORD,
            "consul.enabled": "true", "consul.port": str(consul)}) as node:
        token = admin_token(node)
        generated = ask(node.port, f"{CONFIG}&content=Hidden&Hidden&access%54oken={token}", TRACED,
                        {"type": "text"}).headers["X-Request-Id"]
        ask(node.port, CONFIG, {"Authorization": f"Bearer {token}", "accessToken": token,
                                "Referer": "/?password=Hidden", "X-Request-Id": "mine"})
        ask(node.port, "/x;token=Hidden?group=g?password=Hidden", {"Ours": PASSWORD})
        ask(consul, "/v1/acl/info/Hidden?token=Hidden&stale", {"X-Consul-Token": "Hidden"})
        wait_until(lambda: f'"requestId":"{generated}","traceId":"{TRACE}"' in ask(
            node.port, f"/v3/console/audit/logs?accessToken={token}").text,
            DEADLINE_S, "the audit log shows both ids")
        lines = access_lines(node)
        assert "Hidden" not in lines and token not in lines, lines
        for part in (f"{generated} {TRACE} nacos {node.port} POST {CONFIG}&***&***&*** ",
                     f"mine - nacos {node.port} GET {CONFIG} text/plain;charset=UTF-8 - *** ",
                     f" {consul} GET /v1/acl/info/***?***&stale "):
            assert part in lines, f"{part} is not in {lines}"
        assert all(re.search(r" \d+\.\d{3} 100%$", each) for each in lines.splitlines())
        assert f'"{generated}","traceId":"{TRACE}"' in (node.data / "audit/audit.log").read_text()
        assert "written as '-': %Z" in node.log_text()


def send_invalid_contents(node: Node, shared: Api) -> None:
    """Each error response quotes the word Hidden."""
    content = '{"password": Hidden}'
    nacos = ask(node.port, f"{CONFIG}&validate=true&type=json", form={"content": content})
    conflux = shared.call("POST", "/api/v1/mgt/configs", {
        "namespace": {"tenant": "t", "app": "a", "env": "e"}, "name": "a.json",
        "content": content}, {"Content-Type": "application/json"})
    with closing(GrpcConnection(node.host, node.sdk_port, DEADLINE_S)) as sdk:
        _, by_sdk = sdk.call("ConfigPublishRequest", {
            "dataId": "a.json", "group": "g", "content": content,
            "additionMap": {"type": "json", "validate": "true"}})
    for text in (nacos.text, conflux.text, by_sdk["message"]):
        assert "Hidden" in text, text


def test_no_log_has_contents_or_credentials_from_paths() -> None:
    secret = "7d1c2f0e-5b7a-4c1d-9e3f-2a6b8c0d4e51"
    port = free_port()
    with closing(ConsulPorts()) as consul, Node(name="debug", settings=ACCESS_LOG | {
            "log.level": "debug", "audit.enabled": "true",
            "consul.enabled": "true", "consul.port": str(consul.api.port),
            "consul.acl.enabled": "true", "consul.acl.default-policy": "deny",
            "conflux.enabled": "true", "apollo.enabled": "true",
            "shared.http-port": str(port),
            "shared.grpc-port": str(port + SDK_OFFSET)}) as node:
        shared = Api(port)
        wait_until(consul.api.has_leader, DEADLINE_S, "Consul's port is open")
        send_invalid_contents(node, shared)
        targets = (f"/v1/acl/token/{secret}", "/v1/acl/token/Hidden/clone", "/v1/acl/info/Hidden",
                   "/v1/query/Hidden/execute", "/proxy/v1/acl/token/Hidden",
                   "/v1/acl/%74oken/Hidden", "/openapi/v1/consumers/Hidden/assign-role",
                   "/v1/agent/self&token=Hidden")
        for api in (consul.api, shared, Api(node.port)):
            for target in targets:
                for method in ("GET", "PUT", "POST", "DELETE"):
                    api.call(method, target)
        logs = {"access": access_lines(node), "debug": node.log_text(),
                "audit": (node.data / "audit/audit.log").read_text()}
        for name, text in logs.items():
            leaks = [line for line in text.splitlines() if "Hidden" in line or secret[9:] in line]
            assert not leaks, f"the {name} log has {leaks[:3]}"
        assert "POST /openapi/v1/consumers/*** " in logs["access"]
        assert "HTTP GET /v1/acl/token/*** " in logs["debug"]
        assert "ConfigPublishRequest is refused" in logs["debug"]
        assert "/v1/acl/token/7d1c2f0e***" in logs["audit"]


def test_ids_are_generated_only_for_logs() -> None:
    consul = free_port()
    with Node(name="ids", settings={"audit.enabled": "true", "consul.enabled": "true",
                                    "consul.port": str(consul)}) as node:
        generated = {post(node, CONFIG, content="x").headers["X-Request-Id"] for _ in range(2)}
        assert len(generated) == 2 and all(re.fullmatch("[0-9a-f]{32}", each) for each in generated)
        # A config's answer is rendered once for all clients.
        for given, echoed in (("a", "a"), ("b", "b"), ("", None), ("a b", None), ("a" * 129, None)):
            answer = ask(node.port, CONFIG, TRACED | {"X-Request-Id": given})
            assert (answer.text, answer.headers["X-Request-Id"]) == ("x", echoed), given
            assert "traceparent" not in answer.headers
        assert "x-request-id: c\n" in by_http2(node, CONFIG, "X-Request-Id: c")
        endless = urllib.request.Request(f"http://127.0.0.1:{consul}/v1/agent/monitor",
                                         headers={"X-Request-Id": "d"})
        with urllib.request.urlopen(endless, timeout=DEADLINE_S) as stream:
            assert stream.headers.get_all("X-Request-Id") == ["d"]


def lost_lines(node: Node, where: str) -> float | None:
    return value_in(ask(node.port, "/metrics").text, f"muster_access_log_lost_total {where}")


def test_serves_without_log_directory() -> None:
    with closing(Node(name="unwritable", settings=ACCESS_LOG | {
            "logs.file.enabled": "true", "logs.console.enabled": "false",
            "server.tomcat.accesslog.max-days": "many"})) as node:
        (node.home / "logs").touch()
        node.start()
        wait_until(lambda: lost_lines(node, "file"), DEADLINE_S, "lost lines are counted")
        for said in ("cannot open logs/muster.log", "cannot open logs/access_log", "'many'"):
            assert said in node.log_text(), said
        (node.home / "logs").unlink()
        ask(node.port, "/again")
        assert "GET /again" in access_lines(node)


def test_no_request_waits_for_the_disk() -> None:
    long_lines = ACCESS_LOG | {"server.tomcat.accesslog.pattern": "%{Long}i" * 100}
    with closing(Node(name="stuck", settings=long_lines)) as node, ExitStack() as stack:
        for days_ago in (0, -1):
            os.mkfifo(pipe := file_of(node, days_ago))
            stack.callback(os.close, os.open(pipe, os.O_RDONLY | os.O_NONBLOCK))
        node.start()
        # 20 MB: more than the write that hangs and the queue hold together.
        for _ in range(100):
            assert ask(node.port, "/health/live", {"Long": "x" * 2000}).status == 200
        assert lost_lines(node, "queue")


def test_log_file_is_rotated() -> None:
    with Node(name="rotation", settings={
            "logs.file.enabled": "true", "log.console": "false", "log.level": "debug",
            "log.format": "json", "log.file-size": "4KB", "log.file-count": "3"}) as node:
        for number in range(100):
            ask(node.port, f"/number/{number}")
        node.stop(DEADLINE_S)
        files = sorted(node.home.glob("logs/*"), reverse=True)
        assert [each.name for each in files] == ["muster.log.2", "muster.log.1", "muster.log"]
        assert all(each.stat().st_size <= 4096 for each in files)
        said = "\n".join(json.loads(line)["message"]
                         for each in files for line in each.read_text().splitlines())
        numbers = [int(each) for each in re.findall(r"HTTP GET /number/(\d+)", said)]
        assert numbers == list(range(numbers[0], 100))
        assert not node.log_text()


@pytest.mark.usefixtures("mount_namespaces")
def test_journal_gets_priorities() -> None:
    """The node has a /run of its own, with this check's socket for a journal."""
    with (tempfile.TemporaryDirectory() as run,
          socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as journal):
        Path(run, "systemd/journal").mkdir(parents=True)
        journal.bind(f"{run}/systemd/journal/socket")
        journal.settimeout(DEADLINE_S)
        wrap = ["unshare", "--mount", "sh", "-c", 'mount -n --bind "$0" /run && exec "$@"', run]

        def entry_with(text: str) -> dict[str, str]:
            while text not in (entry := journal.recv(1 << 16).decode()):
                pass
            return dict(line.split("=", 1) for line in entry.splitlines())
        with Server(name="journal", wrap=wrap, settings={
                "log.journal": "true", "log.console": "false", "no.such": "1"}) as node:
            assert entry_with("no.such")["PRIORITY"] == "4"
            started = entry_with("data in")
            assert (started["PRIORITY"], started["SYSLOG_IDENTIFIER"]) == ("6", "musterd")
            fetch("PUT", node.url("/v3/admin/core/ops/log?logName=muster&logLevel=debug")).ok()
            ask(node.port, "/two%0APRIORITY=0")
            assert entry_with("/two PRIORITY=0")["PRIORITY"] == "7"
