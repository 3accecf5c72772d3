"""Changes and notices on several nodes, through the loss of the leader and a restore."""

import threading

import pytest

from apis.changes.reviewing import ACCOUNTS, Team, require_approval
from apis.changes.support import Namespace, rejected
from apis.conflux.outside import Call, Reply
from harness.support.api_nodes import nodes
from harness.support.assertions import becomes
from harness.support.http_client import fetch, metric
from harness.support.restoring import replace_by_backup
from harness.support.server import Server, wait_until

GROUPS = [f"group-{number}" for number in range(6)]


def register(server: Server, method: str, service: str) -> None:
    fetch(method, server.url("/v1/ns/instance"), query={
        "serviceName": service, "ip": "127.0.0.1", "port": 1,
        "metadata": '{"preserved.heart.beat.timeout": "600000", '
                    '"preserved.ip.delete.timeout": "600000"}'}).ok()


def hosts(server: Server, service: str) -> object:
    return fetch("GET", server.url("/v1/ns/instance/list"),
                 query={"serviceName": service}).ok().json["hosts"]


def test_changes_and_notices_survive_the_leader() -> None:
    is_up = threading.Event()
    accepted: dict[str, tuple[str, str]] = {}

    def reply(call: Call) -> Reply:
        if not is_up.is_set():
            return 503, {}
        data = call.json["data"]
        accepted[call.headers["webhook-id"]] = (
            call.json["type"], data.get("change") or data["service"])
        return 200, {}

    with nodes(3, {**ACCOUNTS, "core.auth.enabled": "false", "storage.partitions": 3}) as started:
        servers = [node.server for node in started]
        team = wait_until(lambda: Team.of(servers[0]), 60, "the administrator exists")
        author, approver, space = team.author, team.first, team.namespace()
        require_approval(space.policy)
        with team.webhook(None, reply, events=["change.c*", "service.*"]) as receiver:
            for service in ("lost", "restarted"):
                register(servers[0], "POST", service)
            becomes(lambda: all(hosts(each, "lost") for each in servers), True)
            # A node reports an outage only if one of its own samples has found the service healthy.
            rounds = 'muster_job_rounds_total{name="webhook-subscriptions"}'
            before = {each: metric(each, rounds, 0) for each in servers}
            becomes(lambda: all(metric(each, rounds, 0) >= before[each] + 3 for each in servers),
                    True)
            changes = [author.pending(space.policy, f"{group}/a", content=group)
                       for group in GROUPS]
            series = f'muster_webhook_pending_notices{{webhook="{receiver.name}"}}'
            becomes(lambda: sum(metric(each, series, 0) for each in servers), len(changes))
            becomes(lambda: len(receiver.calls) > 2, True)
            leader = next(each for each in servers if metric(each, series, 0))
            survivor = next(each for each in servers if each is not leader)
            for service in ("lost", "restarted"):
                register(survivor, "DELETE", service)
            # A removal reaches the other nodes after its response, so the kill could lose it.
            becomes(lambda: [hosts(each, "lost") for each in servers], [[]] * 3)
            leader.kill9()
            is_up.set()
            becomes(lambda: register(survivor, "POST", "restarted"), None)
            for group, change in zip(GROUPS, changes, strict=True):
                def state(one: str = change) -> str:
                    approver.at(survivor).act("approve", one)
                    return str(approver.at(survivor).show(one)["state"])
                becomes(state, "COMPLETED")
                assert Namespace(survivor, space.name).read("a", group) == group
            expected = [(event, change) for change in changes
                        for event in ("change.created", "change.completed")]
            expected.append(("service.unavailable", "DEFAULT_GROUP/lost"))
            becomes(lambda: sorted(accepted.values()), sorted(expected))
            leader.start()
            register(survivor, "POST", "lost")
            expected.append(("service.recovered", "DEFAULT_GROUP/lost"))
            becomes(lambda: sorted(accepted.values()), sorted(expected))


@pytest.mark.settings(ACCOUNTS)
def test_restore_keeps_changes_and_suspends_webhooks(node: Server) -> None:
    team = Team.of(node)
    space = team.namespace()
    require_approval(space.policy)
    older = team.author.pending(space.policy, "G/a", content="1")
    with team.webhook(space.policy) as receiver:
        replace_by_backup(node, token=team.admin.token)
        node.start()
        rejected(space.publish("a", "2"), "needs approval")
        team.complete(older)
        assert space.read("a") == "1"
        becomes(lambda: "integrations_suspended" in team.admin.call("GET", "/cluster/status").text,
                True)
        assert team.admin.call("POST", f"/webhooks/{receiver.name}/test").status == 409
        assert receiver.types() == []
        team.admin.call("POST", "/cluster/resume").ok()
        becomes(receiver.types, ["change.approved", "change.completed"])
