"""The routes below the console's page, called without a browser."""

import contextlib
import gzip
import http.client
import json
import re
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest

from apis.console import sources
from apis.console.cluster import MAX_WAIT_S, PASSWORD, Cluster, Node, running
from apis.console.routes import CONFIG, JSON, ask, publish
from harness.support.assertions import wait_equal
from harness.support.consul_api import Api
from harness.support.server import wait_until

RELAYED = re.compile(r"(/nacos)?/v3/(console/|auth/|admin/core/lock/list$|client/lock$)"
                     r"|/muster/v1/(administrators|cluster/|changes|masks|explain/|policies"
                     r"|webhooks)|/v1/")


@pytest.fixture(scope="module")
def unguarded() -> Iterator[Cluster]:
    with running(False) as cluster:
        yield cluster


@pytest.fixture(scope="module")
def guarded() -> Iterator[Cluster]:
    with running(True) as cluster:
        yield cluster


def reading(name: str) -> dict[str, Any]:
    return {"method": "GET", "target": f"{CONFIG}?dataId={name}&groupName=EDGE"}


@contextlib.contextmanager
def watching(node: Node, calls: list[Any], token: str = "") -> Iterator[http.client.HTTPResponse]:
    link = Api(node.console_port, timeout_s=MAX_WAIT_S).send(
        "POST", "/ui/api/watch", {"calls": calls}, {**JSON, "Cookie": f"muster_session={token}"})
    with contextlib.closing(link):
        yield link.getresponse()


def next_event(stream: http.client.HTTPResponse, name: str) -> Any:
    for _ in range(10):
        kind, data, _end = (stream.readline().decode() for _ in range(3))
        assert kind, "the stream has ended"
        if kind == f"event: {name}\n":
            return json.loads(data.removeprefix("data: "))
    raise AssertionError(f"no event {name}")


def test_files_are_confined_and_small(unguarded: Cluster) -> None:
    port = Api(unguarded.nodes[0].console_port)
    packed = 0
    assert (sources.BUILT / "app.js").is_file()
    for file in (each for each in sources.BUILT.rglob("*") if each.is_file()):
        target = f"/ui/{file.relative_to(sources.BUILT)}"
        with contextlib.closing(port.send("GET", target, None, {"Accept-Encoding": "gzip"})) as to:
            answer = to.getresponse()
            body = answer.read()
        packed += 0 if target.endswith(sources.BUNDLE) else len(body)
        assert answer.status == 200, target
        assert gzip.decompress(body) == port.call("GET", target).body, target
        assert answer.headers["X-Content-Type-Options"] == "nosniff", target
        assert answer.headers["Content-Security-Policy"].startswith(
            "default-src 'none'; script-src 'self';"), target
        known = port.call("GET", target, None, {"If-None-Match": answer.headers["ETag"]})
        assert (known.status, known.body) == (304, b""), target
    print(f"board: suite=console console_kb_compressed={packed // 1000}")
    assert packed <= 210_000, f"all pages together have {packed} bytes"
    source = (sources.WEB / "lib/dom.js").read_text()
    plain = port.call("GET", "/ui/lib/dom.js").text
    assert "@typedef" in source and "@typedef" not in plain
    assert port.call("GET", "/ui/../../conf/application.yml").status == 404


def test_bad_calls_get_a_reason(unguarded: Cluster) -> None:
    node, good = unguarded.nodes[0], publish("never")
    for name, body, status, cause in (
            ("call", "{", 400, ""), ("call", "[]", 400, "method"),
            ("call", {**good, "method": "TRACE"}, 400, "method"),
            ("call", {**good, "target": "http://127.0.0.1:1/"}, 400, "target"),
            ("call", {**good, "target": "/%00"}, 400, "malformed"),
            ("call", {**good, "form": {"a": 1}}, 400, "form"),
            ("call", {**good, "body": "x"}, 400, "only one"),
            ("call", {**good, "form": dict.fromkeys(map(str, range(1001)), "")}, 400, "too many"),
            ("call", {**good, "headers": {"Authorization": "x"}}, 400, "headers"),
            ("call", {"method": "POST", "target": CONFIG, "upload": "*"}, 400, "base64"),
            ("call", {"method": "GET", "target": "/v1/kv/a?index=9"}, 400, "blocking queries"),
            ("call", {"method": "PUT", "target": "/v1/session/create", "body": "x" * (2 << 20)},
             413, "too large"),
            ("may", {"calls": [good] * 257}, 400, "256"),
            ("watch", {"calls": [good]}, 400, "only GET"),
            ("watch", {"calls": [reading("a")] * 33}, 400, "32"),
            ("session", {"username": "nacos", "password": "x"}, 400, "authentication is disabled")):
        answer = ask(node, name, body)
        assert answer.status == status and cause in answer.text, f"{str(body)[:99]}: {answer}"
    assert ask(node, "call", reading("never")).json["data"] is None


