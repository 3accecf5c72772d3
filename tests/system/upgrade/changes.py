"""A fixture's policies, change requests, staged rollouts and webhooks."""

import json
from collections.abc import Iterable
from typing import Any

from harness.support.server import wait_until
from system.upgrade.every_api import LOOPBACK, accounts, apollo, conflux, nacos
from system.upgrade.exchanges import TIMEOUT_S, Client, Read
from system.upgrade.integrations import CONFIGS, administrator

SETTINGS = {"webhooks.networks": LOOPBACK, "rollouts.sample-interval-ms": 500}
CHANGES, POLICIES, WEBHOOKS = "/muster/v1/changes", "/muster/v1/policies", "/muster/v1/webhooks"
SCHEMA = {"required": ["port"], "properties": {"port": {"type": "integer"}}}
# The addresses that the readers of a staged config declare. The first stage selects one.
READERS = [f"127.9.0.{number}" for number in range(1, 6)]
DAY_S = 86_400


def plan(*stages: tuple[int, int]) -> dict[str, Any]:
    """No instances are judged, because a fixture's clients are gone when a test opens it."""
    return {"stages": [{"percent": percent, "bakeSeconds": seconds} for percent, seconds in stages],
            "timedOnly": True}


def config(space: str, data_id: str) -> dict[str, str]:
    return {"tenant": space, "group": "G", "dataId": data_id}


def request(api: Client, space: str, data_id: str, **body: Any) -> str:
    """Returns the change's path."""
    made = api.write("POST", CHANGES, body, api="nacos", scope=space, config=f"G/{data_id}")
    return f"{CHANGES}/{made['id']}"


def open_change(api: Client, space: str, state: str) -> str:
    """Returns the path of the namespace's only open change in that state."""
    listed = api.write("GET", CHANGES, api="nacos", scope=space)["changes"]
    found = [change["id"] for change in listed if change["state"] == state]
    assert len(found) == 1, f"{space} should have one {state} change: {listed}"
    return f"{CHANGES}/{found[0]}"


def wait_for_state(api: Client, change: str, state: str) -> None:
    api.wait_for(f'"state":"{state}"', change)


def approver(api: Client, tag: str) -> Client:
    """The user of accounts.py has the role that the policy names."""
    return api.with_headers({"Authorization": f"Bearer {accounts.log_in(api, f'{tag}-user')}"})


def readers(api: Client) -> list[Client]:
    return [api.with_headers({"X-Forwarded-For": address}) for address in READERS]


def served(api: Client, tag: str) -> list[str]:
    return [reader.write("GET", CONFIGS, **config(f"{tag}-staged", "running"))
            for reader in readers(api)]


def wait_for_candidates(api: Client, tag: str, count: int) -> None:
    wait_until(lambda: served(api, tag).count("candidate") == count, TIMEOUT_S,
               lambda: f"{count} readers get the candidate: {served(api, tag)}", 0.05)


def write(node: int, tag: str) -> list[Read]:
    reads: list[Read] = []
    api = administrator(node, reads)
    for part in (outage, reviews, refused_copy, nacos_rollouts, apollo_rollout):
        part(api, tag)
    api.read(f"{tag}-reviewed", POLICIES)
    return reads


def outage(api: Client, tag: str) -> None:
    """Nothing listens at the webhook's address, so its notices stay queued."""
    space = f"{tag}-reviewed"
    instance = {"namespaceId": space, "serviceName": "lost", "ip": "127.0.0.1", "port": 1}
    api.write("POST", WEBHOOKS, {"name": tag, "url": f"http://127.0.0.1:{nacos.CLOSED_PORT}/hook",
                                 "events": ["change.*", "service.*"]}, api="nacos", scope=space)
    # Without heartbeats, it is healthy for 15 seconds and then expires.
    api.write("POST", "/nacos/v1/ns/instance", **instance)

    def is_announced() -> bool:
        return any(webhook["name"] == tag and webhook["pending"]
                   for webhook in api.write("GET", WEBHOOKS)["webhooks"])
    wait_until(is_announced, 2 * TIMEOUT_S, "the notice of the outage", 0.5)
    api.read(tag, WEBHOOKS, ignore=("failure",))


def reviews(api: Client, tag: str) -> None:
    space, reviewer = f"{tag}-reviewed", approver(api, tag)
    api.write("PUT", f"{POLICIES}/policy", {
        "schemas": [{"pattern": "*.yml", "schema": json.dumps(SCHEMA)}],
        "formats": [{"pattern": "*.conf", "format": "toml"}],
        "approval": {"role": f"{tag}-role", "count": 1}}, api="nacos", scope=space)
    api.read("*.yml", f"{POLICIES}/policy", api="nacos", scope=space)
    for number, (verb, state) in enumerate((("approve", "COMPLETED"), ("reject", "REJECTED"),
                                            ("", "PENDING")), 1):
        change = request(api, space, "app.yml", content=f"port: {number}", note=f"Port {number}")
        if verb:
            reviewer.write("POST", f"{change}/{verb}", {"note": "Reviewed"})
        api.read(state, change)
    api.read("port: 1", CONFIGS, **config(space, "app.yml"))


