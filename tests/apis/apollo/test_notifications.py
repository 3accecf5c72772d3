"""Polls that are held, and what ends them."""

import contextlib
import http.client
import json
import shutil
import tempfile
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from apis.apollo.clients import associate, homepages, read, status, values
from apis.apollo.releasing import setting
from apis.apollo.shared import ADMIN_TOKEN, SETTINGS, USER, Portal, fresh, path_of
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.commands import run
from harness.support.http_client import metric, receive
from harness.support.server import wait_until

V1 = "/notifications"
V2 = "/notifications/v2"
HELD = "muster_apollo_held_polls"


def poll(app: str, known: dict[str, int], **more: str) -> str:
    names = [{"namespaceName": name, "notificationId": at} for name, at in known.items()]
    return f"{V2}?" + urlencode(
        {"appId": app, "cluster": "default", "notifications": json.dumps(names), **more})


def newest(node: Node, app: str, name: str = "application") -> int:
    return int(node.ask("GET", poll(app, {name: -1})).json[0]["notificationId"])


def hold(node: Node, *targets: str) -> list[http.client.HTTPConnection]:
    """Returns once the node has them all."""
    before = metric(node.server, HELD)
    lines = [node.connect() for _ in targets]
    for line, target in zip(lines, targets, strict=True):
        line.request("GET", target)
    wait_until(lambda: metric(node.server, HELD) == before + len(lines), MAX_WAIT_S, "all are held")
    return lines


def changes(line: http.client.HTTPConnection) -> Any:
    return receive(line).ok().json


def entry(name: str, details: dict[str, int]) -> Any:
    return {"namespaceName": name, "notificationId": max(details.values()),
            "messages": {"details": details}}


def test_changes_are_reported_at_once(node: Node, portal: Portal, app: str) -> None:
    other = portal.new_namespace(app, "other")
    portal.new_cluster(app, "dc")
    portal.release(path_of(app))
    portal.release(path_of(app, other))
    first, second = newest(node, app), newest(node, app, other)
    portal.release(path_of(app, cluster_name="dc"))
    asked = {"Application.properties": -1, "application": first, other: second, "none": -1, "": 0}
    (one,) = node.ask("GET", poll(app, asked, dataCenter="dc")).json
    assert first < second < one["notificationId"]
    assert one == entry("Application", {f"{app}+default+application": first,
                                        f"{app}+dc+application": one["notificationId"]})
    assert len(node.ask("GET", poll(app, {"application": 7, other: 7})).json) == 2
    assert read(node, V1, appId=app, cluster="default", notificationId=first + 9) == {
        "namespaceName": "application", "notificationId": first}


def test_bad_polls_are_refused(node: Node) -> None:
    for text in ("", "nonsense", "[]", "{}", "[1]", '[{"namespaceName":""}]',
                 '[{"namespaceName":"a","notificationId":"x"}]'):
        answer = node.ask("GET", f"{V2}?appId=a&cluster=b&{urlencode({'notifications': text})}")
        assert (answer.status, answer.json["message"]) == (
            400, f"invalid notifications format:{text}"), answer
    assert status(node, V1, cluster="default") == 400
    assert status(node, V1, appId="a") == 400
    assert status(node, V1, appId="a", cluster="b", notificationId="x") == 400
    assert status(node, f"/envs/UAT{V1}", appId="a", cluster="b") == 404


def test_a_release_notifies_the_affected_clients(node: Node, portal: Portal) -> None:
    app, stranger = portal.new_app(), portal.new_app()
    for each in (app, stranger):
        portal.new_namespace(each, "same")
    portal.new_cluster(app, "elsewhere")
    portal.release(path_of(app, "same"))
    known = newest(node, app, "same")
    *many, foreign, old, leaving, of_pro = hold(
        node, *[poll(app, {"application": -1, "SAME": known})] * 20, poll(app, {"same": 2**62}),
        f"{V1}?appId={app}&cluster=c&namespace=same.properties&notificationId={known}",
        poll(app, {"none": -1}), f"/envs/PRO{poll(app, {'same': -1})}")
    held = metric(node.server, HELD)
    leaving.close()
    wait_until(lambda: metric(node.server, HELD) == held - 1, MAX_WAIT_S,
               "a poll ends with its client")
    portal.release(path_of(stranger, "same"))
    portal.release(path_of(stranger))
    portal.release(path_of(app, "same", "elsewhere"))
    portal.release(path_of(app, "same"))
    now = newest(node, app, "same")
    for line in many:
        assert changes(line) == [entry("SAME", {f"{app}+default+same": now})]
    assert changes(foreign)[0]["notificationId"] == now
    assert changes(old) == {"namespaceName": "same", "notificationId": now}
    portal.release(path_of(app, "same", env="PRO"))
    assert changes(of_pro)[0]["notificationId"] > now


