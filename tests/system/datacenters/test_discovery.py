"""What the clients of one datacenter see of another one."""

import contextlib
import hashlib
import itertools
import json

import pytest

from harness.support.consul_api import MAX_WAIT_S, Api
from harness.support.grpc_connection import GrpcConnection
from harness.support.grpc_pushes import PushedConnection
from harness.support.http_client import receive
from system.datacenters.world import Node, World, becomes, datacenters

pytestmark = pytest.mark.usefixtures("network_namespaces")

APOLLO_TOKEN = "a-token-for-the-open-api"
CONFLUX_CONFIG = "/api/v1/configs/acme/shop/prod/db.toml"
RELEASED = ("apollo", "acme")


def pushed(client: PushedConnection, kind: str) -> list[dict]:
    """The pushes since the last call."""
    client.wait(0.2)
    taken, client.pushes = client.pushes, []
    return [body for each, body in taken if each == kind]


def check_nacos_instances(world: World) -> None:
    one, two = world["dc1"], world["dc2"]
    client = PushedConnection(one.server.host, one.server.sdk_port, MAX_WAIT_S, "naming")
    with contextlib.closing(client):
        client.call("SubscribeServiceRequest", {
            "namespace": "public", "groupName": "DEFAULT_GROUP", "clusters": "",
            "serviceName": "web", "subscribe": True})
        two.register("web", "127.0.2.1")
        becomes(lambda: [host["ip"] for push in pushed(client, "NotifySubscriberRequest")[-1:]
                         for host in push["serviceInfo"]["hosts"]], ["127.0.2.1"])
    one.register("web", "127.0.1.1")
    becomes(lambda: one.hosts("web"), ["127.0.1.1"])
    for mode, listed in (("merge", ["127.0.1.1", "127.0.2.1@dc2"]), ("off", ["127.0.1.1"])):
        one.call("PUT", "/nacos/v1/ns/service", serviceName="web", protectThreshold=0,
                 metadata=json.dumps({"muster.federation": mode}))
        becomes(lambda: one.hosts("web"), listed)
    one.register("web", "127.0.1.1", method="DELETE")
    becomes(lambda: one.hosts("web"), [])
    two.consul.put("/v1/agent/service/register", {"Name": "db", "Address": "127.0.2.2", "Port": 5})
    becomes(lambda: one.hosts("db"), ["127.0.2.2@dc2"])
    assert "db" not in one.consul.get("/v1/catalog/services")


def check_blocking_queries(world: World) -> None:
    one, two = world["dc1"], world["dc2"]
    path = "/v1/health/service/cache?dc=dc2"
    for method, count in (("POST", 1), ("DELETE", 0)):
        waiting = one.consul.send("GET", f"{path}&index={one.consul.ok('GET', path).index}")
        two.register("cache", "127.0.2.3", method=method)
        assert len(receive(waiting).json) == count

    assert "export --requests" in one.consul.call("PUT", "/v1/kv/k?dc=dc2", "old").text
    for node in (one, two):
        node.federation("export", "--requests")
    path = "/v1/kv/a%20b%3F?dc=dc2"
    becomes(lambda: one.consul.call("PUT", path, "old").status, 200)
    waiting = one.consul.send("GET", f"{path}&raw&index={one.consul.ok('GET', path).index}")
    two.consul.put("/v1/kv/a%20b%3F", b"\xff\0new")
    assert receive(waiting).body == b"\xff\0new"
    assert one.consul.call("GET", "/v1/kv/a%20b%3F").status == 404


def check_configs(world: World) -> None:
    one, two = world["dc1"], world["dc2"]
    two.call("POST", "/nacos/v1/console/namespaces", customNamespaceId="shop", namespaceName="Shop")
    two.write("shop", "a", "old")
    two.federation("export", "--configs", "shop")
    becomes(lambda: one.configs("shop"), {"a": "old"})
    assert "Shop" in json.dumps(one.call("GET", "/nacos/v1/console/namespaces"))
    with contextlib.closing(PushedConnection(one.server.host, one.server.sdk_port)) as client:
        client.call("ConfigBatchListenRequest", {"listen": True, "configListenContexts": [
            {"tenant": "shop", "group": "a", "dataId": "a",
             "md5": hashlib.md5(b"old").hexdigest()}]})
        two.write("shop", "a", "新")
        becomes(lambda: bool(pushed(client, "ConfigChangeNotifyRequest")), True)
    assert one.configs("shop") == {"a": "新"}
    for content in ("mine", ""):
        status, text = one.publish("shop", "a", content)
        assert status != 200 and "home datacenter, dc2" in text, text

    where = {"tenant": "shop", "group": "a", "dataId": "a"}
    with contextlib.closing(Api(8848, host=two.server.host).send(
            "POST", "/nacos/v1/cs/configs?tenant=shop&group=a&dataId=a&content=beta", None,
            {"betaIps": "10.99.0.254"})) as sent:
        assert receive(sent).status == 200
    becomes(lambda: one.call("GET", "/nacos/v1/cs/configs", **where), "beta")
    two.call("DELETE", "/nacos/v1/cs/configs", beta="true", **where)
    becomes(lambda: one.call("GET", "/nacos/v1/cs/configs", **where), "新")


