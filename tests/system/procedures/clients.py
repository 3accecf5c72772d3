"""Clients of every API that stores data. They write all the time, through any running node."""

import contextlib
import dataclasses
import functools
import itertools
import random
import threading
from collections.abc import Callable, Collection, Sequence
from typing import Any

from harness.support.assertions import becomes, in_background
from harness.support.grpc_connection import GrpcConnection
from harness.support.server import wait_until
from system.datacenters.world import Node
from system.procedures.ledger import REMOVED, Ledger
from system.procedures.sites import LOCAL, MAX_WAIT_S, SHARED, Site
from system.upgrade.every_api import CONSUL_TOKEN, apollo, conflux
from system.upgrade.every_api.accounts import ADMIN, PASSWORD, log_in
from system.upgrade.exchanges import Client
from system.upgrade.fixtures import TODAY

PAUSE_S = 0.1
CONFIGS = "/nacos/v1/cs/configs"
APP, TENANT = "shop", "shop-co"
MEMORY = "/api/v1/memory/users/{}/keys"
MEMORY_USERS = 3
REVIEWED, STAGED, APPROVER = "reviewed", "staged", "approver"
# These shared configs are overwritten and removed. All others are written once.
BUSY_KEYS = [f"busy-{number}" for number in range(6)]


class RefusedError(OSError):
    def __init__(self, status: int, text: str) -> None:
        super().__init__(f"{status} {text[:300]}")
        self.status = status


class SingleAttempt(Client):
    """The ledger must know the outcome of each request, so this client repeats none."""

    def write(self, method: str, path: str, body: Any = "", /, **query: Any) -> Any:
        answer = self.call(method, path, body, **query).send(self.node, self.host)
        if answer.status >= 300:
            raise RefusedError(answer.status, answer.text)
        return answer.json if "json" in (answer.headers["Content-Type"] or "") else answer.text


def client_of(site: Site, node: Node, kind: type[Client] = SingleAttempt) -> Client:
    headers = {"Authorization": f"Bearer {site.token}", "X-Consul-Token": CONSUL_TOKEN}
    return kind("nacos", 0, [], "", headers, node.server.host)


def consul(client: Client) -> Client:
    return client.but(api="consul", headers={"X-Consul-Token": CONSUL_TOKEN})


def portal(client: Client) -> Client:
    return client.but(api="shared", prefix="/openapi/v1")


def conflux_api(client: Client) -> Client:
    return client.but(api="shared", prefix="/api/v1")


def prepare(site: Site) -> None:
    """Creates what the clients of a new cluster write into."""
    client = client_of(site, site.nodes[0], Client)
    portal(client).write("POST", "/apps", {"assignAppRoleToSelf": True, "app": {
        "appId": APP, "name": APP, "orgId": "TEST1", "orgName": "Tests", "ownerName": ADMIN,
        "ownerEmail": "owner@example.com", **apollo.BY}})
    conflux_api(client).write("POST", "/sa/tenants", {"name": TENANT, "quotas": {
        "max_configs": 100_000, "max_api_requests_per_minute": 0}})
    if site.binary == TODAY:
        protect(site)


def protect(site: Site) -> None:
    """From now on, the site validates its local Nacos configs and its Conflux configs, and
    one more namespace needs approval."""
    client = client_of(site, site.nodes[0], Client)
    for api, scope in (("nacos", LOCAL), ("conflux", TENANT)):
        client.write("PUT", "/muster/v1/policies/policy",
                     {"formats": [{"pattern": "*", "format": "properties"}]}, api=api, scope=scope)
    if APPROVER not in str(client.write("GET", "/nacos/v3/auth/user/search", username=APPROVER)):
        client.write("POST", "/nacos/v3/auth/user", username=APPROVER, password=PASSWORD)
        client.write("POST", "/nacos/v3/auth/role", username=APPROVER, role=APPROVER)
    client.write("PUT", "/muster/v1/policies/policy", {"approval": {"role": APPROVER, "count": 1}},
                 api="nacos", scope=REVIEWED)


def check_policies(site: Site, key: str) -> None:
    """Every node must refuse an invalid config, whatever the operator has done."""
    for number, node in enumerate(site.nodes if site.binary == TODAY else ()):
        name = f"{key}-{number}"

        def is_refused(at: Node = node, config: str = name) -> bool:
            try:
                publish(client_of(site, at), LOCAL, config, "path=C:\\users")
            except OSError as error:
                return "the policy of" in str(error)
            raise AssertionError(f"{site} has accepted the invalid config {config}")
        wait_until(is_refused, MAX_WAIT_S, f"{site} refuses {name}", PAUSE_S)


