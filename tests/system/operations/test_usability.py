"""musterctl's help, global options, failover, status and keys."""

import contextlib
import json
import re
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from harness.support.cluster import Cluster
from harness.support.consul_api import ConsulPorts
from harness.support.mock_http import MockHandler, MockServer
from harness.support.server import Server, wait_until
from system.ldap.certificates import Authority
from system.operations.command_line import TIMEOUT_S, ctl

NOBODY = "127.0.0.1:1"


@contextlib.contextmanager
def mock_node(ready: int) -> Iterator[tuple[str, list[tuple[str, str | None]]]]:
    """Records each request's method and token, and drops writes without a response."""
    seen: list[tuple[str, str | None]] = []

    class Handler(MockHandler):
        def do_GET(self) -> None:  # noqa: N802
            seen.append((self.command, self.headers["Authorization"]))
            self.wfile.write(f"HTTP/1.0 {ready} X\r\n\r\n".encode())

        def do_POST(self) -> None:  # noqa: N802
            seen.append((self.command, self.headers["Authorization"]))

    with MockServer(Handler) as node:
        yield node.address, seen


def test_help_and_typos() -> None:
    assert "\nCluster:\n  status " in ctl("--help").stdout
    page = ctl("help member remove").stdout
    assert "--node HOST:PORT" in page and "\n  musterctl member remove 10." in page, page
    assert "\nCommands:\n" in ctl("member", 2).stderr
    for line, hint in (("memebr list", "command 'memebr'; did you mean 'member'?"),
                       ("memebr --help", "'member'?"), ("member lsit", "'list'?"),
                       ("config put a --flie a", "option '--flie'; did you mean '--file'?")):
        assert hint in ctl(line, 2).stderr, line
    known = set(ctl("--list-interfaces").stdout.splitlines())
    for group in (line.split()[2] for line in known if re.fullmatch(r"command \S+ \S+", line)):
        page = ctl(f"{group} --help").stdout
        for example in re.findall(r"^  musterctl (.*)", page, re.MULTILINE):
            words = example.split()
            for flag in (word for word in words if word.startswith("-")):
                assert any(f"flag musterctl {' '.join(words[:depth])} {flag}" in known
                           for depth in (1, 2, 3)), example


def test_failover_never_repeats_a_write() -> None:
    with (mock_node(503) as (starting, at_starting), mock_node(200) as (first, at_first),
          mock_node(200) as (second, at_second)):
        done = ctl(f"--node {NOBODY},{starting},{first},{second} api POST /x", 1, MUSTER_TOKEN="t")
    assert "may or may not have been applied" in done.stderr, done
    requests = at_starting + at_first + at_second
    assert [each for each in requests if each != ("GET", None)] == [("POST", "Bearer t")], requests
    assert len(at_starting) <= 1 and starting in done.stderr, done


def test_a_removal_that_ends_meanwhile_is_done() -> None:
    listed = [{"address": NOBODY}]

    class Handler(MockHandler):
        def do_GET(self) -> None:  # noqa: N802
            self.wfile.write(f"HTTP/1.0 200 X\r\n\r\n{json.dumps({'members': listed})}".encode())

        def do_DELETE(self) -> None:  # noqa: N802
            listed.clear()
            self.wfile.write(b"HTTP/1.0 404 X\r\n\r\n")

    with MockServer(Handler) as node:
        line = f"--node {node.address} member remove {NOBODY} --wait"
        assert ctl(line).stdout == f"{NOBODY}: done\n"
        # A mistyped address looks the same as a member that left earlier.
        assert "404" in ctl(line, 1).stderr