def test_a_silent_member_holds_up_no_other_call(unguarded: Cluster) -> None:
    calls = [{"method": "GET", "target": target}
             for target in ("/muster/v1/cluster/status", "/nacos/v3/console/server/state")]
    first, silent, _ = unguarded.nodes
    with silent.paused():
        # A page that leaves while its call is under way.
        with watching(first, calls) as stream:
            assert next_event(stream, "answer")["call"] == 1
        with watching(first, calls[:1]) as stream:
            status = json.loads(next_event(stream, "answer")["body"])
        assert len(status["members"]) == 3 and len(status["figures"]) == 2, status
        assert first.running()


def test_only_same_origin_json_is_accepted(guarded: Cluster) -> None:
    node, name = guarded.nodes[0], "edge"
    for headers, status in (({"Content-Type": "text/plain"}, 415), ({}, 415),
                            ({"Content-Type": "application/x-www-form-urlencoded"}, 415),
                            ({**JSON, "Sec-Fetch-Site": "same-site"}, 403),
                            ({**JSON, "Sec-Fetch-Site": "cross-site"}, 403)):
        assert ask(node, "call", publish(name), guarded.token, headers=headers).status == status
    preflight = ask(node, "call", None, method="OPTIONS", headers={
        "Origin": "http://127.0.0.1:1", "Access-Control-Request-Method": "POST"})
    assert preflight.status == 403 and "Access-Control-Allow-Origin" not in preflight.headers
    # The public routes on that port take no cookie.
    direct = Api(node.console_port).call("POST", f"{CONFIG}?dataId={name}&groupName=EDGE&content=x",
                                         None, {"Cookie": f"muster_session={guarded.token}"})
    assert direct.status == 403, direct
    assert ask(node, "call", reading(name), guarded.token).json["data"] is None
    assert ask(node, "call", publish(name), guarded.token).status == 200
    assert ask(node, "call", reading(name), guarded.token).json["data"]["content"] == "a&b=c +%"


def test_no_route_is_more_open_than_at_its_own_port(guarded: Cluster) -> None:
    """Made from the server's tables, so new routes join by themselves."""
    node, user = guarded.nodes[0], "plain"
    guarded.add_user(user, {})
    token = guarded.log_in(user)
    listed = subprocess.check_output([node.binary, "--list-interfaces"], text=True)
    reached = 0
    for api, method, pattern in re.findall(r"^(http|consul) (GET|POST|PUT|DELETE) (\S+)", listed,
                                           re.MULTILINE):
        call = {"method": method, "target": re.sub(r"{.*?}", "x", pattern)}
        # `may` changes nothing, so the administrator can be asked, too.
        admin, plain, nobody = (ask(node, "may", {"calls": [call]}, shown).json[0]
                                for shown in (guarded.token, token, "bad"))
        if not admin:
            assert ask(node, "call", call, guarded.token).status == 404, call
            continue
        reached += 1
        assert RELAYED.match(pattern), call
        for shown, is_admitted in ((token, plain), ("bad", nobody)):
            if not is_admitted:
                assert ask(node, "call", call, shown).status in (401, 403), call
            elif api == "consul":
                assert shown == token and pattern.endswith("/authorize"), call
            else:
                direct = Api(node.port).call(method, call["target"], None,
                                             {"Authorization": f"Bearer {shown}"})
                assert "Code: 40" not in direct.text and direct.status != 401, f"{call}: {direct}"
    assert reached > 80, reached


def test_changes_and_refusals_are_audited(guarded: Cluster) -> None:
    node, user = guarded.nodes[0], "audited"
    guarded.add_user(user, {"public:EDGE:config/mine": "rw", "consul/kv": "rw"})
    token = guarded.log_in(user)
    assert ask(node, "may", {"calls": [publish("mine"), publish("asked")]}, token).json == [
        True, False]
    assert ask(node, "call", publish("mine"), token).status == 200
    assert ask(node, "call", publish("theirs"), token).status == 403
    assert ask(node, "call", {"method": "PUT", "target": f"/v1/kv/{user}"}, token).json is True

    def recorded() -> set[tuple[str, str]]:
        lines = (node.data / "audit/audit.log").read_text().split("\n")[:-1]  # complete lines
        return {(one["resource"], one["outcome"]) for one in map(json.loads, lines)
                if one.get("user") == user and one["door"] == "console"}
    wanted = {("public:EDGE:config/mine", "ok"), ("public:EDGE:config/theirs", "denied"),
              (f"/v1/kv/{user}", "ok")}
    wait_equal(recorded, wanted)