def check_changes(site: Site, key: str) -> None:
    """Approves the changes that were pending during the last step, and requests the next.

    A restore can bring back or lose a change, but always together with its effect.
    """
    if site.binary != TODAY:
        return
    first, last = (client_of(site, site.nodes[at], Client) for at in (0, -1))
    approver = last.with_headers({"Authorization": f"Bearer {log_in(last, APPROVER)}"})
    changes = first.write("GET", "/muster/v1/changes", api="nacos", scope=REVIEWED, all=True)
    states = {one["note"]: one["state"] for one in changes["changes"]}
    becomes(lambda: sorted(configs(last, REVIEWED)),
            sorted(name for name, state in states.items() if state == "COMPLETED"))
    for one in changes["changes"]:
        if one["state"] == "PENDING":
            approver.write("POST", f"/muster/v1/changes/{one['id']}/approve")
    becomes(lambda: configs(first, REVIEWED), {name: name for name in states})
    first.write("POST", "/muster/v1/changes", {"content": key, "note": key}, api="nacos",
                scope=REVIEWED, config=f"{key}/{key}")
    direct = last.call("POST", CONFIGS, tenant=REVIEWED, group=key, dataId=key, content=key)
    becomes(lambda: "needs approval" in direct.send(last.node, last.host).text, True)


def check_rollout(site: Site, key: str) -> None:
    """Aborts the rollout that ran during the last step, and starts the next.

    All nodes must serve its candidate exactly while it is open, also after a restore.
    """
    if site.binary != TODAY:
        return
    clients = [client_of(site, node, Client) for node in site.nodes]
    first, scope = clients[0], {"api": "nacos", "scope": STAGED}

    def served() -> set[str]:
        return {str(each.write("GET", CONFIGS, tenant=STAGED, group="G", dataId="a"))
                for each in clients}

    if not configs(first, STAGED):
        first.write("POST", CONFIGS, tenant=STAGED, group="G", dataId="a", content="base")
    for one in first.write("GET", "/muster/v1/changes", **scope)["changes"]:
        if one["stage"] == 1:
            becomes(served, {one["note"]})
        first.write("POST", f"/muster/v1/changes/{one['id']}/abort")
    becomes(served, {"base"})
    plan = {"stages": [{"percent": 100, "bakeSeconds": 86400}], "timedOnly": True}
    first.write("POST", "/muster/v1/changes", {"content": key, "note": key, "rollout": plan},
                config="G/a", **scope)
    becomes(served, {key})
    assert configs(first, STAGED) == {"a": "base"}


def publish(client: Client, space: str, key: str, content: str) -> None:
    """The key is also the group, which spreads the configs over the partitions."""
    client.write("POST" if content else "DELETE", CONFIGS, tenant=space, group=key, dataId=key,
                 content=content)


def configs(client: Client, space: str) -> dict[str, str]:
    found: dict[str, str] = {}
    for number in itertools.count(1):
        page = client.write("GET", CONFIGS, tenant=space, search="accurate", dataId="", group="",
                            pageNo=number, pageSize=500)
        found |= {one["dataId"]: one["content"] for one in page["pageItems"]}
        if number >= page["pagesAvailable"]:
            break
    return found


def publish_by_grpc(client: Client, key: str) -> None:
    # A starting node never registers the connection, which would keep asking until its timeout.
    client.write("GET", "/health/ready")
    with contextlib.closing(GrpcConnection(client.host, 9848)) as connection:
        connection.shown = {"accessToken": client.headers["Authorization"].split()[1]}
        _, response = connection.call("ConfigPublishRequest", {
            "tenant": LOCAL, "group": key, "dataId": key, "content": key})
    if response["resultCode"] != 200:
        raise RefusedError(response["errorCode"], response["message"])


def register(client: Client, site: str, key: str) -> None:
    client.write("POST", "/nacos/v1/ns/instance", serviceName=f"of-{site}", ip="127.0.0.1",
                 port=int(key[1:]), ephemeral=False)


def instances(client: Client, site: str) -> list[str]:
    """Another site's instances are listed too, since there is no local one of that service."""
    found = client.write("GET", "/nacos/v1/ns/instance/list", serviceName=f"of-{site}")
    return [f"k{one['port']}" for one in found["hosts"]]


def release_item(client: Client, key: str) -> None:
    apollo.put_items(portal(client), apollo.namespace(APP), **{key: key})
    apollo.release(portal(client), apollo.namespace(APP), key)


def released_items(client: Client) -> list[str]:
    latest = portal(client).write("GET", f"{apollo.namespace(APP)}/releases/latest")
    return list(latest["configurations"]) if latest else []


def conflux_configs(client: Client) -> list[str]:
    found: list[str] = []
    cursor = {"limit": "1000"}
    while True:
        page = conflux_api(client).write("GET", conflux.CONFIGS, tenant=TENANT, **cursor)
        found += [one["name"] for one in page["configs"]]
        if not page["pagination"]["next_cursor"]:
            return found
        cursor["cursor"] = page["pagination"]["next_cursor"]


