"""Versions under keys of a file and of a KMS."""

import base64
import dataclasses
import functools
import hashlib
import os
from pathlib import Path
from typing import Any

from apis.conflux import shared
from apis.conflux.outside import Call, Listener, Transit, listening
from apis.conflux.shared import Config, create, ok, refused
from harness.support.api_nodes import Node, nodes
from harness.support.assertions import becomes, in_parallel
from harness.support.http_client import fetch
from harness.support.stored_bytes import files_with

REWRAP = "/api/v1/_config/rewrap"
KEYS = {name: base64.b64encode(os.urandom(32)).decode() for name in ("old", "new")}


@dataclasses.dataclass(frozen=True)
class Site:
    node: Node
    kms: Transit
    line: Listener


def write_keys(*names: str) -> str:
    file = shared.folder() / "rotated-keys"
    file.write_text("".join(f"{name}: {KEYS[name]}\n" for name in names))
    return str(file)


@functools.cache
def site() -> Site:
    kms = Transit("shop", "billing")
    line = shared.RUNNING.enter_context(listening(kms))
    (node,) = shared.RUNNING.start(1, {
        **shared.SETTINGS, "conflux.encryption.key-file": write_keys("old"),
        "conflux.kms.url": line.url, "conflux.kms.token": Transit.TOKEN}, name="conflux-kms")
    return Site(node, kms, line)


def secret() -> str:
    return f'password = "{os.urandom(12).hex()}"\n'


def sealed(content: str, kek: str = "") -> Config:
    return create(site().node, content, encryption={"enabled": True, "kek_id": kek or None})


def keks(config: Config) -> list[str]:
    return [each["kek_id"] for each in ok(config.ask("GET", "/versions"))["versions"]]


def rewrap(config: Config, status: int = 200, **more: Any) -> Any:
    return ok(config.node.ask("POST", REWRAP, {"tenant": config.tenant, **more}), status)


def test_no_text_hash_or_key_is_stored() -> None:
    node, plain = site().node, secret()
    hidden = []
    for kek, shown in (("", "file:old"), ("shop", "kms:shop")):
        first, second = secret(), secret()
        config = sealed(first, kek)
        fetched = config.fetch()
        digest = hashlib.sha256(first.encode()).hexdigest()
        assert (fetched.text, fetched.headers["X-Config-Hash"]) == (first, f"sha256:{digest}")
        ok(config.ask("POST", "/publish", {"content": second}))
        assert config.fetch().text == second and keks(config) == [shown, shown]
        hidden += [first.encode(), second.encode(), digest.encode()]
    hidden += [base64.b64decode(key) for _, key in site().kms.wrapped.values()]
    create(node, plain)
    assert files_with(node.server.data, plain.encode()), "the search finds nothing at all"
    for each in hidden:
        assert not files_with(node.server.data, each), each


def test_many_readers_ask_the_kms_once() -> None:
    content = secret()
    config = sealed(content, "billing")
    assert set(in_parallel(lambda _: config.fetch().text, range(24), threads=8)) == {content}
    assert len(site().line.at("/v1/transit/decrypt/billing")) == 1


def test_a_kek_id_is_only_a_name() -> None:
    config = sealed(secret())
    before = len(site().line.calls)
    for kek in ("../../sys/seal", "..", "shop?x=1", "shop/x", "shop%2F", "a\r\nb: c"):
        refused(config.ask("POST", "/versions", {
            "content": "", "encryption": {"enabled": True, "kek_id": kek}}), 400, "kek_id")
    assert len(site().line.calls) == before
    refused(config.ask("POST", "/versions", {
        "content": "", "encryption": {"enabled": True, "kek_id": "nobody"}}), 400, "key not found")
    refused(config.ask("POST", "/versions", {
        "content": "", "validate_only": True,
        "encryption": {"enabled": True, "kek_id": "nobody"}}), 400, "key not found")
    assert len(keks(config)) == 1


