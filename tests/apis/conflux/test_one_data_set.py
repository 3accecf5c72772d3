"""What Conflux releases, as clients of Nacos get it."""

import base64
import contextlib
import hashlib
import json
import os
import shutil
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from apis.conflux import shared
from apis.conflux.quick_start import leader_among
from apis.conflux.shared import Config, create, fresh, ok
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.grpc_pushes import PushedConnection
from harness.support.http_client import fetch
from harness.support.restoring import musterctl
from harness.support.server import wait_until
from harness.support.stored_bytes import files_with

GROUP = "shop.prod"
CLIENT, ADMIN = "/v1/cs/configs", "/v3/admin/cs/config"


class Sdk(PushedConnection):
    """Nacos' gRPC, with labels as SDKs send `nacos.app.conn.labels`."""

    def __init__(self, config: Config, **labels: str) -> None:
        self.labels = {f"app_{name}": value for name, value in labels.items()}
        self.key = {"tenant": config.tenant, "group": GROUP, "dataId": config.name}
        super().__init__("127.0.0.1", config.node.server.sdk_port, MAX_WAIT_S)

    def _payload(self, kind: str, body: dict[str, Any]) -> Any:
        if kind == "ConnectionSetupRequest":
            body["labels"].update(self.labels)
        return super()._payload(kind, body)

    def get(self) -> str | None:
        content: str | None = self.call("ConfigQueryRequest", self.key)[1].get("content")
        return content

    def listen(self, content: str) -> None:
        known = {**self.key, "md5": hashlib.md5(content.encode()).hexdigest()}
        answer = self.call("ConfigBatchListenRequest",
                           {"listen": True, "configListenContexts": [known]})[1]
        assert answer["resultCode"] == 200 and not answer["changedConfigs"], answer

    def await_push(self) -> None:
        kind, body = "", {}
        while kind != "ConfigChangeNotifyRequest":
            self.wait(MAX_WAIT_S)
            assert self.pushes, "no change was pushed"
            kind, body = self.pushes.pop(0)
        assert body["dataId"] == self.key["dataId"], body


def ask_nacos(config: Config, method: str, path: str, labels: str = "",
              **more: str) -> tuple[int, str]:
    query = {"tenant": config.tenant, "namespaceId": config.tenant, "group": GROUP,
             "groupName": GROUP, "dataId": config.name, **more}
    response = fetch(method, config.node.server.url(path), query=query,
                     headers={"Client-Labels": labels} if labels else {})
    return response.status, response.text


def await_nacos(config: Config, content: str | None, labels: str = "") -> None:
    """None: there is nothing."""
    def is_there() -> bool:
        status, text = ask_nacos(config, "GET", CLIENT, labels)
        return status == 404 if content is None else (status, text) == (200, content)

    wait_until(is_there, MAX_WAIT_S, lambda: (
        f"Nacos gives {content!r}, not {ask_nacos(config, 'GET', CLIENT, labels)}"))


def await_withheld(config: Config, cause: str | None) -> None:
    def is_said() -> bool:
        said = ok(config.ask("GET", "/nacos"))["withheld"]
        return said is None if cause is None else cause in (said or "")

    wait_until(is_said, MAX_WAIT_S, f"withheld: {cause}")


def canary(config: Config, content: str, labels: Mapping[str, str], **more: Any) -> None:
    ok(config.ask("POST", "/publish", {
        "content": content, "strategy": {"type": "canary", "canary_labels": labels}, **more}))


def test_sdks_get_their_release_and_are_notified() -> None:
    config = create(shared.single(), "n = 1")
    await_nacos(config, "n = 1")
    with contextlib.closing(Sdk(config, Canary="a, b")) as chosen, \
            contextlib.closing(Sdk(config, canary="a")) as other:
        chosen.listen("n = 1")
        canary(config, "n = 2", {"canary": "a, b"})
        chosen.await_push()
        assert (chosen.get(), other.get()) == ("n = 2", "n = 1")
        other.listen("n = 1")
        ok(config.ask("POST", "/publish", {"version_id": 2}))
        other.await_push()
        assert other.get() == "n = 2"
        ok(config.ask("POST", "/rollback", {"target_version_id": 1}))
        wait_until(lambda: chosen.get() == "n = 1", MAX_WAIT_S, "the canary is gone")
        canary(config, "n = 3", {"clientip": "127.0.0.1"})
        wait_until(lambda: other.get() == "n = 3", MAX_WAIT_S, "its address is a label")
    history = json.loads(ask_nacos(config, "GET", "/v3/admin/cs/history/list")[1])
    assert history["data"]["totalCount"] == 5, history
    assert config.tenant in ask_nacos(config, "GET", "/v3/admin/core/namespace/list")[1]