def consul_keys(client: Client) -> list[str]:
    """With `stale`, the node responds from its own copy."""
    try:
        return [name[len("data/"):] for name in
                consul(client).write("GET", "/v1/kv/data/", keys="", stale="")]
    except RefusedError as refusal:
        if refusal.status != 404:
            raise
        return []


def memory_keys(client: Client) -> list[str]:
    return [key for user in range(MEMORY_USERS)
            for key in client.but(api="shared").write("GET", MEMORY.format(user))["keys"]]


@dataclasses.dataclass(frozen=True)
class Api:
    """`write(client, site, key)` stores a new key, and `keys(client, site)` lists the stored."""

    write: Callable[[Client, str, str], object]
    keys: Callable[[Client, str], Collection[str]]


def local_configs(client: Client, _: str) -> list[str]:
    return [key for key, content in configs(client, LOCAL).items() if content == key]


APIS = {
    "Nacos configs": Api(lambda to, _, key: publish(to, LOCAL, key, key), local_configs),
    "Nacos configs by gRPC": Api(lambda to, _, key: publish_by_grpc(to, key), local_configs),
    "Nacos instances": Api(register, instances),
    "Consul keys": Api(lambda to, _, key: consul(to).write("PUT", f"/v1/kv/data/{key}", key),
                       lambda at, _: consul_keys(at)),
    "Apollo items": Api(lambda to, _, key: release_item(to, key), lambda at, _: released_items(at)),
    "Conflux configs": Api(lambda to, _, key: conflux.create(conflux_api(to), TENANT, key, key),
                           lambda at, _: conflux_configs(at)),
    "MemQuorum values": Api(lambda to, _, key: to.but(api="shared").write(
        "POST", f"{MEMORY.format(int(key[1:]) % MEMORY_USERS)}/{key}", {"value": key}),
        lambda at, _: memory_keys(at))}


class Clients:
    """Each method that writes makes one request, and returns whether it was acknowledged."""

    def __init__(self, sites: Sequence[Site], ledger: Ledger, seed: int) -> None:
        self._sites, self._ledger, self._random = sites, ledger, random.Random(seed)
        self._numbers = itertools.count(1)
        self._lock = threading.RLock()
        self._last_error = ""

    def running(self) -> contextlib.AbstractContextManager[None]:
        return in_background(self._write_until)

    def paused(self) -> contextlib.AbstractContextManager[object]:
        """Within this block, only the calling thread writes."""
        return self._lock

    def _write_until(self, done: threading.Event) -> None:
        while not done.wait(PAUSE_S):
            with self._lock:
                site = self._random.choice(self._sites)
                if self._random.random() < 0.5:
                    self.write_shared(site)
                else:
                    self.write_local(site, self._random.choice(list(APIS)))

    def _client(self, site: Site, node: Node | None) -> Client:
        return client_of(site, node or self._random.choice(site.running() or site.nodes))

    def write_local(self, site: Site, api: str, node: Node | None = None) -> bool:
        with self._lock:
            key = f"k{next(self._numbers)}"
            try:
                APIS[api].write(self._client(site, node), site.name, key)
            except OSError as error:
                self._last_error = str(error)
                return False
            self._ledger.add_local(site.name, api, key)
            return True

    def write_shared(self, site: Site, node: Node | None = None) -> bool:
        """Only the home should acknowledge it, but the clients try both sites."""
        with self._lock:
            key = content = f"k{next(self._numbers)}"
            if self._random.random() < 0.6:
                key = self._random.choice(BUSY_KEYS)
                content = REMOVED if self._random.random() < 0.2 else content
            try:
                publish(self._client(site, node), SHARED, key, content)
            except OSError as error:
                self._last_error = str(error)
                if not is_certain(error):
                    self._ledger.add_uncertain(key, content)
                return False
            self._ledger.add_shared(site.name, key, content)
            return True

    def _repeat(self, write: Callable[[], bool], what: str) -> None:
        wait_until(write, MAX_WAIT_S, lambda: f"{what}; the last error: {self._last_error}",
                   PAUSE_S)

    def use_every_api(self, site: Site) -> None:
        for api in APIS:
            self._repeat(functools.partial(self.write_local, site, api), f"{site} accepts {api}")

    def change_shared_configs(self, *sites: Site) -> None:
        """Makes several acknowledged writes, at whichever of these sites accepts them."""
        for _ in range(8):
            self._repeat(lambda: any(map(self.write_shared, sites)),
                         f"{' or '.join(map(str, sites))} accepts writes to {SHARED}")


def is_certain(error: OSError) -> bool:
    """Whether the manual's page on consistency promises that the write was not applied."""
    if isinstance(error, RefusedError):
        return error.status < 500 or error.status == 503
    return isinstance(error, ConnectionRefusedError)
