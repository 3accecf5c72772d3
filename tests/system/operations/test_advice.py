"""Advice in a message works when it is followed literally."""

import re
import socket
import uuid
from collections.abc import Iterator
from pathlib import Path

import pytest

from harness.support.server import ROOT, Server, wait_until
from system.operations.command_line import ACCOUNTS, TIMEOUT_S, Terminal
from system.operations.messages import messages_in, problems_in

PASSWORD = "some-Password"  # noqa: S105
EXEMPT = {
    # These are flags of curl and Helm.
    "protocols/apis/conflux/http/routes.cpp: no program has the flag --data-binary",
    "tools/musterctl/operator/run/controller.cpp: no program has the flag --set",
    # These texts refer to a command by its name.
    "actors/node/security/certificate_monitor.cpp: musterctl tls init needs --dir",
    "actors/node/security/certificate_monitor.cpp: musterctl tls init needs --node",
    "protocols/apis/admin/import.cpp: musterctl migrate needs --from",
    "tools/musterctl/conflux/command_line.cpp: musterctl member add needs ADDRESS",
}


def advised(message: str, **values: str) -> str:
    """The last command that the message names, with values for its placeholders."""
    commands: list[str] = re.findall(r"musterctl ([^`'\n]+)", message)
    assert commands, message
    return " ".join(values.get(word, word) for word in commands[-1].split())


@pytest.mark.parametrize("source", [
    '"run `musterctl member " "evict " + address + "`";', '"see `musterctl config history`";',
    '"run `musterctl member add " + address + " --force`";', '"use --no-such-flag";',
    '"use musterctl member";', '"run `musterd --wait`";', '"run `musterctl tls init --dir D`";'])
def test_the_check_finds_wrong_advice(source: str) -> None:
    assert [problem for message in messages_in(source) for problem in problems_in(message)]


def test_messages_name_real_commands_and_flags() -> None:
    problems: dict[str, str] = {}
    for folder in ("actors", "protocols", "storage", "tools/musterctl"):
        for path in (ROOT / folder).rglob("*.[ch]pp"):
            if re.search("musterctl|--[a-z]", source := path.read_text()):
                problems |= {f"{path.relative_to(ROOT)}: {problem}": message
                             for message in messages_in(source)
                             for problem in problems_in(message)}
    assert not problems.keys() - EXEMPT, "\n".join(
        f"{problem}: {message!r}" for problem, message in problems.items() if problem not in EXEMPT)
    assert not EXEMPT - problems.keys(), "these exemptions are no longer needed"


@pytest.fixture(scope="module")
def shell(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Terminal]:
    with Server(args=[ACCOUNTS, "--rollouts.sample-interval-ms=100"]) as node:
        terminal = Terminal(tmp_path_factory.mktemp("home"), MUSTER_ADDR=node.address)
        terminal("user add --first-admin --ask-password", typed=PASSWORD)
        terminal("login", typed=PASSWORD)
        (terminal.home / "new").write_text("a: new")
        yield terminal


def test_advice_on_connecting(tmp_path: Path) -> None:
    """The certificate is made for the node's public name, and must work on its own host."""
    shell = Terminal(tmp_path)
    created = shell(f"tls init --dir {tmp_path} --node n1.example").stdout
    with Server(args=[ACCOUNTS, *re.findall(r"--tls\.\S+", created)]) as node:
        shell(f"user add --first-admin --ask-password --node {node.address}", typed=PASSWORD)
        shell(f"logout --node {node.address}")
        node.stop()
        node.args.append("--tls.compatibility=false")
        node.start(wait=False)
        wait_until(lambda: shell(f"health --node {node.address} --ca ca.crt", None).returncode == 0,
                   TIMEOUT_S, "the node is ready", 0.1)
        assert "pass --ca FILE" in shell(f"status --node https://{node.address}", 1).stderr
        refused = shell(f"status --node {node.address}", 1)
        assert not refused.stdout and "not ready" not in refused.stderr
        status = "status " + refused.stderr.split("connect with")[1].replace("FILE", "ca.crt")
        shell(advised(shell(status, 1).stderr), typed=PASSWORD)
        shell(status)
        next(tmp_path.rglob("login-*")).write_text("{")
        shell(advised(shell(status, 1).stderr))
        assert not list(tmp_path.rglob("login-*"))

        add = f"context add prod --node {node.address} --ca ca.crt"
        shell(add)
        shell(f"{add} {shell(add, 1).stderr.split()[-1]}")
        shell(advised(shell("--context prod status", 1).stderr), typed=PASSWORD)
        assert "nacos" in shell(advised(shell("--context other status", 1).stderr)).stdout
        shell("context use prod")
        assert "nacos" in shell(advised(shell("auth status", 1).stderr)).stdout
        next(tmp_path.rglob("context.json")).write_text("{")
        shell(advised(shell("status", 1).stderr))
        assert shell.json("context list") == []


