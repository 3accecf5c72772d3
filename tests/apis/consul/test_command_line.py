"""Consul's own command line against Muster."""

import contextlib
import dataclasses
import json
import os
import re
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from apis.consul.real import NODE, Program
from harness.support.assertions import becomes, same
from harness.support.consul_api import MAX_WAIT_S, Api, consul_node

pytestmark = pytest.mark.process("command line")

SOCKET = "consul.sock"


@dataclasses.dataclass(frozen=True)
class Cli:
    """`words` are split at blanks, `more` are not."""

    program: Program
    api: Api
    folder: Path
    address: str = ""  # instead of that of `api`

    @contextlib.contextmanager
    def started(self, words: str, *more: str) -> Iterator[subprocess.Popen[str]]:
        # No address, token or proxy of the user's must apply.
        env = {"PATH": os.environ["PATH"], "CONSUL_HTTP_ADDR": self.address or self.api.address,
               "CONSUL_HTTP_TOKEN": self.api.token, "CHECKPOINT_DISABLE": "1"}
        with subprocess.Popen([self.program.path, *words.split(), *more], env=env, cwd=self.folder,
                              text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT) as process:
            try:
                yield process
            finally:
                process.kill()

    def run(self, words: str, *more: str, given: str = "", fails: bool = False) -> str:
        with self.started(words, *more) as process:
            output = process.communicate(given, MAX_WAIT_S)[0]
        assert bool(process.returncode) == fails, f"{words}: code {process.returncode}: {output}"
        return output.strip()

    def json(self, words: str, *more: str) -> Any:
        return json.loads(self.run(words, *more))

    def refused(self, words: str, pattern: str) -> None:
        _shows(self.run(words, fails=True), pattern)

    def with_token(self, secret: str) -> Cli:
        return dataclasses.replace(self, api=self.api.but(token=secret))


def _on_new_node(program: Program, settings: dict[str, object]) -> Iterator[Cli]:
    with (tempfile.TemporaryDirectory(dir="/tmp") as folder,
          consul_node("commands", {**settings, "consul.node-name": NODE,
                                   "consul.unix-socket.path": f"{folder}/{SOCKET}"}) as (_, ports)):
        if not settings:  # ACLs would hide the service
            becomes(lambda: len(ports.api.get("/v1/health/service/consul")), 1)
        yield Cli(program, ports.api, Path(folder))


@pytest.fixture(scope="module")
def cli(program: Program) -> Iterator[Cli]:
    yield from _on_new_node(program, {})


@pytest.fixture
def cli_with_acls(program: Program) -> Iterator[Cli]:
    yield from _on_new_node(program, {"consul.acl.enabled": "true",
                                      "consul.acl.default-policy": "deny"})


def _shows(output: str, pattern: str) -> None:
    assert re.search(pattern, output), f"no {pattern} in {output}"


def _field(output: str, name: str) -> str:
    return re.findall(rf"(?m)^{name}:? +(\S+)", output)[0]


def test_put_and_get(cli: Cli) -> None:
    cli.run("kv put -flags=7 app/a one")
    cli.run("kv put app/b/c -", given="two")
    same(cli.run("kv get app/a"), "one")
    same(cli.run("kv get -keys app/").split(), ["app/a", "app/b/"])
    details = cli.run("kv get -detailed app/a")
    same(_field(details, "Flags"), "7")
    swap = f"kv put -cas -modify-index={_field(details, 'ModifyIndex')} app/a"
    cli.run(f"{swap} new")
    cli.refused(f"{swap} late", "CAS failed")
    same(cli.run("kv get -recurse app/").split(), ["app/a:new", "app/b/c:two"])
    cli.run("kv delete app/a")
    cli.refused("kv get app/a", "No key exists")


def test_export_and_import(cli: Cli) -> None:
    cli.run("kv put -base64 -flags=3", "moved/ä b", "AP+A")
    cli.run("kv put moved/empty")
    cli.run("kv put moved-not stays")
    exported = cli.run("kv export moved/")
    same(json.loads(exported), [{"key": "moved/empty", "flags": 0, "value": ""},
                                {"key": "moved/ä b", "flags": 3, "value": "AP+A"}])
    cli.run("kv delete -recurse moved/")
    same(cli.run("kv get -recurse moved"), "moved-not:stays")
    cli.run("kv import -", given=exported)
    same(cli.run("kv export moved/"), exported)


def test_members_and_peers(cli: Cli) -> None:
    _shows(cli.run("members"), rf"\n{NODE} +127\.0\.0\.1:\d+ +alive +server +1\.20\S+ +2 +dc1")
    _shows(cli.run("operator raft list-peers"), rf"\n{NODE} +\S+ +127\.0\.0\.1:\d+ +leader +true")