def test_a_denial_is_audited_once(guarded: Cluster) -> None:
    node, user = guarded.nodes[0], "mistaken"
    guarded.add_user(user, {"public:EDGE:config/last": "w"})
    token = guarded.log_in(user)
    assert ask(node, "session", {"username": user, "password": "wrong"}).status == 403
    assert ask(node, "call", publish("denied"), token).status == 403
    # The relay never sees this one, so the listener has to record it.
    foreign = {**JSON, "Sec-Fetch-Site": "cross-site"}
    assert ask(node, "consul-token", {}, method="DELETE", headers=foreign).status == 403
    assert ask(node, "call", publish("last"), token).status == 200
    log = node.data / "audit/audit.log"
    last = re.compile(r"config/denied.*config/last", re.DOTALL)
    wait_until(lambda: last.search(log.read_text()), MAX_WAIT_S, "the last record")
    records = [json.loads(line) for line in log.read_text().split("\n")[:-1]]
    denied = [one["request"] for one in records if one["outcome"] == "denied"
              and (one.get("user") == user or "/ui/api/" in one["request"])]
    assert denied[-3:] == ["POST /nacos/v3/auth/user/login", f"POST {CONFIG}",
                           "DELETE /ui/api/consul-token"], denied
    assert "POST /ui/api/session" not in denied, denied


def test_a_stream_loses_access_with_its_user(guarded: Cluster) -> None:
    cluster, user = guarded, "watcher"
    node = cluster.nodes[0]
    cluster.add_user(user, {"public:EDGE:*": "r"})
    with watching(node, [reading(user)], cluster.log_in(user)) as stream:
        assert stream.headers["Content-Type"] == "text/event-stream"
        assert json.loads(next_event(stream, "answer")["body"])["data"] is None
        cluster.api("POST", CONFIG, publish(user)["form"])
        assert "a&b=c" in next_event(stream, "answer")["body"]
        cluster.api("DELETE", "/nacos/v3/auth/permission",
                    {"role": user, "resource": "public:EDGE:*", "action": "r"})
        assert next_event(stream, "answer")["status"] == 403
        cluster.api("DELETE", "/nacos/v3/auth/user", {"username": user})
        assert b'"user":""' in stream.read()


def test_streams_are_limited_and_do_not_delay_shutdown() -> None:
    with running(False, 1) as cluster, contextlib.ExitStack() as stack:
        node = cluster.nodes[0]
        streams = [stack.enter_context(watching(node, [])) for _ in range(129)]
        assert [one.status for one in streams] == [200] * 128 + [503]
        stack.close()

        def has_a_place() -> bool:
            return stack.enter_context(watching(node, [reading("a")])).status == 200
        wait_until(has_a_place, MAX_WAIT_S, "the places are given back")
        assert node.stop(MAX_WAIT_S) == 0


def test_a_setting_disables_the_console() -> None:
    with running(False, 1, {"console.ui.enabled": "false"}) as cluster:
        node = cluster.nodes[0]
        assert Api(node.console_port).call("GET", "/").status == 404
        assert ask(node, "call", publish("closed")).status == 404
        assert "has no console" in Api(node.port).call("GET", "/").text
        assert Api(node.port).call("GET", "/nacos/index.html").status == 404
        assert node.ports.api.call("GET", "/ui/").status == 404
        state = Api(node.port).call("GET", "/nacos/v3/console/server/state").text
        assert '"console_ui_enabled":"false"' in state, state


def test_one_guarded_api_guards_the_whole_console() -> None:
    with running(False, 1, {"core.auth.console.enabled": "true"}) as cluster:
        node = cluster.nodes[0]
        cluster.api("POST", "/nacos/v3/auth/user/admin", {"password": PASSWORD})
        for target in ("/muster/v1/cluster/status", "/v1/session/list"):
            call = {"method": "GET", "target": target}
            assert ask(node, "call", call).status in (401, 403), target
            assert ask(node, "call", call, cluster.log_in("nacos")).status == 200, target