def test_advice_on_tokens(tmp_path: Path) -> None:
    consul, apollo = str(uuid.uuid4()), str(uuid.uuid4())
    with Server(args=["--consul.enabled=true", "--consul.acl.enabled=true",
                      f"--consul.acl.tokens.initial-management={consul}",
                      "--apollo.enabled=true", f"--apollo.admin-token={apollo}"]) as node:
        shell = Terminal(tmp_path, MUSTER_ADDR=node.address, APOLLO_TOKEN=apollo)
        policy = "api PUT /muster/v1/policies/policy?api=nacos&scope=public --body {}"
        assert "CONSUL_HTTP_TOKEN" in shell(policy, 1).stderr
        shell(policy, CONSUL_HTTP_TOKEN=consul)
        shell(f"{policy} -H 'X-Consul-Token: {consul}'", CONSUL_HTTP_TOKEN=apollo)

        (header,) = re.findall("-H '.*'", shell("api POST /openapi/v1/apps", 1).stderr)
        shell(f"api GET /openapi/v1/apps {header.replace('TOKEN', apollo)}")


def test_advice_on_health(shell: Terminal, tmp_path: Path) -> None:
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        port = str(closed.getsockname()[1])
        workstation = Terminal(tmp_path, MUSTER_SERVER_PORT=port)
        workstation(f"context add prod --node {shell.environment['MUSTER_ADDR']} --use")
        refused = workstation("health", 1).stderr
    assert port in refused and "ignores the current context" in refused
    workstation(f"health {refused.split()[-1]} prod")
    assert "context is ignored" in " ".join(workstation("health --help").stdout.split())


def test_advice_on_configs(shell: Terminal) -> None:
    (shell.home / "tree/dev/G").mkdir(parents=True)
    (shell.home / "tree/dev/G/a.yml").write_text("a: 1")
    shell(advised(shell("apply --nacos -f tree", 1).stderr))
    shell("apply --nacos -f tree")
    config = "a.yml -n dev -g G"
    shell(f"config put {config} -f new")
    for wrong in ("1", "last"):
        history = shell.json(advised(shell(f"config rollback {config} --to-version {wrong}", 1)
                                     .stderr))
        assert len(history) == 2
    warning = shell(f"config get {config} --version {history[0]['version']}").stderr
    (flag,) = re.findall("use (.*) instead", warning)
    assert shell(f"config get {config} {flag}").stdout == "a: new"
    shell("config export all.zip -n dev")
    load = "config import all.zip -n dev"
    for flag in shell(load, 1).stderr.split("; use ")[1].split(" or "):
        shell(f"{load} {flag}")
    shell(advised(shell(f"config put {config}", 1).stderr))
    assert shell.json("config list -n dev") == []


def test_advice_on_policies(shell: Terminal) -> None:
    shell("namespace create prod")
    shell("config put bad.json -n prod", typed="{")
    (shell.home / "schema").write_text('{"type": "object"}')
    update = "policy update -n prod --schema '*=schema'"
    shell(advised(shell(update, 1).stderr))
    assert "bad.json" in shell(advised(shell(update).stderr), 1).stdout
    shell("config remove bad.json -n prod")
    put = "config put notes -n prod -f new"
    shell(advised(shell(put, 1).stderr) + " -n prod --exempt notes")
    shell(put)

    shell("config put a.yml -n prod", typed="a: old")
    shell("user add ann")
    shell(advised(shell("policy update -n prod --approvers leads").stderr, NAME="ann"))
    assert not shell("permission add --role leads --resource memquorum:*:* --action r").stderr
    assert "leads" not in shell("policy check -n prod").stderr
    for write in ("config put a.yml -n prod -f new", "config remove a.yml -n prod"):
        assert "PENDING" in shell(advised(shell(write, 1).stderr, FILE="new")).stdout
    assert "PENDING" in shell(advised(shell("change show 7", 1).stderr)).stdout
    gray = shell("api POST /v3/admin/cs/config?dataId=a.yml&groupName=DEFAULT_GROUP "
                 "-d namespaceId=prod -d tag=t -d content@new", 1).stderr
    assert "--gray-labels" in gray
    shell(advised(gray, FILE="new").replace("--gray...", "--gray-labels t"))


def test_advice_on_rollouts(shell: Terminal) -> None:
    shell("config put a.yml", typed="a: old")
    create = "change create a.yml -f new"
    assert "add --stages" in shell(f"{create} --timed-only", 1).stderr
    assert "otherwise to this change" in shell(f"{create} --stages 100%:1h --wait", 1).stderr
    shell(f"{create} --stages 100%:1h --timed-only")
    shell(advised(shell("change create a.yml -f - --stages 100%:1h", 1, "a: other").stderr))
    shell("policy set -n public --stages 100%:1s")
    command = advised(shell(f"{create} --wait", 1).stderr)
    assert advised(shell(f"{create} --timed-only", 1).stderr) == command
    shell(f"{command} -n public --timed-only")
    assert "COMPLETED" in shell(advised(shell(create).stderr)).stdout