def test_ids_of_other_servers_hide_no_release(node: Node, portal: Portal, app: str) -> None:
    portal.release(path_of(app))
    known = newest(node, app)
    # Apollo's ID, one that a C client has clamped, and one of an earlier version.
    for foreign in (5_000_000, 2**31 - 1, 1_700_000_000_000):
        (notification,) = node.ask("GET", poll(app, {"application": foreign})).json
        assert notification["notificationId"] == known
    (line,) = hold(node, poll(app, {"application": known + 5}))
    portal.do("POST", "/server/notification-ids/shorten")
    portal.release(path_of(app))
    assert changes(line)[0]["notificationId"] == known + 1


def test_polls_follow_the_creation_and_deletion_of_a_public_namespace(node: Node,
                                                                      portal: Portal) -> None:
    owner, app, neighbour = portal.new_app(), portal.new_app(), portal.new_app()
    name = fresh("shared")
    key = f"{owner}+default+{name}"
    (line,) = hold(node, poll(app, {name: -1}))
    portal.new_namespace(owner, name, public=True)
    portal.release(path_of(owner, name), {"k": "1"})
    assert changes(line) == [entry(name, {key: newest(node, app, name)})]
    (line,) = hold(node, poll(app, {name: newest(node, app, name)}))
    associate(portal, neighbour, name)
    portal.release(path_of(neighbour, name))
    portal.do("DELETE", f"/apps/{neighbour}/envs/DEV/clusters/default/namespaces/{name}"
              f"?operator={USER}")
    portal.do("DELETE", f"/apps/{owner}/appnamespaces/{name}?operator={USER}")
    assert list(changes(line)[0]["messages"]["details"]) == [key]
    assert status(node, f"/configs/{app}/default/{name}") == 404


def test_a_quiet_poll_ends_with_304(node: Node) -> None:
    with setting(Portal(node), "long.polling.timeout", "1"):
        with contextlib.closing(node.connect(30)) as line:
            line.request("GET", f"/envs/PRO{poll('nobody', {'application': -1})}")
            answer = receive(line)
        assert (answer.status, answer.body) == (304, b"")


def test_any_node_notifies_and_serves(three: list[Node]) -> None:
    app = Portal(three[0]).new_app()
    known = -1
    for turn in range(3):
        (line,) = hold(three[turn - 1], poll(app, {"application": known}))
        Portal(three[turn]).release(path_of(app), {"turn": str(turn)})
        (notification,) = changes(line)
        known = notification["notificationId"]
        assert values(three[turn - 2], f"/configs/{app}/default/application",
                      messages=json.dumps(notification["messages"])) == {"turn": str(turn)}


def test_a_node_without_quorum_serves_only_clients_that_are_not_ahead() -> None:
    with nodes(3, SETTINGS, name="apollo-minority") as (last, stopped, killed):
        app = Portal(last).new_app()
        Portal(last).release(path_of(app), {"k": "v"})
        known = newest(last, app)
        wait_until(lambda: len(homepages(last)) == 3, MAX_WAIT_S, "three are named")
        (line,) = hold(stopped, poll(app, {"application": known}))
        assert stopped.server.stop(MAX_WAIT_S) == 0
        assert receive(line).status == 304
        killed.server.kill9()
        path = f"/configs/{app}/default/application"
        assert values(last, path, messages=json.dumps({"details": {"a": known}})) == {"k": "v"}
        ahead = status(last, path, messages=json.dumps({"details": {"a": 2 * known}}))
        assert ahead == 503, ahead
        assert newest(last, app) == known
        wait_until(lambda: homepages(last) == [f"{last.url}/"], MAX_WAIT_S, "it names only itself")


def test_a_restore_notifies_clients() -> None:
    with (tempfile.TemporaryDirectory() as folder,
          nodes(1, SETTINGS, name="apollo-restored") as (node,)):
        def musterctl(*words: str) -> None:
            run(Path(node.server.binary).with_name("musterctl"), *words, timeout_s=MAX_WAIT_S,
                env={"HOME": folder, "APOLLO_TOKEN": ADMIN_TOKEN}, cwd=folder)

        portal = Portal(node)
        app = portal.new_app()
        path = f"/configs/{app}/default/application"
        portal.release(path_of(app), {"k": "kept"})
        # Instances are written only after the node has published its address.
        read(node, path)
        wait_until(lambda: portal.do("GET", f"{path_of(app)}/instances") == 1, MAX_WAIT_S,
                   "the instance is noted")
        musterctl("backup", "archive", "--node", node.server.address)
        # A burst uses more IDs than seconds pass.
        for number in range(20):
            portal.release(path_of(app), {"k": f"lost {number}"})
        lost = newest(node, app)
        assert node.server.stop(MAX_WAIT_S) == 0
        shutil.rmtree(node.server.data)
        musterctl("restore", "archive", "--data", str(node.server.data))
        node.server.start()
        (notification,) = node.ask("GET", poll(app, {"application": lost})).json
        assert lost < notification["notificationId"] < 2**31
        assert values(node, path, messages=json.dumps(notification["messages"])) == {"k": "kept"}
