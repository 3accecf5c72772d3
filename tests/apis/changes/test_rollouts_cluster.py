"""A rollout through the loss of the leader, of the majority, and of the whole cluster."""

import contextlib
import functools
import http.client
import json
import threading
from pathlib import Path

import pytest

from apis.apollo.shared import SETTINGS as APOLLO
from apis.apollo.shared import path_of
from apis.changes.fleet import HELD, fleet, nacos_reader, plan, reaches, started
from apis.changes.reviewing import ACCOUNTS, Team
from apis.changes.support import Namespace
from apis.changes.test_apollo import new_app
from apis.changes.test_requests_command_line import musterctl
from harness.support.api_nodes import nodes
from harness.support.assertions import becomes, in_background
from harness.support.grpc_connection import GrpcConnection
from harness.support.http_client import fetch, metric
from harness.support.restoring import replace_by_backup
from harness.support.server import Server, wait_until

RUNNING = 'muster_rollouts{state="running"}'


def test_rollout_survives_the_leader() -> None:
    # An election must not use up the samples for which a rollout waits.
    settings = {**ACCOUNTS, "core.auth.enabled": "false", "storage.partitions": 3,
                "rollouts.sample-interval-ms": 400}
    with nodes(3, settings) as members:
        servers = [node.server for node in members]
        team = wait_until(lambda: Team.of(servers[0]), 60, "the administrator exists")
        space = team.namespace()
        space.publish("a", "old").ok()
        becomes(lambda: [Namespace(each, space.name).read("a") for each in servers], ["old"] * 3)
        alive = list(servers)

        def read(address: str) -> object:
            node = alive[int(address[-1]) % len(alive)]
            return nacos_reader(Namespace(node, space.name))(address)

        with fleet(servers[0], read).running() as apps:
            change = started(team.admin, space.policy, "G/a", content="new",
                             rollout=plan((40, 3600), (100, 1),
                                          services=[f"public/DEFAULT_GROUP/{apps.service}"]))
            becomes(lambda: len(apps.holders("new")), 2)
            assert team.admin.show(change)["rollout"]["stages"][0]["of"] == 5
            leader = wait_until(lambda: next((each for each in servers if metric(each, RUNNING, 0)),
                                             None), 60, "a node directs the rollout")
            alive.remove(leader)
            leader.kill9()
            apps.server, admin = alive[0], team.admin.at(alive[0])
            becomes(lambda: sum(metric(each, RUNNING, 0) for each in alive), 1)
            for address in apps.addresses:
                becomes(functools.partial(apps.instance, "POST", address), None)
            for address in apps.holders("new"):
                apps.instance("DELETE", address)
            reaches(admin, change, "ROLLED_BACK", 1)
            becomes(apps.histories, [["old"]] * 3 + [["old", "new", "old"]] * 2)


def test_drained_member_does_not_stop_the_checks(tmp_path: Path) -> None:
    # Eight samples must outlast the member's pause between two requests to move.
    settings = {**ACCOUNTS, "core.auth.enabled": "false", "storage.partitions": 1,
                "rollouts.sample-interval-ms": 1000}
    with nodes(3, settings) as members, contextlib.ExitStack() as stack:
        server, drained = members[0].server, members[2].server
        team = wait_until(lambda: Team.of(server), 60, "the administrator exists")
        becomes(lambda: team.admin.call("GET", "/cluster/status").text.count('"UP"'), 3)
        staying = GrpcConnection(drained.host, drained.sdk_port)
        stack.callback(staying.close)
        musterctl(team.admin, tmp_path, "member", "drain", drained.address, "--wait")
        space = team.namespace()
        space.publish("a", "old").ok()
        with fleet(server, nacos_reader(space)).running() as apps:
            change = started(team.admin, space.policy, "G/a", content="crash", rollout=HELD)

            def state() -> str:
                stack.callback(GrpcConnection(drained.host, drained.sdk_port).close)
                return str(team.admin.show(change)["state"])

            wait_until(lambda: state() == "ROLLED_BACK", 60, "the change is rolled back", 1)
            assert len(apps.holders("crash")) == 1


@pytest.mark.settings(ACCOUNTS)
def test_restart_goes_on_and_restore_pauses(node: Server) -> None:
    team = Team.of(node)
    space = team.namespace()
    space.publish("a", "old").ok()
    with fleet(node, nacos_reader(space)).running(registers=False) as apps:
        change = started(team.admin, space.policy, "G/a", content="new",
                         rollout={**HELD, "timedOnly": True})
        becomes(lambda: len(apps.holders("new")), 1)
        node.kill9()
        node.start()
        becomes(lambda: metric(node, RUNNING, 0), 1)
        replace_by_backup(node, token=team.admin.token)
        node.start()
        assert "restored" in reaches(team.admin, change, "PAUSED", 1)["history"][-1]["note"]
        team.admin.act("resume", change)
        becomes(lambda: [each["event"] for each in team.admin.show(change)["history"]],
                ["created", "stage_started", "paused", "resumed", "stage_started"])
        assert apps.histories() == [["old"]] * 4 + [["old", "new"]]


def test_apollo_clients_that_only_resume_their_polls_are_there() -> None:
    with nodes(1, {**APOLLO, **ACCOUNTS}) as (node,):
        team, app = Team.of(node.server), new_app(node)
        app.portal.release(path_of(app.name), {"pool": "old"})
        app.portal.put(path_of(app.name), {"pool": "new"})
        pools: dict[str, str] = {}

        def listen(address: str, stop: threading.Event) -> None:
            notification = -1
            while not stop.wait(0.02):
                with contextlib.suppress(OSError, AssertionError, http.client.HTTPException):
                    news = fetch("GET", f"{node.url}/notifications/v2", query={
                        "appId": app.name, "cluster": "default", "ip": address,
                        "notifications": json.dumps([{"namespaceName": "application",
                                                      "notificationId": notification}])}).ok()
                    pools[address] = app.served(query=f"?ip={address}")["pool"]
                    notification = news.json[0]["notificationId"]

        with in_background(*(functools.partial(listen, f"127.9.0.{number}") for number in (1, 2))):
            try:
                becomes(lambda: len(pools), 2)
                change = started(team.admin, team.policy(f"DEV/{app.name}", "apollo"),
                                 "default/application", rollout=HELD)
                becomes(lambda: sorted(pools.values()), ["new", "old"])
                node.server.kill9()
                node.server.start()

                def progress() -> object:
                    shown = team.admin.show(change)
                    evidence = shown["rollout"]["evidence"]
                    return shown["state"], evidence["control"], evidence["bakedSeconds"] > baked + 1

                baked = team.admin.show(change)["rollout"]["evidence"]["bakedSeconds"]
                becomes(progress, ("RUNNING", 1, True))
            finally:
                node.server.kill9()