def test_removing_all_rules_removes_the_nacos_config() -> None:
    config = create(shared.single(), "n = 1")
    for zone in "abcd":
        canary(config, f"zone = '{zone}'", {"zone": zone})
    await_nacos(config, "zone = 'd'", "zone=d")
    ok(config.ask("PUT", "/releases", []))
    await_nacos(config, None)
    assert ask_nacos(config, "GET", CLIENT, "zone=a")[0] == 404


def test_nacos_cannot_change_what_conflux_manages() -> None:
    config = create(shared.single(), "n = 1")
    await_nacos(config, "n = 1")
    for method, path, more in (
            ("POST", CLIENT, {}), ("DELETE", CLIENT, {}), ("POST", ADMIN, {}),
            ("DELETE", ADMIN, {}), ("POST", CLIENT, {"tag": "t"})):
        status, text = ask_nacos(config, method, path, "", content="n = 9", **more)
        assert status == 400 and "managed by Conflux" in text, (method, path, status, text)
    with contextlib.closing(Sdk(config)) as sdk:
        for kind in ("ConfigPublishRequest", "ConfigRemoveRequest"):
            answer = sdk.call(kind, {**sdk.key, "content": "n = 9"})[1]
            assert answer["resultCode"] != 200 and "Conflux" in answer["message"], answer
        assert sdk.get() == "n = 1"
    ok(config.ask("DELETE"))
    await_nacos(config, None)
    assert ask_nacos(config, "POST", CLIENT, content="n = 9") == (200, "true")


def test_a_config_of_nacos_stays_its_own(node: Node) -> None:
    theirs = Config(node, 0, fresh(), "app.toml")
    assert ask_nacos(theirs, "POST", CLIENT, content="theirs") == (200, "true")
    config = create(node, "n = 1", tenant=theirs.tenant)
    await_withheld(config, "a config of its own")
    assert ask_nacos(theirs, "GET", CLIENT) == (200, "theirs")
    assert ask_nacos(theirs, "DELETE", CLIENT) == (200, "true")
    ok(node.ask("POST", "/_cluster/gc"), 202)
    await_nacos(config, "n = 1")
    await_withheld(config, None)
    await_withheld(create(node, tenant=fresh("a.b")), "no dot")


def test_an_encrypted_version_is_withheld() -> None:
    config = create(shared.single(), "n = 1")
    secret = f"secret = '{os.urandom(8).hex()}'"
    canary(config, secret, {"vault": "yes"}, encryption={"enabled": True})
    await_withheld(config, "version 2 is encrypted")
    assert config.fetch(vault="yes").text == secret
    assert ask_nacos(config, "GET", CLIENT, "vault=yes")[0] == 404
    assert ask_nacos(config, "GET", CLIENT) == (200, "n = 1")
    assert not files_with(config.node.server.data, secret.encode())


def test_a_new_leader_continues_the_mirror(three: list[Node]) -> None:
    leader = leader_among(three)
    first, second = (node for node in three if node is not leader)
    tenant = fresh()
    with ThreadPoolExecutor(8) as pool:
        configs = list(pool.map(
            lambda n: create(first, "n = 1", tenant=tenant, name=f"{n}.toml"), range(24)))
        guarded = create(first, "n = 1", approval_settings={"required": True})
        proposal = ok(guarded.ask("POST", "/publish", {"content": "n = 2"}), 202)["proposal_id"]
        list(pool.map(lambda config: canary(config, "n = 2", {"canary": "true"}), configs))
    with leader.server.killed():
        leader_among([first, second])
        wait_until(lambda: first.ask("POST", f"/proposals/{proposal}/approve", {}).status
                   not in (503, 504), MAX_WAIT_S, "it is approved")
        await_nacos(guarded.through(second), "n = 2")
        for config in configs:
            await_nacos(config.through(second), "n = 2", "canary=true")
    await_nacos(guarded.through(leader), "n = 2")
    await_nacos(configs[-1].through(leader), "n = 1")


def test_an_encrypted_directory_is_backed_up_and_restored() -> None:
    keys = shared.folder() / "keys-at-rest"
    keys.write_text(f"first: {base64.b64encode(os.urandom(32)).decode()}\n")
    keys.chmod(0o600)
    archive = shared.folder() / "archive"
    content = f"n = '{os.urandom(8).hex()}'"
    with nodes(1, {**shared.SETTINGS, "config.encryption.key-file": keys},
               name="conflux-restored") as (node,):
        config = create(node, content)
        await_nacos(config, content)
        musterctl(node.server, "backup", archive, "--node", node.server.address)
        assert node.server.stop(MAX_WAIT_S) == 0
        assert not files_with(node.server.data, content.encode())
        shutil.rmtree(node.server.data)
        musterctl(node.server, "restore", archive, "--data", node.server.data)
        node.server.start()
        assert config.fetch().text == content
        assert ask_nacos(config, "DELETE", CLIENT)[0] == 400
        assert create(node).id == config.id + 1
        ok(config.ask("POST", "/publish", {"content": "n = 2"}))
        await_nacos(config, "n = 2")
