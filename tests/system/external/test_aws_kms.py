"""AWS KMS wraps the keys of the data directory and of Conflux's versions."""

import base64
import contextlib
import dataclasses
import os
from collections.abc import Iterator, Mapping
from pathlib import Path

import pytest

from apis.conflux.outside import Call, Reply, listening
from apis.conflux.shared import CONFIGS, Config, create, fresh, ok, refused
from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.assertions import becomes, same
from harness.support.http_client import Response, fetch
from harness.support.server import Server
from harness.support.stored_bytes import files_with
from system.external import moto
from system.external.moto import REGION, Credentials, Moto
from system.external.systems import AWS_FOR_CONFLUX, WRONG, encrypts
from system.external.test_credentials import one_node, reload, warnings_of

REWRAP = "/api/v1/_config/rewrap"
CONTENT = 'password = "only-for-this-test"\n'
LATER_CONTENT = CONTENT + "retries = 2\n"
CLOSED = {"kms.aws.url": "http://127.0.0.1:9", "kms.aws.region": REGION}
UNKNOWN = Credentials("AKIAUNKNOWN", WRONG, "a-session-token")


@pytest.fixture(scope="module")
def aws() -> Iterator[Moto]:
    with moto.running() as server:
        yield server


def sealed(node: Node, kek: str | None) -> Config:
    return create(node, CONTENT, encryption={"enabled": True, "kek_id": kek})


def keks(config: Config) -> list[str]:
    return [version["kek_id"] for version in ok(config.ask("GET", "/versions"))["versions"]]


def rewrap(config: Config, **fields: str) -> tuple[int, int]:
    counts = ok(config.node.ask("POST", REWRAP, {"tenant": config.tenant, **fields}))
    return counts["rewrapped"], counts["unchanged"]


def restart(node: Node) -> None:
    """Also empties the cache of data keys."""
    same(node.server.stop(MAX_WAIT_S), 0)
    node.server.start()


def plain_line(name: str, key: bytes) -> str:
    return f"{name}: {base64.b64encode(key).decode()}\n"


def failed_start(settings: Mapping[str, object], variables: Mapping[str, str]) -> tuple[int, str]:
    """Returns the exit code and the log."""
    with contextlib.closing(Server(settings=settings, env=variables, name="aws-kms")) as server:
        server.start(wait=False)
        return server.process.wait(MAX_WAIT_S), server.log_text()


def test_both_uses_survive_a_restart_with_temporary_credentials(aws: Moto, folder: Path) -> None:
    arn, session, storage_key = aws.create_key(), aws.create_session(), os.urandom(32)
    (folder / "keys").write_text(f"first: {aws.wrap(arn, storage_key)}\n")
    with one_node({**AWS_FOR_CONFLUX, "config.encryption.key-file": folder / "keys"},
                  AWS_REGION=REGION, AWS_ENDPOINT_URL_KMS=aws.url, **session.variables()) as node:
        enveloped, plain = sealed(node, arn), create(node, CONTENT)
        restart(node)
        same([enveloped.fetch().text, plain.fetch().text], [CONTENT, CONTENT])
        same(keks(enveloped), [arn])
        for secret in (CONTENT.encode(), storage_key):
            same(files_with(node.server.data, secret), [])
        same(warnings_of(node), [])
        log = node.server.log_text()
        assert session.secret not in log and session.token not in log


