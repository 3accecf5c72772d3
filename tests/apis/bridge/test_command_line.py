"""`musterctl bridge`, with a second Muster in the place of Nacos."""

import json
from collections.abc import Iterator
from typing import Any

import pytest

from harness.support.http_client import fetch, log_in
from harness.support.server import wait_until
from system.backup.shell import Node, Shell

MAX_WAIT_S = 60
PASSWORD = "Bridge-pässword &1"
CLOSED = "http://127.0.0.1:1"
FOR_AN_HOUR = json.dumps({"preserved.heart.beat.timeout": "3600000",
                          "preserved.ip.delete.timeout": "3600000"})


@pytest.fixture
def shell() -> Iterator[Shell]:
    with Shell() as entered:
        entered.environment["MUSTER_ADDR"] = CLOSED
        yield entered


def start(shell: Shell, *args: str) -> Node:
    """Later commands go to this node."""
    node = shell.node("--storage.partitions=1", *args)
    node.start()
    shell.environment["MUSTER_ADDR"] = node.address
    return node


def bridge(shell: Shell, *words: str, typed: str = "") -> str:
    """The output, with single spaces between its words."""
    return " ".join(shell.does("bridge", *words, typed=typed).split())


def report(shell: Shell, *words: str) -> Any:
    return json.loads(shell.does("bridge", *words, "--output", "json"))


def refusal(shell: Shell, *words: str, code: int = 1) -> str:
    done = shell.tries("bridge", *words)
    assert (done.returncode, done.stdout) == (code, ""), done
    return done.stderr


def wait_for_status(shell: Shell, text: str) -> None:
    wait_until(lambda: text in bridge(shell, "status", "--services"), MAX_WAIT_S,
               lambda: f"{text!r} in {bridge(shell, 'status', '--services')}", 0.2)


def wait_for_config(node: Node, group: str, content: str | None) -> None:
    wait_until(lambda: node.config(group) == content, MAX_WAIT_S, f"{group} is {content!r}", 0.1)


def register(node: Node, service: str, token: str = "") -> None:
    fetch("POST", node.url("/v1/ns/instance"), token=token, form={
        "serviceName": service, "ip": "127.0.0.1", "port": 9, "metadata": FOR_AN_HOUR}).ok()


@pytest.mark.parametrize(("words", "message"), [
    (["add", "old"], "--nacos, --consul or --apollo"),
    (["add", "old", "--nacos", CLOSED, "--consul", CLOSED], "excludes"),
    (["add", "old", "--consul", CLOSED, "--namespace", "dev"], "requires --nacos"),
    (["add", "old", "--nacos", CLOSED, "--no-services", "--no-configs"], "excludes"),
    (["add", "old", "--nacos", CLOSED, "--from-cert", "a.crt"], "requires --from-key"),
    (["add", "old", "--nacos", "http://ann:hunter2@127.0.0.1:1"], "--from-secret-file"),
    (["update", "old", f"{CLOSED}?token=hunter2"], "--from-secret-file"),
    (["cutover", "old", ""], "must not be empty"),
    (["apply", "old"], "either"),
    (["discard", "old", "1", "--all"], "either"),
])
def test_usage_errors(shell: Shell, words: list[str], message: str) -> None:
    error = refusal(shell, *words, code=2)
    assert message in error and "hunter2" not in error


@pytest.mark.parametrize(("flag", "content", "message"), [
    ("--from-secret-file", b"\r\n", "the file is empty"),
    ("--from-secret-file", b"ann\nhunter2\n", "on one line"),
    ("--from-secret-file", b"hunter2\xe4", "not UTF-8"),
    ("--from-ca", b"hunter2", "not a PEM file"),
])
def test_unusable_files(shell: Shell, flag: str, content: bytes, message: str) -> None:
    (shell.folder / "file").write_bytes(content)
    error = refusal(shell, "add", "old", "--consul", CLOSED, flag, "file")
    assert message in error and "hunter2" not in error


def test_a_secret_in_place_of_its_file_is_not_printed(shell: Shell) -> None:
    error = refusal(shell, "add", "old", "--consul", CLOSED, "--from-secret-file", "hunter2")
    assert "no such file" in error and "hunter2" not in error


def test_credentials_and_tls(shell: Shell) -> None:
    shell.does("tls", "init", "--dir", "tls", "--node", "127.0.0.1")
    stem = shell.folder / "tls/127.0.0.1"
    remote = start(shell, "--core.auth.enabled=true", f"--tls.cert={stem}.crt",
                   f"--tls.key={stem}.key", f"--security.initial-admin-password={PASSWORD}")
    register(remote, "web", log_in(remote, "nacos", PASSWORD))
    start(shell, "--bridge.enabled=true")
    ca = (shell.folder / "tls/ca.crt").read_text()
    (shell.folder / "ca").write_text(ca, encoding="utf-16", newline="\r\n")
    source = [f"https://{remote.address}", "--from-user", "nacos"]
    from_file = [*source, "--from-secret-file", "secret"]
    for encoding in ("utf-8-sig", "utf-16"):
        (shell.folder / "secret").write_text(PASSWORD + "\r\n", encoding=encoding)
        preview = report(shell, "add", "old", "--nacos", *from_file, "--from-ca", "ca", "--dry-run")
        assert preview["remoteProviders"] == 1
    assert "certificate" in refusal(shell, "add", "old", "--nacos", *from_file)
    assert bridge(shell, "status") == "There are no bridges."

    bridge(shell, "add", "old", "--nacos", *source, "--from-ca", "ca", typed=PASSWORD + "\n")
    bridge(shell, "update", "old", *from_file, "--from-ca", "ca", "--from-cert", f"{stem}.crt",
           "--from-key", f"{stem}.key")
    (shell.folder / "secret").write_text("hunter2")
    assert "hunter2" not in refusal(shell, "update", "old", *from_file, "--from-ca", "ca")
    wait_for_status(shell, "State: running")
    assert PASSWORD not in str(report(shell, "status"))