def refused_copy(api: Client, tag: str) -> None:
    """The policy does not trust Conflux, whose tenant has the name of the namespace."""
    space, shared = f"{tag}-closed", api.but(api="shared", prefix="/api/v1")
    api.write("PUT", f"{POLICIES}/policy", {}, api="nacos", scope=space)
    shared.write("POST", "/sa/tenants", {"name": space})
    held = conflux.create(shared, space, "held.txt", "not copied")
    for look in (shared.wait_for, shared.read):
        look("--trust conflux", held)


def nacos_rollouts(api: Client, tag: str) -> None:
    """One stays in its first stage for a day. The other is paused, and has only short stages."""
    space = f"{tag}-staged"
    for data_id in ("running", "paused"):
        api.write("POST", CONFIGS, content="base", **config(space, data_id))
    api.write("PUT", f"{POLICIES}/policy", {"rollout": plan((20, 1), (100, 1))}, api="nacos",
              scope=space)
    paused = request(api, space, "paused", content="resumed")
    api.write("POST", f"{paused}/pause", {"note": "Until the upgrade"})
    running = request(api, space, "running", content="candidate",
                      rollout=plan((20, DAY_S), (100, 1)))
    wait_for_candidates(api, tag, 1)
    for reader, content in zip(readers(api), served(api, tag), strict=True):
        reader.read(content, CONFIGS, **config(space, "running"))
    # A restore pauses every rollout.
    api.read("RUNNING", running, ignore=("evidence",), in_archive=False)
    api.read("Until the upgrade", paused, ignore=("evidence",), in_archive=False)


def apollo_rollout(api: Client, tag: str) -> None:
    """Its only stage has all clients. Apollo and Conflux share a table for their candidates."""
    app, portal = f"{tag}-staged", api.but(api="shared", prefix="/openapi/v1")
    clients, path = api.but(api="shared", headers={}), apollo.namespace(app)
    portal.write("POST", "/apps", {"assignAppRoleToSelf": True, "app": {
        "appId": app, "name": app, "orgId": "TEST1", "orgName": "Tests",
        "ownerName": accounts.ADMIN, "ownerEmail": "owner@example.com", **apollo.BY}})
    apollo.put_items(portal, path, pool="base")
    apollo.release(portal, path, "base")
    apollo.put_items(portal, path, pool="candidate")
    api.write("POST", CHANGES, {"rollout": plan((100, DAY_S))}, api="apollo", scope=f"DEV/{app}",
              config="default/application")
    for look in (clients.wait_for, clients.read):
        look("candidate", f"/configs/{app}/default/application")
    portal.read('"base"', f"{path}/releases/latest")


def expect_in_force(nodes: Iterable[int], tag: str) -> None:
    """Every node enforces the policies and serves the stage, and the leader judges the rollout."""
    members, space = [administrator(node, []) for node in nodes], f"{tag}-reviewed"
    for api in members:
        api.expect_refusal("needs approval", "POST", CONFIGS, content="port: 9",
                           **config(space, "app.yml"))
        api.expect_refusal("/port", "POST", CHANGES, {"content": "port: nine"}, api="nacos",
                           scope=space, config="G/app.yml")
        wait_for_candidates(api, tag, 1)
    running = open_change(members[0], f"{tag}-staged", "RUNNING")

    def evidence() -> Any:
        return members[0].write("GET", running)["rollout"]["evidence"]
    before = evidence()
    wait_until(lambda: evidence() != before, TIMEOUT_S, f"newer evidence than {before}", 0.1)


def finish(node: int, tags: Iterable[str]) -> None:
    """Ends the open Nacos changes, each in another way."""
    api, resumed = administrator(node, []), {}
    for tag in tags:
        reviewed, staged = f"{tag}-reviewed", f"{tag}-staged"
        approver(api, tag).write("POST", f"{open_change(api, reviewed, 'PENDING')}/approve")
        api.wait_for("port: 3", CONFIGS, **config(reviewed, "app.yml"))
        api.write("POST", f"{open_change(api, staged, 'RUNNING')}/abort")
        wait_for_candidates(api, tag, 0)
        resumed[staged] = open_change(api, staged, "PAUSED")
        api.write("POST", f"{resumed[staged]}/resume")
    for staged, change in resumed.items():
        wait_for_state(api, change, "COMPLETED")
        api.wait_for("resumed", CONFIGS, **config(staged, "paused"))