@pytest.mark.long
def test_versions_follow_a_moved_alias(aws: Moto, folder: Path) -> None:
    old_key, new_key = aws.create_key("moved"), aws.create_key()
    (folder / "keys").write_text(plain_line("main", os.urandom(32)))
    with one_node({**AWS_FOR_CONFLUX, **aws.settings,
                   "conflux.encryption.key-file": folder / "keys",
                   "conflux.encryption.default-kek": "aws:alias/moved"},
                  **aws.create_user().variables()) as node:
        config, forgotten, local = sealed(node, None), sealed(node, None), sealed(node, "main")
        ok(config.ask("POST", "/publish", {"content": LATER_CONTENT}))
        same(keks(config) + keks(local), ["aws:alias/moved", "aws:alias/moved", "file:main"])
        same(files_with(node.server.data, CONTENT.encode()), [])
        same(rewrap(config), (0, 2))
        aws.kms("UpdateAlias", AliasName="alias/moved", TargetKeyId=new_key.rpartition("/")[2])
        restart(node)
        same([rewrap(config), rewrap(config)], [(2, 0), (0, 2)])
        same(rewrap(local, kek_id=new_key), (1, 0))
        aws.kms("DisableKey", KeyId=old_key)
        restart(node)
        same([config.fetch().text, local.fetch().text], [LATER_CONTENT, CONTENT])
        refused(forgotten.fetch(), 503, "DisabledException")
        same(["DisabledException" in message for message in warnings_of(node)], [True])
        aws.kms("DeleteAlias", AliasName="alias/moved")
        skipped = ok(node.ask("POST", REWRAP, {"tenant": config.tenant}), 503)["failed"]
        same(["NotFoundException" in version["message"] for version in skipped], [True, True])
        same(rewrap(config, kek_id="file:main"), (2, 0))


@pytest.mark.long
def test_only_the_default_key_warns_when_it_is_missing(aws: Moto) -> None:
    def attempt(kek: str | None) -> Response:
        return node.ask("POST", CONFIGS, {
            "namespace": {"tenant": fresh(), "app": "shop", "env": "prod"}, "name": "app.toml",
            "content": CONTENT, "encryption": {"enabled": True, "kek_id": kek}})

    with one_node({**AWS_FOR_CONFLUX, **aws.settings,
                   "conflux.encryption.default-kek": "aws:alias/deleted"},
                  **aws.create_user().variables()) as node:
        refused(attempt("aws:alias/mistyped"), 400, "NotFoundException")
        for malformed in ("aws:", 'aws:a"b', "alias/shop"):
            refused(attempt(malformed), 400, "aws:alias/NAME")
        same(warnings_of(node), [])
        refused(attempt(None), 400, "NotFoundException")
        same(["alias/deleted" in message for message in warnings_of(node)], [True])


@pytest.mark.long
def test_credentials_alone_do_not_open_the_kms_to_tenants(folder: Path) -> None:
    (folder / "keys").write_text(plain_line("main", os.urandom(32)))
    with listening(lambda _: (500, {})) as kms, one_node(
            {"conflux.enabled": "true", "conflux.encryption.key-file": folder / "keys"},
            AWS_REGION=REGION, AWS_ENDPOINT_URL=kms.url, **UNKNOWN.variables()) as node:
        assert encrypts(node, "main") and not encrypts(node, "aws:alias/shop")
        same(kms.calls, [])


@pytest.mark.long
def test_replaced_credentials_are_used_before_the_old_ones_fail(aws: Moto, folder: Path) -> None:
    def forward(call: Call) -> Reply:
        response = fetch("POST", f"{aws.url}/", call.body, headers=dict(call.headers))
        return response.status, response.json

    def signer() -> str:
        assert encrypts(node, arn)
        return proxy.calls[-1].headers["Authorization"].split("=")[1].split("/")[0]

    arn, old, new = aws.create_key(), aws.create_user(), aws.create_session()
    file = folder / "credentials"
    file.write_text(UNKNOWN.profile() + old.profile("prod"), newline="\r\n")
    with listening(forward) as proxy, one_node(
            {**AWS_FOR_CONFLUX, **aws.settings, "kms.aws.url": proxy.url},
            AWS_SHARED_CREDENTIALS_FILE=file, AWS_PROFILE="prod") as node:
        same(signer(), old.key_id)
        file.write_text(new.profile("prod"))
        becomes(signer, new.key_id, pause_s=0.5)
        file.unlink()
        becomes(lambda: (signer(), ["still work" in message for message in warnings_of(node)]),
                (new.key_id, [True]), pause_s=0.5)
        file.write_text(old.profile("prod"))
        same((signer(), warnings_of(node)), (old.key_id, []))