def test_services_block_the_removal(shell: Shell) -> None:
    remote = start(shell, "--core.param.check.enabled=false")
    assert "--bridge.enabled=true" in refusal(shell, "status")
    for service in ("web", "mail\x1b[2J"):
        register(remote, service)
    start(shell, "--bridge.enabled=true")
    assert "typo" in refusal(shell, "remove", "typo")
    assert "Services: 2" in bridge(shell, "add", "old", "--nacos", remote.url(""), "--no-configs")
    wait_for_status(shell, "public DEFAULT_GROUP web 1 0")
    filtered = bridge(shell, "status", "old", "--filter", "mail")
    assert r"mail\u001b[2J 1 0" in filtered and " web " not in filtered and "\x1b" not in filtered
    assert "The bridge cannot be removed yet" in filtered
    assert "--force" in refusal(shell, "remove", "old")

    remote.kill9()
    wait_for_status(shell, "State: failing Error:")
    assert "--abandon" in refusal(shell, "remove", "old", "--force", "--timeout", "0")
    assert bridge(shell, "remove", "old", "--abandon") == "The bridge was removed."
    assert report(shell, "status") == {"bridges": []}


def resolve_conflicts(shell: Shell, remote: Node, muster: Node) -> None:
    late = "late: ü\r\n\x1b"
    assert remote.publish("shop", late)
    wait_for_config(remote, "shop", "2")
    wait_for_status(shell, "Conflicts: 1; see `musterctl bridge conflicts old`")
    conflict = report(shell, "conflicts", "old")["conflicts"][0]["id"]
    assert f"{conflict} public shop/key remote reverted" in bridge(shell, "conflicts", "old")
    assert shell.does("bridge", "conflicts", "old", conflict).splitlines() == late.splitlines()
    bridge(shell, "apply", "old", conflict)
    assert muster.config("shop") == late
    wait_for_config(remote, "shop", late)

    assert remote.publish("shop", "later")
    wait_for_config(remote, "shop", late)
    bridge(shell, "discard", "old", "--all")
    assert bridge(shell, "conflicts", "old") == "There are no conflicts."


def test_configs_are_cut_over_and_back(shell: Shell) -> None:
    remote = start(shell)
    assert remote.publish("shop", "1")
    muster = start(shell, "--bridge.enabled=true")
    bridge(shell, "add", "old", "--nacos", f"{CLOSED},{remote.url('')}", "--namespace", "public")
    wait_for_config(muster, "shop", "1")
    wait_for_status(shell, "public remote 1 0")
    assert not muster.publish("shop", "2")
    assert muster.publish("dubbo", "shared by default")
    wait_for_config(remote, "dubbo", "shared by default")
    shell.does("config", "put", "cipher-db", "--group", "shop", "--node", remote.address, typed="x")
    assert "found 1 problem" in shell.tries("bridge", "verify", "old").stderr
    bridge(shell, "update", "old", remote.url(""))
    verified = bridge(shell, "verify", "old")
    assert "Not copied: - public/shop/cipher-db" in verified and "No differences" in verified

    bridge(shell, "cutover", "old", "public")
    assert muster.publish("shop", "2")
    wait_for_config(remote, "shop", "2")
    resolve_conflicts(shell, remote, muster)
    bridge(shell, "cutover", "old", "--undo")
    assert not muster.publish("shop", "3")


def test_a_held_removal_fails_the_verification(shell: Shell) -> None:
    remote = start(shell)
    assert remote.publish("shop", "1")
    muster = start(shell, "--bridge.enabled=true")
    bridge(shell, "add", "old", "--nacos", remote.url(""), "--no-services", "--shared-group", "")
    wait_for_config(muster, "shop", "1")
    wait_for_status(shell, "public remote 1 0")
    assert not muster.publish("dubbo", "not shared")
    shell.does("config", "remove", "key", "--group", "shop", "--node", remote.address)
    wait_for_status(shell, "Held changes: 1")
    failed = shell.tries("bridge", "verify", "old", "--output", "json")
    assert failed.returncode == 1 and json.loads(failed.stdout)["problemCount"] == 1, failed
    assert shell.tries("bridge", "confirm", "old", "public/other").returncode == 1
    assert bridge(shell, "confirm", "old", "public/shop/") == (
        "changes confirmed: 1 (public/shop/key)")
    wait_for_config(muster, "shop", None)
    bridge(shell, "cutover", "old")
    wait_for_status(shell, "Nothing blocks")
    assert bridge(shell, "remove", "old") == "The bridge was removed."
