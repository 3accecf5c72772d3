"""Outside systems that hear of proposals, and decide on them."""

import json
import threading
from typing import Any

from apis.conflux import shared
from apis.conflux.outside import Call, Reply, listening, signature
from apis.conflux.quick_start import leader_among
from apis.conflux.shared import create, ok, refused
from apis.conflux.webhooks import HOOKS, QUICK, SECRET, guarded_config, hook, propose
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.http_client import Response, fetch, log_in
from harness.support.restoring import replace_by_backup, resume, wait_for_suspension

SIGNATURE = "X-Conflux-Signature-256"


def decision(proposal: str, verb: str, approver: str = "ann") -> bytes:
    return json.dumps({"proposal_id": proposal, "decision": verb, "approver": approver,
                       "comment": "seen"}).encode()


def send(node: Node, proposal: str, verb: str, body: bytes, secret: str = SECRET) -> Response:
    return node.ask("POST", f"/proposals/{proposal}/{verb}", body,
                    headers={SIGNATURE: signature(secret, body)} if secret else {})


def test_an_approval_completes_despite_failed_calls() -> None:
    replies: list[Reply] = [(500, {}), None, (307, {})]
    config = guarded_config(*shared.guarded())
    with listening(lambda _: replies.pop(0) if replies else (200, {})) as outside:
        number = hook(config, outside.url + "/in?team=a")
        proposal = propose(config)
        tries = outside.await_calls("/in?team=a", 4)
        assert len({(call.body, call.headers["X-Conflux-Delivery"]) for call in tries}) == 1
        last = tries[-1]
        assert last.headers[SIGNATURE] == signature(SECRET, last.body)
        assert last.json["proposal_id"] == proposal and config.fetch().text == "n = 1\n"
        ok(send(config.node, proposal, "approve", decision(proposal, "approve")))
        config.await_content("n = 2\n")
        calls = outside.await_calls("/in?team=a", 6)[3:]
        assert [call.json["event_type"] for call in calls] == [
            "PROPOSAL_CREATED", "PROPOSAL_APPROVED", "PROPOSAL_EXECUTED"]
        assert calls[-1].json["proposal"]["history"][1]["actor"] == f"ann (webhook {number})"
        assert not outside.at("/elsewhere")


def test_a_signature_is_good_for_one_decision() -> None:
    node, admin = shared.guarded()
    config, stranger = guarded_config(node, admin), guarded_config(node, admin)
    with listening(lambda _: (200, {})) as outside:
        hook(config, outside.url + "/in")
        hook(config, outside.url, secret_token="chat", event_types=["proposal_executed"])
        hook(stranger, outside.url, secret_token="stranger")
        one, other = propose(config), propose(config, "n = 3\n")
        yes = decision(one, "approve")
        for secret in ("", "wrong", "chat", "stranger"):
            refused(send(node, one, "approve", yes, secret), 401, SIGNATURE)
        refused(send(node, "prop-999999", "approve", yes), 401, SIGNATURE)
        for body in (decision(other, "approve"), decision(one, "reject"), b"", b"[]",
                     outside.await_calls("/in", 1)[0].body):
            refused(send(node, one, "approve", body), 401, "signed body")
        refused(send(node, one, "approve", decision(one, "approve", shared.ADMIN)), 403, "proposer")
        assert ok(send(node, one, "reject", decision(one, "reject")))["status"] == "REJECTED"
        refused(send(node, one, "approve", yes), 409, "REJECTED")
        assert config.fetch().text == "n = 1\n"


def test_a_signature_is_a_credential_in_strict_mode() -> None:
    strict = {"security.mode": "strict", "security.initial-admin-password": shared.PASSWORD}
    with nodes(1, {**shared.settings(), **strict}) as (node,), listening(
            lambda _: (200, {})) as outside:
        config = guarded_config(node, log_in(node.server, shared.ADMIN, shared.PASSWORD))
        hook(config, outside.url)
        proposal = propose(config)
        yes = decision(proposal, "approve")
        for secret in ("", "wrong"):
            refused(send(node, proposal, "approve", yes, secret), 401, SIGNATURE)
        ok(send(node, proposal, "approve", yes))
        config.await_content("n = 2\n")


def test_a_named_webhook_decides_also_without_accounts() -> None:
    config = guarded_config(shared.single())
    with listening(lambda _: (200, {})) as outside:
        hook(config, outside.url, secret_token="other")
        ok(config.ask("PUT", "", {
            "approval_settings": {"required": True, "webhook_id": hook(config, outside.url)}}))
        proposal = propose(config)
        yes = decision(proposal, "approve")
        for secret in ("", "other"):
            refused(send(config.node, proposal, "approve", yes, secret), 401)
        ok(send(config.node, proposal, "approve", yes))
        config.await_content("n = 2\n")


def test_a_slow_target_blocks_no_other_and_retries_are_limited() -> None:
    config = guarded_config(shared.single())
    released = threading.Event()

    def answer(call: Call) -> Reply:
        if call.path == "/slow":
            released.wait(MAX_WAIT_S)
        return 500 if call.path == "/broken" else 200, {}

    with listening(answer) as outside:
        slow = hook(config, outside.url + "/slow")
        hook(config, outside.url + "/quick")
        for _ in range(3):
            propose(config)
        outside.await_calls("/quick", 3)
        assert len(outside.await_calls("/slow", 1)) == 1
        assert f"webhook {slow}:" not in config.node.server.log_path.read_text(), "it timed out"
        released.set()
        outside.await_calls("/slow", 3)
        broken = hook(config, outside.url + "/broken", retry_policy={**QUICK, "max_attempts": 2})
        config.node.server.wait_for_log(
            f"webhook {broken}: PROPOSAL_CREATED of {propose(config)} was not "
            "delivered, giving up")
        assert len(outside.at("/broken")) == 2