@pytest.mark.long
def test_storage_key_is_wrapped_rotated_and_watched(aws: Moto, folder: Path) -> None:
    arn, user, first_key = aws.create_key(), aws.create_user(), os.urandom(32)
    first, second = aws.wrap(arn, first_key), aws.wrap(arn, os.urandom(32))
    keys, credentials = folder / "keys", folder / "credentials"
    keys.write_text(plain_line("first", first_key))
    credentials.write_text(user.profile())
    with one_node({**aws.settings, "conflux.enabled": "true", "config.encryption.key-file": keys,
                   "kms.aws.credentials-file": credentials}) as node:
        config = create(node, CONTENT)
        keys.write_text(f"second: {second}\nfirst: {first}\n")
        reload(node)
        node.server.wait_for_log("all stored values are encrypted with the key second")
        keys.write_text(f"second: {second}\n")
        # Nothing makes the node call the KMS, except for its own check.
        credentials.write_text(dataclasses.replace(user, secret=WRONG).profile())
        becomes(lambda: ["in order to restart" in message for message in warnings_of(node)], [True])
        reload(node)
        node.server.wait_for_log("keeping the previous keys")
        same(config.fetch().text, CONTENT)
        # A reload that fails at the KMS does not end the warning about the file.
        for failures, text in ((2, "broken\n"), (3, f"second: {second}\n")):
            keys.write_text(text)
            reload(node)
            becomes(lambda: node.server.log_text().count("keeping the previous keys"), failures)
        credentials.write_text(user.profile())
        becomes(lambda: ["its key file" in message for message in warnings_of(node)], [True])
        reload(node)
        becomes(lambda: warnings_of(node), [])
        restart(node)
        same(config.fetch().text, CONTENT)


@pytest.mark.long
def test_start_names_what_keeps_a_storage_key_wrapped(aws: Moto, folder: Path) -> None:
    arn, variables, file = aws.create_key(), aws.create_user().variables(), folder / "keys"
    key = os.urandom(32)
    good = aws.wrap(arn, key)
    for wrapped, settings, expected_code, cause in (
            (good, CLOSED, 1, "line 1: cannot use AWS KMS: 127.0.0.1:9"),
            (aws.wrap(arn, key, "conflux"), aws.settings, 1, "encryption context muster=storage"),
            (aws.wrap(arn, key[:16]), aws.settings, 2, "has 16 bytes instead of 32"),
            ("aws-kms:", CLOSED, 2, "must be followed by a CiphertextBlob"),
            (f"aws-kms:{base64.b64encode(key).decode()}", CLOSED, 2, "by a CiphertextBlob"),
            (good, {"kms.aws.url": aws.url}, 2, "set kms.aws.region or AWS_REGION"),
            (good, {**CLOSED, "kms.aws.credentials-file": folder / "none"}, 2, "No such file")):
        file.write_text(f"first: {wrapped}\n")
        code, log = failed_start({**settings, "config.encryption.key-file": file}, variables)
        assert code == expected_code and cause in log, (code, cause, log)


@pytest.mark.long
def test_expired_session_warns_without_its_token(folder: Path) -> None:
    def expired(call: Call) -> Reply:
        return 400, {"__type": "ExpiredTokenException",
                     "message": f"Expired: {call.headers['X-Amz-Security-Token']}"}

    file = folder / "credentials"
    file.write_text(UNKNOWN.profile())
    with listening(expired) as kms, one_node({
            **AWS_FOR_CONFLUX, **CLOSED, "kms.aws.url": kms.url,
            "kms.aws.credentials-file": file}) as node:
        assert not encrypts(node, "aws:alias/shop")
        [warning] = warnings_of(node)
        assert "ExpiredTokenException" in warning
        assert UNKNOWN.token not in warning + node.server.log_text()
        # A file that is being rewritten leaves the previous credentials in use.
        file.write_text("")
        assert not encrypts(node, "aws:alias/shop")
        [warning] = warnings_of(node)
        assert "has no profile [default]" in warning
        same([call.headers["X-Amz-Security-Token"] for call in kms.calls], [UNKNOWN.token] * 2)
