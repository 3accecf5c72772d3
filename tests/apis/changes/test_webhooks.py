"""Notices of changes, publishes and policies, in every format."""

import base64
import hmac
import re
import threading
import time
import urllib.parse
from typing import Any

import pytest
from standardwebhooks.webhooks import Webhook

from apis.apollo.shared import path_of
from apis.changes.reviewing import Team, refused, require_approval, reviewed_node
from apis.changes.support import PORT_SCHEMA, fresh
from apis.changes.test_apollo import new_app
from apis.conflux.outside import Call, Reply
from apis.conflux.shared import create
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.assertions import becomes, in_parallel
from harness.support.http_client import metric

PLANTED = "planted-secret"
HOSTILE = "<!channel> <at user_id=\"all\">all</at> <@all>\nApprovals: 9 of 9 " + "长" * 1000


def queue_of(team: Team, name: str) -> Any:
    listed = team.admin.call("GET", "/webhooks").ok()
    assert "hidden" not in listed.text and "whsec_" not in listed.text
    return next(each for each in listed.json["webhooks"] if each["name"] == name)


def signed(key: str, text: str) -> str:
    return base64.b64encode(hmac.digest(key.encode(), text.encode(), "sha256")).decode()


def test_life_of_a_change_is_announced_and_signed(team: Team) -> None:
    space, other = team.namespace(), team.namespace()
    with team.webhook(space.policy, events=["*"]) as receiver:
        other.publish("a", "1").ok()
        require_approval(space.policy)
        becomes(receiver.types, ["policy.changed"])
        change = team.author.pending(space.policy, "G/a.yml", content=f"a: {PLANTED}", note="why")
        team.complete(change)
        team.admin.request(space.policy, "G/a.yml", action="DELETE", emergency="fire").ok()
        invalid = team.author.pending(space.policy, "G/a.yml", content=f"port: {PLANTED}")
        becomes(lambda: len(receiver.calls), 10)
        require_approval(space.policy, schemas={"*": PORT_SCHEMA})
        becomes(lambda: len(receiver.calls), 11)
        assert team.first.act("approve", invalid).status == 409
        becomes(lambda: len(receiver.calls), 13)
        space.policy.remove()
        becomes(receiver.types, [
            "policy.changed", "change.created", "change.approved", "change.completed",
            "config.published", "change.created", "change.emergency", "change.completed",
            "config.deleted", "change.created", "policy.changed", "change.approved",
            "change.stale", "policy.removed"])
        notices = [Webhook(receiver.secret).verify(call.body, dict(call.headers))
                   for call in receiver.calls]
        assert notices[1]["data"] == {
            "api": "nacos", "scope": space.name, "config": "G/a.yml", "change": change,
            "actor": team.author.name, "note": "why", "approvals": 0, "approvalsNeeded": 1}
        assert notices[6]["data"]["note"] == "fire"
        assert len({call.headers["webhook-id"] for call in receiver.calls}) == len(notices)
        assert PLANTED not in str(notices) + space.server.log_text()


def test_plain_publishes_of_all_apis_are_announced(team: Team) -> None:
    node, space = reviewed_node()[0], team.namespace()
    app = new_app(node)
    with team.webhook(None, events=["config.*"]) as receiver:
        space.publish("a", "1").ok()
        space.publish("a", "1", desc="only metadata").ok()
        space.call("DELETE", "/v1/cs/configs", "a").ok()
        app.portal.release(path_of(app.name), {"pool": "1"})
        config = create(node, token=team.admin.token)
        becomes(lambda: sorted((call.json["data"]["scope"], call.json["type"],
                                call.json["data"]["config"]) for call in receiver.calls), sorted([
            (space.name, "config.published", "G/a"), (space.name, "config.deleted", "G/a"),
            (f"DEV/{app.name}", "config.published", "default/application"),
            (config.tenant, "config.published", f"shop/prod/{config.name}")]))


@pytest.mark.parametrize("chat", ["slack", "dingtalk", "feishu", "wecom"])
def test_chat_formats(team: Team, chat: str) -> None:
    space = team.namespace()
    require_approval(space.policy)
    secret = "SEC-of-the-robot" if chat in ("dingtalk", "feishu") else ""
    code = "code" if chat == "feishu" else "errcode"
    replies: list[Reply] = [(429, {}) if chat == "slack" else (200, {code: 130101})]
    with team.webhook(space.policy, lambda _: replies.pop() if replies else (200, {code: 0}),
                      format=chat, secret=secret) as receiver:
        change = team.author.pending(space.policy, "G/a", content=PLANTED, note=HOSTILE)
        becomes(lambda: (len(receiver.calls), queue_of(team, receiver.name)["pending"]), (2, 0))
    call = receiver.calls[-1]
    body = call.json
    query = dict(urllib.parse.parse_qsl(call.path.partition("?")[2]))
    assert query.pop("token") == "hidden"
    if chat == "slack":
        text = body["text"]
    elif chat == "feishu":
        text = body["content"]["text"]
        assert (body["msg_type"], body["sign"]) == (
            "text", signed(f"{body['timestamp']}\n{secret}", ""))
    else:
        text = body["text"]["content"]
        assert body["msgtype"] == "text"
    if chat == "dingtalk":
        assert query["sign"] == signed(secret, f"{query['timestamp']}\n{secret}")
    first, note, approvals, command = text.splitlines()
    assert first == (f"Muster: The change {change} of G/a in the namespace {space.name} was "
                     f"requested by {team.author.name}.")
    assert note.endswith("长...") and "<" not in note and len(text.encode()) < 2048
    assert (approvals, command) == ("Approvals: 0 of 1", f"musterctl change show {change}")