def test_without_the_kms_only_its_unread_versions_wait() -> None:
    content = secret()
    read, unread, local = sealed(content, "shop"), sealed(content, "shop"), sealed(content)
    assert read.fetch().text == content
    site().kms.is_away = True
    try:
        refused(unread.fetch(), 503, "KMS")
        refused(read.ask("POST", "/publish", {"content": secret()}), 503, "KMS")
        assert [each["version_id"] for each in rewrap(unread, 503)["failed"]] == [1]
        assert read.fetch().text == local.fetch().text == content
    finally:
        site().kms.is_away = False
    assert unread.fetch().text == content and len(keks(read)) == 1


def test_a_rotated_key_of_the_kms_can_be_retired() -> None:
    content, kms = secret(), site().kms
    config, forgotten = sealed(content, "shop"), sealed(content, "shop")
    assert rewrap(config)["unchanged"] == 1
    kms.version += 1
    assert rewrap(config)["rewrapped"] == 1
    kms.oldest_version = kms.version
    assert config.fetch().text == content
    refused(forgotten.fetch(), 503, "too old")
    assert rewrap(config, kek_id="file:old", from_kek_id="billing")["rewrapped"] == 0
    assert rewrap(config, kek_id="file:old")["rewrapped"] == 1 and keks(config) == ["file:old"]


def test_a_rotated_key_of_the_file_can_be_removed() -> None:
    content = secret()
    config, forgotten = sealed(content), sealed(content)
    for _ in range(2):
        ok(config.ask("POST", "/versions", {"content": secret()}), 201)
    second = create(config.node, content, tenant=config.tenant, name="b.toml",
                    encryption={"enabled": True})
    write_keys("new", "old")
    try:
        cursor = None
        counts: list[tuple[int, int]] = []
        while not counts or cursor:
            page = rewrap(config, limit=2, cursor=cursor)
            cursor = page["pagination"]["next_cursor"]
            counts.append((page["rewrapped"], page["unchanged"]))
        assert counts[:2] == [(2, 0), (2, 0)] and counts[2:] in ([], [(0, 0)]), counts
        write_keys("new")
        assert keks(config) == ["file:new"] * 3
        assert config.fetch().text == second.fetch().text == content
        refused(forgotten.fetch(), 503, "no key old")
    finally:
        write_keys("old", "new")


def test_a_broken_key_file_keeps_the_keys_and_raises_a_warning() -> None:
    def warnings() -> list[str]:
        status = fetch("GET", site().node.server.url("/muster/v1/cluster/status", "")).ok().json
        return [warning["message"] for member in status["figures"]
                for warning in member.get("warnings", []) if "key file" in warning["message"]]

    site()
    file = Path(write_keys("old", "new"))
    assert keks(sealed(secret())) == ["file:old"]
    try:
        file.write_text(KEYS["old"])
        assert keks(sealed(secret())) == ["file:old"]
        becomes(lambda: ["line 1: expected NAME: KEY" in text for text in warnings()], [True])
        assert KEYS["old"][:20] not in warnings()[0]
    finally:
        write_keys("old", "new")
    sealed(secret())
    becomes(warnings, [])


def test_only_administrators_rewrap() -> None:
    node, admin = shared.guarded()
    tenant = create(node, token=admin, encryption={"enabled": True}).tenant
    developer, boss = (shared.user_of(node, admin, tenant, role)
                       for role in ("developer", "tenant_admin"))
    refused(node.ask("POST", REWRAP, {"tenant": tenant}, token=developer), 403)
    refused(node.ask("POST", REWRAP, token=boss), 403)
    assert ok(node.ask("POST", REWRAP, {"tenant": tenant}, token=boss))["unchanged"] == 1


def test_a_standby_of_the_kms_redirects_to_the_active_server() -> None:
    def redirect(call: Call) -> bytes:
        target = f"http://localhost:{site().line.port}{call.path}"
        return f"HTTP/1.1 307 Standby\r\nLocation: {target}\r\n\r\n".encode()

    site()
    with listening(redirect) as standby, nodes(1, {
            **shared.SETTINGS, "conflux.kms.url": standby.url,
            "conflux.kms.redirect-networks": "127.0.0.1, ::1",
            "conflux.kms.token": Transit.TOKEN}, name="conflux-standby") as (node,):
        content = secret()
        config = create(node, content, encryption={"enabled": True, "kek_id": "shop"})
        assert config.fetch().text == content and standby.calls