def shared_port(node: Node) -> Api:
    return Api(8080, host=node.server.host)


def call_apollo(node: Node, method: str, path: str, body: object) -> None:
    done = shared_port(node).call(method, f"/openapi/v1{path}", body, {
        "Authorization": APOLLO_TOKEN, "Content-Type": "application/json"})
    assert done.status == 200, done


def create_releases(node: Node) -> None:
    """One config in Apollo and one in Conflux, which `release` changes."""
    call_apollo(node, "POST", "/apps", {"app": {
        "appId": "pay", "name": "pay", "orgId": "o", "orgName": "o", "ownerName": "nacos",
        "ownerEmail": "a@example.com"}})
    done = shared_port(node).call("POST", "/api/v1/mgt/configs", {
        "namespace": {"tenant": "acme", "app": "shop", "env": "prod"}, "name": "db.toml",
        "content": "limit=0"})
    assert done.status == 201, done


def release(node: Node, limit: int) -> None:
    space = "/envs/DEV/apps/pay/clusters/default/namespaces/application"
    call_apollo(node, "PUT", f"{space}/items/limit?createIfNotExists=true", {
        "key": "limit", "value": str(limit), "dataChangeCreatedBy": "nacos",
        "dataChangeLastModifiedBy": "nacos"})
    call_apollo(node, "POST", f"{space}/releases", {"releaseTitle": "next", "releasedBy": "nacos"})
    done = shared_port(node).call("POST", f"{CONFLUX_CONFIG}/publish",
                                  {"content": f"limit={limit}"})
    assert done.status in (200, 201), done


def wait_for_limit(world: World, limit: int) -> None:
    for name, space in itertools.product(world.sites, RELEASED):
        becomes(lambda name=name, space=space: [
            text.strip() for text in (world[name].configs(space) or {}).values()],
            [f"limit={limit}"])


def check_releases(world: World) -> None:
    one, two = world["dc1"], world["dc2"]
    env = {"APOLLO_TOKEN": APOLLO_TOKEN}
    two.federation("export", "--configs", *RELEASED, env=env)
    create_releases(two)
    release(two, 1)
    wait_for_limit(world, 1)
    assert "do not reach Nacos" not in one.run("status")[1] + two.run("status")[1]

    for space in RELEASED:
        one.federation("promote", space, env=env)
    release(two, 2)
    becomes(lambda: two.run("status")[1].count("releases do not reach Nacos clients"), 2)
    create_releases(one)
    release(one, 3)
    wait_for_limit(world, 3)

    for space in RELEASED:
        two.federation("promote", space, env=env)
    wait_for_limit(world, 2)
    becomes(lambda: "do not reach Nacos" in two.run("status")[1], False)


def check_remote_changes(world: World) -> None:
    one, two = world["dc1"], world["dc2"]
    two.register("far", "127.0.2.9")
    becomes(lambda: one.hosts("far"), ["127.0.2.9@dc2"])
    where = {"serviceName": "far", "ip": "127.0.2.9", "port": 80, "enabled": "false"}
    for method, path in (("PUT", "v1/ns"), ("PATCH", "v1/ns"), ("DELETE", "v1/ns"),
                         ("PUT", "v2/ns"), ("PUT", "v3/admin/ns"), ("DELETE", "v3/admin/ns")):
        status, text = one.ask(method, f"/nacos/{path}/instance", **where)
        assert status == 400 and "from the datacenter dc2" in text, (method, path, status, text)
    with contextlib.closing(GrpcConnection(one.server.host, 9848, module="naming")) as sdk:
        _, response = sdk.call("PersistentInstanceRequest", {
            "namespace": "public", "groupName": "DEFAULT_GROUP", "serviceName": "far",
            "type": "deregisterInstance",
            "instance": {"ip": "127.0.2.9", "port": 80, "ephemeral": False}})
    assert response["errorCode"] == 400 and "from the datacenter dc2" in response["message"]
    one.register("far", "127.0.2.9")
    assert one.ask("DELETE", "/nacos/v1/ns/instance", **where) == (200, "ok")


def test_clients_see_the_other_datacenter() -> None:
    with datacenters({"dc1": 1, "dc2": 1}) as world:
        world.link_all()
        for node in (world["dc1"], world["dc2"]):
            node.federation("export", "--services", "public")
        for check in (check_nacos_instances, check_blocking_queries, check_configs,
                      check_remote_changes):
            check(world)
        for server in (world["dc1"].server, world["dc2"].server):
            server.args += ["--apollo.enabled=true", f"--apollo.admin-token={APOLLO_TOKEN}",
                            "--conflux.enabled=true"]
            server.restart()
        check_releases(world)