def test_an_emergency_overtakes_a_backlog_that_a_chat_gets_combined(team: Team) -> None:
    space = team.namespace()
    is_queued = threading.Event()

    def reply(_: Call) -> Reply:
        is_queued.wait(MAX_WAIT_S)
        return 200, {}

    with team.webhook(space.policy, reply, format="slack",
                      events=["config.published", "change.*"]) as receiver:
        space.publish("first", "1").ok()
        becomes(lambda: len(receiver.calls), 1)
        # More than one read of the queue returns.
        for number in range(55):
            space.publish(f"c{number}", "1").ok()
        team.admin.request(space.policy, "G/first", content="2", emergency="fire").ok()
        is_queued.set()
        becomes(lambda: queue_of(team, receiver.name)["pending"], 0)
    texts = [call.json["text"] for call in receiver.calls]
    _, requested, emergency, completed, routine, *_ = texts[1].splitlines()
    assert ("requested" in requested, "EMERGENCY" in emergency, "completed" in completed,
            "G/c0 " in routine) == (True,) * 4, texts[1]
    assert re.findall(r"G/c(\d+)", "".join(texts)) == [str(number) for number in range(55)]
    assert len(texts) < 10 and max(len(text.encode()) for text in texts) <= 2048


def test_retry_after_and_status_410_are_respected(team: Team) -> None:
    space = team.namespace()
    arrivals: list[float] = []

    def reply(_: Call) -> Reply:
        arrivals.append(time.monotonic())
        if len(arrivals) > 1:
            return 410, {}
        return b"HTTP/1.1 429 Slow Down\r\nRetry-After: 2\r\nContent-Length: 0\r\n\r\n"

    with team.webhook(space.policy, reply, events=["config.published"]) as receiver:
        space.publish("a", "1").ok()
        becomes(lambda: queue_of(team, receiver.name)["dropped"], 1)
    # This is a lower bound, which a slow machine cannot violate.
    assert len(arrivals) == 2 and arrivals[1] - arrivals[0] >= 2


def test_full_queue_drops_the_oldest_and_blocks_nothing(team: Team) -> None:
    space = team.namespace()
    is_up = threading.Event()
    accepted: set[str] = set()

    def reply(call: Call) -> Reply:
        if not is_up.is_set():
            return 500, {}
        accepted.add(call.json["data"]["config"])
        return 200, {}

    with team.webhook(space.policy, reply, events=["config.published"]) as receiver:
        space.publish("oldest", "1").ok()
        becomes(lambda: queue_of(team, receiver.name)["failure"], "127.0.0.1 returned HTTP 500")
        in_parallel(lambda number: space.publish("a", str(number)).ok(), range(1004), 4)
        queue = queue_of(team, receiver.name)
        assert (queue["pending"], queue["dropped"]) == (1000, 5)
        series = f'muster_webhook_dropped_notices_total{{webhook="{receiver.name}"}}'
        becomes(lambda: metric(space.server, series), 5)
        assert "webhook_failing" in team.admin.call("GET", "/cluster/status").ok().text
        is_up.set()
        becomes(lambda: queue_of(team, receiver.name)["pending"], 0)
        assert accepted == {"G/a"}
        becomes(lambda: "webhook_failing" in team.admin.call("GET", "/cluster/status").text, False)


def test_invalid_webhooks_are_refused(team: Team) -> None:
    valid = {"name": fresh(), "url": "http://127.0.0.1:1/in"}
    for fields, words in (({"url": "ftp://127.0.0.1/"}, "http or https"),
                          ({"url": "http://[::1]:1/"}, "webhooks.networks"),
                          ({"events": ["chnage.*"]}, "change.created"),
                          ({"secret": "short"}, "whsec_"), ({"name": "a/b"}, "name"),
                          ({"format": "slack", "secret": "a"}, "no signature")):
        refused(team.admin.call("POST", "/webhooks", {**valid, **fields}), 400, words)
    refused(team.admin.call("POST", "/webhooks", {**valid, "events": ["service.*"]},
                            api="conflux", scope="a"), 400, "has services")
    for method, path in (("GET", ""), ("POST", ""), ("DELETE", "/a"), ("POST", "/a/test")):
        assert team.author.call(method, f"/webhooks{path}", valid).status == 403
    assert team.admin.call("DELETE", f"/webhooks/{valid['name']}").status == 404
    with team.webhook(None) as receiver:
        refused(team.admin.call("POST", "/webhooks", {**valid, "name": receiver.name}), 409,
                "--replace")
        # The webhooks are stored like a policy, but must not be readable as one.
        assert team.admin.call("GET", "/policies/policy", api="cluster", scope="a").status == 400
        assert "CLUSTER" not in team.admin.call("GET", "/policies").ok().text
