"""musterctl's contexts, listeners, rollback, policy updates, instances and completion."""

import hashlib
import http.client
import json
import urllib.parse
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path

import pytest

from harness.support.assertions import becomes
from harness.support.mock_http import MockHandler, MockServer
from harness.support.server import Server, free_port
from system.operations.command_line import ACCOUNTS, Terminal

PASSWORD = "some-Password"  # noqa: S105
NOBODY = "127.0.0.1:1"


@pytest.fixture(scope="module")
def node() -> Iterator[Server]:
    with Server(args=[ACCOUNTS, "--conflux.enabled=true",
                      f"--conflux.server.port={free_port()}",
                      "--rollouts.sample-interval-ms=100"]) as server:
        yield server


@pytest.fixture(scope="module")
def shell(node: Server, tmp_path_factory: pytest.TempPathFactory) -> Terminal:
    terminal = Terminal(tmp_path_factory.mktemp("home"))
    terminal(f"context add prod --node {node.address} --use")
    terminal("user add --first-admin --ask-password", typed=PASSWORD)
    terminal("login", typed=PASSWORD)
    return terminal


def test_each_context_has_its_own_login(shell: Terminal, node: Server) -> None:
    shell(f"--node {NOBODY},{node.address} context add ann")
    shell("whoami --context ann", 1)
    shell("--context ann login --user ann", typed=shell("user add ann").stdout)
    for flags, variables, user in (
            ("", {}, "nacos"), (f"--node {node.address}", {}, "nacos"),
            ("", {"MUSTER_CONTEXT": "ann"}, "ann"),
            ("--context=prod", {"MUSTER_CONTEXT": "ann", "MUSTER_ADDR": NOBODY}, "nacos")):
        identity = shell.json(f"whoami {flags}", **variables)
        assert (identity["user"], identity["isAdmin"]) == (user, user == "nacos")
    assert NOBODY in shell("whoami", 1, MUSTER_ADDR=NOBODY).stderr
    assert "rejected the token" in shell("whoami", 1, MUSTER_TOKEN="a.b.c").stderr  # noqa: S106
    assert all(path.stat().st_mode & 0o077 == 0 for path in shell.home.rglob("contexts/*/*"))
    shell(f"context add ann --node {node.address} --replace")
    assert [(row["name"], row["current"], row["user"]) for row in shell.json("context list")] == [
        ("ann", False, ""), ("prod", True, "nacos")]


def test_bad_contexts_are_refused(tmp_path: Path) -> None:
    shell = Terminal(tmp_path)
    for line, cause in ((f"context add ../a --node {NOBODY}", "invalid context name"),
                        ("context add a --node 127.0.0.1:x", "invalid node address"),
                        (f"context add a --node {NOBODY} --ca none", "--ca"),
                        ("context use a", "does not exist"), ("context remove ..", "invalid"),
                        ("--context '' status", "invalid context name")):
        assert cause in shell(line, 1).stderr
    assert not list(tmp_path.iterdir())


def test_other_nodes_get_no_login_and_cannot_inject_words(shell: Terminal) -> None:
    tokens = []

    class OtherNode(MockHandler):
        def do_GET(self) -> None:  # noqa: N802
            tokens.append(self.headers["Authorization"])
            body = {"data": [{"namespace": name} for name in ("dev", "$(id)", "a b", "\x1b")]}
            self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + json.dumps(body).encode())

    with MockServer(OtherNode) as other:
        for flags in ("", "--context prod"):
            offered = shell(f"__complete {flags} --node {other.address} config -n ''")
            assert offered.stdout == "dev\n"
    assert tokens == [None, None]


def test_rollback_to_a_listed_version_and_completion(shell: Terminal) -> None:
    shell("namespace create dev")
    changes = [shell("change create count -n dev -g G -f -", typed=content).stdout.split()[0]
               for content in "123"]
    config = "count -n dev -g G"
    for row, content in zip(shell.json(f"config history {config}"), "321", strict=True):
        shell(f"config rollback {config} --to-version {row['version']}")
        assert shell(f"config get {config}").stdout == content
    for line in ("-o json config ls -n dev", "config -ojson ls -ndev", "config ls -ndev -o=json"):
        assert json.loads(shell(line).stdout)[0]["dataId"] == "count"
    assert shell.json("change list --all")[0]["approvalCount"] == 0
    assert shell.json(f"change show {changes[0]}")["approvalCount"] == 0
    for words, names in (
            ("--context p", ["prod"]), ("policy show --namespace=d", ["dev"]),
            ("config get -n dev -g ''", ["G"]), ("config -n dev get -g G c", ["count"]),
            (f"config get {config} ''", []), (f"change show {changes[0]}", changes[:1]),
            (f"change approve {changes[0]}", []), (f"--node {NOBODY} config -n d", [])):
        assert shell(f"__complete {words}").stdout.split() == names, words