def test_commands_on_a_standalone_node() -> None:
    with (contextlib.closing(ConsulPorts()) as consul,
          Server(name="usability", settings=consul.settings) as node):
        wait_until(consul.api.has_leader, TIMEOUT_S, "Consul's port")
        at = {"MUSTER_ADDR": node.address}
        for line in (f"--node {node.address} --output json user list",
                     f"user --output=json list --node={node.address}"):
            assert ctl(line, MUSTER_ADDR=NOBODY).stdout == "[]\n"
        assert "is a standalone node" in ctl("member list", 1, **at).stderr
        report = json.loads(ctl("status", MUSTER_OUTPUT="json", **at).stdout)
        assert report["ready"] is True and report["members"][0]["state"] == "UP", report
        assert "\nConsul " in ctl("status", **at).stdout

        ctl("namespace add prod --name Live", **at)
        assert not ctl("config put n10 -n prod", typed="1", **at).stderr
        assert "did you mean 'prod'?" in ctl("config put a -n prdo", typed="1", **at).stderr
        assert "has the ID 'prod'" in ctl("service list -n Live", **at).stderr
        assert ctl("config get n10 -n prod", MUSTER_OUTPUT="json", **at).stdout == "1"
        ctl("config put n9 -n prod", typed="1", **at)
        assert re.findall(r"\bn\d+", ctl("config list -n prod", **at).stdout) == ["n9", "n10"]
        ctl("user add ann", **at)
        ctl("role add r --user ann", **at)
        grant = "permission add --role r --action r --resource"
        assert "'prod:*:*'" in ctl(f"{grant} prod", **at).stderr
        assert "'prdo' does not exist" in ctl(f"{grant} prdo:*:*", **at).stderr
        assert not ctl(f"{grant} prod:*:*", **at).stderr
        assert "were not deleted" in ctl("namespace remove prod", **at).stderr

        ctl("kv put 'a/b ?' --flags 7 -- --node", **at)
        for value, warns in (("@file", True), ("-", True), ("ls", False)):
            assert ("--file" in ctl(f"kv put a/c {value}", **at).stderr) == warns
            assert ctl("kv get a/c", **at).stdout == value
        ctl("kv put a/c", typed="piped\n", **at)
        assert ctl("kv get 'a/b ?'", **at).stdout == "--node"
        row, = json.loads(ctl("kv get a/c --output json", **at).stdout)
        assert (row["value"], row["size"]) == ("piped\n", 6), row
        assert "was not changed" in ctl("kv put a/c x --cas 0", 1, **at).stderr
        ctl(f"kv put a/c '' --cas {row['modifyIndex']} --consul-port {consul.api.port}", **at)
        rows = json.loads(ctl("kv list a/ --output json", **at).stdout)
        assert [(row["key"], row["size"], row["flags"]) for row in rows] == [
            ("a/b ?", 6, 7), ("a/c", 0, 0)], rows
        assert "does not exist" in ctl("kv remove a/", 1, **at).stderr
        ctl("kv remove '' --recurse", 2, **at)
        ctl("kv delete a/ --recurse", **at)
        assert ctl("kv list a/ --output json", **at).stdout == "[]\n"


def test_one_login_for_a_cluster(stack: contextlib.ExitStack) -> None:
    password = "some-Password"
    home = {"HOME": stack.enter_context(tempfile.TemporaryDirectory(prefix="muster-home-"))}
    nodes = stack.enter_context(Cluster([
        Server(ready_s=TIMEOUT_S, name=f"usability-n{number}",
               args=["--core.auth.enabled=true"]) for number in (1, 2)])).nodes
    first, second = (node.address for node in nodes)

    def has_administrator() -> bool:
        done = ctl(f"--node {first} user add --first-admin --ask-password", None, password)
        return done.returncode == 0 or "already exists" in done.stderr
    wait_until(has_administrator, TIMEOUT_S, "an administrator", 0.2)
    wait_until(lambda: second in ctl(f"--node {first} login", None, password, **home).stderr,
               TIMEOUT_S, "the login covers both members", 0.2)
    wait_until(lambda: ctl(f"--node {second} user list", None, **home).returncode == 0,
               TIMEOUT_S, "the second member accepts the login", 0.2)
    with mock_node(200) as (stranger, seen):
        ctl(f"--node {stranger} api GET /x", 0, "", **home)
    assert seen == [("GET", None)], seen

    def drain() -> subprocess.CompletedProcess[str]:
        return ctl(f"--node {first} member drain {second}", None, **home)
    attempts: list[subprocess.CompletedProcess[str]] = []

    def is_accepted() -> bool:
        attempts.append(drain())
        return attempts[-1].returncode == 0
    wait_until(is_accepted, TIMEOUT_S, lambda: f"the drain is accepted: {attempts[-1]}", 0.2)
    assert "done" not in attempts[-1].stdout, attempts[-1]
    wait_until(lambda: "only 1 voting member" in drain().stderr, TIMEOUT_S, "a warning", 0.2)
    ctl(f"--node {second} logout", 0, "", **home)
    assert "requires authentication" in ctl(f"--node {first} user list", 1, **home).stderr


def test_client_certificates(folder: Path) -> None:
    ca = Authority(folder, "ca")
    own, client = ca.signs("node", "IP:127.0.0.1"), ca.signs("client", "DNS:client")
    key = client.with_suffix(".key")
    with Server(name="client-auth", args=[
            f"--tls.cert={own}", f"--tls.key={own.with_suffix('.key')}",
            f"--tls.ca={ca.file}", "--tls.client-auth=need"]) as node:
        at = {"MUSTER_ADDR": node.address, "MUSTER_CACERT": str(ca.file)}
        ctl("namespace list", 1, **at)
        assert "public" in ctl(f"--client-cert {client} namespace list --client-key {key}",
                               **at).stdout
        ctl("namespace list", MUSTER_CLIENT_CERT=str(client), MUSTER_CLIENT_KEY=str(key), **at)
        assert "--client-key" in ctl(f"--client-cert {client} namespace list", 1, **at).stderr