def test_calls_stay_within_the_networks() -> None:
    settings = {**shared.SETTINGS, "conflux.webhooks.networks": "127.0.0.2/32"}
    with nodes(1, settings, name="conflux-networks") as (node,), \
            listening(lambda _: (200, {})) as outside:
        config = guarded_config(node)
        refused(node.ask("POST", HOOKS, {"target_url": outside.url}), 400, "webhooks.networks")
        hook(config, f"http://localhost:{outside.port}", retry_policy={"max_attempts": 1})
        propose(config)
        node.server.wait_for_log("none of its addresses is in an allowed network")
        assert not outside.calls


def test_a_2xx_is_final_whatever_follows_it() -> None:
    endings = {"/cut": b"Content-Length: 9\r\n\r\nshort", "/length": b"Content-Length: x\r\n\r\n",
               "/chunks": b"Transfer-Encoding: chunked\r\n\r\nno chunk\r\n",
               "/large": b"\r\n" + b"x" * (2 << 20)}
    config = guarded_config(shared.single())
    with listening(lambda call: b"HTTP/1.1 200 OK\r\n" + endings[call.path]) as outside:
        numbers = [hook(config, outside.url + path) for path in endings]
        proposals = [propose(config), propose(config)]
        # The second call of a webhook starts when the outcome of the first is logged.
        for path in endings:
            assert [call.json["proposal_id"] for call in outside.await_calls(path, 2)] == proposals
        log = config.node.server.log_text()
        assert not [number for number in numbers if f"webhook {number}:" in log], log


def test_unreachable_systems_open_their_breakers_and_use_every_try() -> None:
    closed = "http://127.0.0.1:1"
    settings = {**shared.SETTINGS, "conflux.kms.url": closed, "breaker.failure-threshold": 2,
                "breaker.failure-window-ms": 3_600_000}
    with nodes(1, settings, name="conflux-breakers") as (node,):
        def breakers() -> Any:
            return fetch("GET", node.server.url("/health", "")).ok().json["breakers"]
        for state in ("closed", "open", "open"):
            refused(node.ask("POST", shared.CONFIGS, {
                "namespace": {"tenant": "t", "app": "a", "env": "e"}, "name": "c.toml",
                "content": "n = 1", "encryption": {"enabled": True, "kek_id": "shop"}}),
                503, "Connection refused")
            assert breakers() == {"kms": state}
        config = guarded_config(node)
        hook(config, closed, retry_policy={**QUICK, "max_attempts": 6})
        propose(config)
        node.server.wait_for_log("giving up")
        assert node.server.log_text().count("was not delivered") == 6
        assert breakers() == {"kms": "open", "webhook": "open"}


def test_administrators_manage_webhooks_and_see_no_secret() -> None:
    node, admin = shared.guarded()
    tenant, foreign = create(node, token=admin).tenant, create(node, token=admin)
    developer, boss = (shared.user_of(node, admin, tenant, role)
                       for role in ("developer", "tenant_admin"))
    url = "http://127.0.0.1:1/in"
    webhook = {"tenant": tenant, "name": "desk", "target_url": url}
    refused(node.ask("POST", HOOKS, webhook, token=developer), 403)
    refused(node.ask("POST", HOOKS, {"target_url": url}, token=boss), 403)
    for word, value in (("target_url", "ftp://127.0.0.1"), ("target_url", url + "\r\na: b"),
                        ("event_types", ["PROPOSAL_PENDING"]), ("retry_policy", {"tries": 1}),
                        ("secret", "misspelt")):
        refused(node.ask("POST", HOOKS, {**webhook, word: value}, token=boss), 400, word)
    made = ok(node.ask("POST", "/api/v1" + HOOKS, webhook, token=boss), 201)
    assert len(made.pop("secret_token")) > 40
    refused(node.ask("DELETE", f"{HOOKS}/{hook(foreign, url)}", token=boss), 403)
    assert ok(node.ask("GET", HOOKS, token=boss))["webhooks"] == [made]
    assert ok(node.ask("GET", HOOKS, token=developer))["webhooks"] == []
    ok(node.ask("DELETE", f"{HOOKS}/{made['id']}", token=boss))
    refused(node.ask("DELETE", f"{HOOKS}/{made['id']}", token=boss), 404)


def test_a_new_leader_makes_the_pending_call() -> None:
    members = shared.cluster()
    config = guarded_config(members[0])
    is_killed = threading.Event()

    def answer(_: Call) -> Reply:
        is_killed.wait(MAX_WAIT_S)
        return 200, {}

    with listening(answer) as outside:
        hook(config, outside.url + "/in", event_types=["PROPOSAL_CREATED"])
        proposal = propose(config)
        outside.await_calls("/in", 1)
        leader = leader_among(members)
        with leader.server.killed():
            is_killed.set()
            first, again = outside.await_calls("/in", 2)[:2]
            assert first.body == again.body
        other = next(each for each in members if each is not leader)
        ok(send(other, proposal, "approve", decision(proposal, "approve")))
        config.await_content("n = 2\n")


def test_a_restored_cluster_calls_nobody_until_it_is_resumed() -> None:
    with nodes(1, shared.settings()) as (node,), listening(lambda _: (200, {})) as outside:
        config = guarded_config(node)
        hook(config, outside.url + "/in")
        replace_by_backup(node.server)
        node.server.start()
        proposal = propose(config)
        wait_for_suspension(node.server, "webhooks")
        resume(node.server, "kafka")
        assert not outside.calls
        resume(node.server, "webhooks")
        assert outside.await_calls("/in", 1)[0].json["proposal_id"] == proposal
        wait_for_suspension(node.server, "")