def test_policy_update_keeps_the_other_rules(shell: Terminal) -> None:
    def rules() -> list[str]:
        table = shell("policy show -n rules").stdout.split("\n\n")[1]
        return [" ".join(row.split()) for row in table.splitlines()[1:]]

    update = "policy update -n rules"
    shell("policy set -n rules --format a=json --format *=text --mask x --stages 100%:1m "
          "--approvers leads --approvals 2")
    shell(f"{update} --mask y --mask x --format a=yaml --timed-only --approvers owners")
    kept = ["format a yaml", "format * text", "approvers owners", "approvals 2", "stages 100%:1m",
            "timed-only", "mask x", "mask y"]
    assert rules() == kept
    for flags, cause in (("--remove mask=z", "no rule"), ("--remove exempt", "no rule"),
                         ("--remove masks", "unknown rule"), ("--remove stages=1", "no pattern"),
                         ("--remove approvers --approvals 3", "add --approvers")):
        assert cause in shell(f"{update} --mask z {flags}", 1).stderr
    shell(update, 2)
    shell(f"{update} --remove mask --dry-run")
    assert rules() == kept
    shell(f"{update} --remove stages --remove timed-only --remove mask=x --remove format "
          "--approvals 3")
    assert rules() == ["approvers owners", "approvals 3", "mask y"]


def test_listeners_show_their_content(shell: Terminal, node: Server, stack: ExitStack) -> None:
    token = shell("login --print-token", typed=PASSWORD).stdout.strip()

    def listen(address: str, data_id: str, content: bytes) -> None:
        md5 = hashlib.md5(content).hexdigest() if content else ""
        client = stack.enter_context(closing(
            http.client.HTTPConnection(node.address, source_address=(address, 0))))
        client.request("POST", "/nacos/v1/cs/configs/listener", urllib.parse.urlencode(
            {"Listening-Configs": f"{data_id}\2DEFAULT_GROUP\2{md5}\1"}), {
                "Long-Pulling-Timeout": "60000", "Authorization": f"Bearer {token}",
                "Content-Type": "application/x-www-form-urlencoded"})

    def contents(data_id: str) -> dict[str, str]:
        return {row["address"]: row["content"] for row in shell.json(f"config listeners {data_id}")}

    for data_id in ("app", "staged"):
        shell(f"config put {data_id}", typed="old")
    shell("change create app -f - --gray-ips 127.0.0.3", typed="gray")
    listen("127.0.0.2", "app", b"old")
    listen("127.0.0.3", "app", b"gray")
    listen("127.0.0.4", "typo", b"")
    becomes(lambda: contents("app"), {"127.0.0.2": "current", "127.0.0.3": "gray beta"})
    becomes(lambda: contents("typo"), {"127.0.0.4": "none"})
    assert "does not exist" in shell("config listeners typo").stderr
    change = shell("change create staged -f - --stages 100%:1h --timed-only",
                   typed="new").stdout.split()[0]
    becomes(lambda: shell.json(f"change show {change}")["stage"], 1)
    listen("127.0.0.5", "staged", b"new")
    becomes(lambda: contents("staged"), {"127.0.0.5": f"change {change}"})


@pytest.mark.parametrize(("command", "ephemeral"),
                         [("instance remove", "false"), ("service deregister", "true")])
def test_removing_an_instance(shell: Terminal, command: str, ephemeral: str) -> None:
    def ports() -> list[int]:
        return [row["port"] for row in shell.json(f"instance list {service}")]

    service = f"web-{ephemeral}"
    for port in (1, 2):
        shell(f"api POST /v3/admin/ns/instance?serviceName={service}&ip=127.0.0.1&port={port}"
              f"&ephemeral={ephemeral}&clusterName=east&enabled=false")
    becomes(ports, [1, 2])
    for wrong in ("127.0.0.1:3", "127.0.0.1:1 --cluster west"):
        assert "has no instance" in shell(f"{command} {service} {wrong}", 1).stderr
    shell(f"{command} {service} 127.0.0.1:1")
    becomes(ports, [2])


def test_conflux_commands_use_the_context(shell: Terminal) -> None:
    config = "db.yaml --tenant acme --app shop --env prod"
    shell("conflux admin tenant create acme")
    for content in ("a: 1", "a: 2"):
        shell(f"conflux config create {config} --from-stdin", typed=content)
    shell(f"conflux release rollback {config} --to-version 1")
    assert shell(f"conflux config get {config} --version 1", MUSTER_OUTPUT="json").stdout == "a: 1"
    for line in (f"config get {config}", f"config history {config}", "config list --tenant acme",
                 f"release status {config}", "auth status"):
        assert shell(f"conflux {line}").stdout == shell(line).stdout != ""
    shell(f"conflux release status {config} --version", 2)


def test_status_names_the_runbook(shell: Terminal) -> None:
    shell("policy set -n unstaffed --approvers nobody")
    becomes(lambda: "runbooks" in shell.json("status"), True)
    for warning, page in shell.json("status")["runbooks"].items():
        assert f"  - {warning}\n    See /usr/share/doc/muster/{page}\n" in shell("status").stdout