def test_services_and_catalog(cli: Cli) -> None:
    (cli.folder / "db.json").write_text(json.dumps(
        {"service": {"name": "db", "port": 5432, "check": {"ttl": "1h"}}}))
    cli.run("services register db.json")
    cli.run("services register -name=web -id=web-1 -port=80 -tag=a -tag=b")
    same([check["Status"] for check in cli.api.get("/v1/health/checks/db")], ["critical"])
    same(cli.run("catalog datacenters"), "dc1")
    same(cli.run("catalog services -tags").split(), ["consul", "db", "web", "a,b"])
    _shows(cli.run("catalog nodes -service=web"), rf"\n{NODE} +\w+ +127\.0\.0\.1 +dc1$")
    cli.run("services deregister -id=web-1")
    cli.run("services deregister db.json")
    same(cli.run(f"catalog services -node={NODE}"), "consul")


def test_snapshot(cli: Cli) -> None:
    cli.run("kv put saved/a old")
    _shows(cli.run("snapshot save state.snap"), "Saved and verified")
    cli.run("kv put saved/a new")
    cli.run("kv put saved/b new")
    cli.run("snapshot restore state.snap")
    same(cli.run("kv get -recurse saved/"), "saved/a:old")


@pytest.mark.parametrize("slots", [1, 2], ids=["mutex", "semaphore"])
def test_lock(cli: Cli, slots: int) -> None:
    """A holder's child lasts until its input ends."""
    words = f"lock -n={slots} -pass-stdin"
    with contextlib.ExitStack() as stack:
        holders = [stack.enter_context(cli.started(
            f"{words} job{slots}", f"touch held-{slots}-{number}; cat")) for number in range(slots)]
        becomes(lambda: len(list(cli.folder.glob(f"held-{slots}-*"))), slots)
        cli.refused(f"{words} -timeout=100ms job{slots} true", "timeout during lock acquisition")
        earlier = cli.api.get("/v1/session/list")
        heir = stack.enter_context(cli.started(f"{words} job{slots}", "echo $CONSUL_LOCK_HELD"))
        becomes(lambda: any(each not in earlier for each in cli.api.get("/v1/session/list")), True)
        same(heir.poll(), None)
        for process in (holders[0], heir, *holders[1:]):
            output = process.communicate("", MAX_WAIT_S)[0].strip()
            same((process.returncode, output), (0, "true" if process is heir else ""))
    cli.refused(f"kv get job{slots}/.lock", "No key exists")


def test_watch(cli: Cli) -> None:
    seen = cli.folder / "seen"
    with cli.started("watch -type=key -key=watched", "cat >new && mv new seen"):
        for value in ("b25l", "dHdv"):
            cli.run("kv put -base64 watched", value)
            becomes(lambda: (json.loads(seen.read_text()) or {})["Value"], value)
    same([each["Node"]["Node"] for each in cli.json("watch -type=service -service=consul")], [NODE])


def test_event(cli: Cli) -> None:
    fired = _field(cli.run("event -name=deploy one"), "Event ID")
    cli.run("event -name=other two")
    becomes(lambda: [(each["ID"], each["Payload"])
                     for each in cli.json("watch -type=event -name=deploy")], [(fired, "b25l")])


def test_config(cli: Cli) -> None:
    entry = "-kind=service-defaults -name=web"
    cli.run("config write -", given='Kind = "service-defaults"\nName = "web"\nProtocol = "http"')
    same(cli.json(f"config read {entry}")["Protocol"], "http")
    same(cli.run("config list -kind=service-defaults"), "web")
    cli.run(f"config delete {entry}")
    cli.refused(f"config read {entry}", "404")


def test_acl(cli_with_acls: Cli) -> None:
    cli = cli_with_acls
    admin = cli.with_token(_field(cli.run("acl bootstrap"), "SecretID"))
    cli.refused("acl bootstrap", "no longer allowed")
    cli.refused("acl policy list", "Permission denied")
    rules = 'key_prefix "app/" { policy = "write" }'
    policy = _field(admin.run("acl policy create -name=app -rules", rules), "ID")
    _shows(admin.run("acl policy read -name=app"), re.escape(rules))
    token = admin.run("acl token create -policy-name=app")
    user, accessor = cli.with_token(_field(token, "SecretID")), _field(token, "AccessorID")
    _shows(admin.run("acl token list"), accessor)
    _shows(user.run("acl token read -self"), f"{policy} - app")
    user.run("kv put app/a one")
    user.refused("kv put other one", "Permission denied")
    admin.run(f"acl policy update -id={policy} -rules", rules.replace("write", "read"))
    user.refused("kv put app/a two", "Permission denied")
    same(user.run("kv get app/a"), "one")
    admin.run(f"acl token delete -id={accessor}")
    user.refused("kv put app/a two", "ACL not found")
    admin.run("acl policy delete -name=app")
    assert policy not in admin.run("acl policy list"), "a deleted policy is listed"


def test_unix_socket(cli: Cli) -> None:
    local = dataclasses.replace(cli, address=f"unix://{cli.folder / SOCKET}")
    local.run("kv put by/socket one")
    same(cli.run("kv get by/socket"), "one")
    _shows(local.run("members"), f"{NODE} .* alive")
    same(local.run("lock by/lock echo held"), "held")
