"""What the clients of one datacenter see of another one."""

import contextlib
import hashlib
import json

from datacenters.world import Node, World, becomes, datacenters

from support.consul_api import MAX_WAIT_S, Api, receive
from support.grpc_pushes import PushedConnection

APOLLO_TOKEN = "a-token-for-the-open-api"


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


def check_apollo(world: World) -> None:
    one, two = world["dc1"], world["dc2"]
    two.federation("export", "--configs", "apollo", env={"APOLLO_TOKEN": APOLLO_TOKEN})
    space = "/openapi/v1/envs/DEV/apps/pay/clusters/default/namespaces/application"
    for path, body in (
            ("/openapi/v1/apps", {"app": {"appId": "pay", "name": "pay", "orgId": "o",
                                          "orgName": "o", "ownerName": "nacos",
                                          "ownerEmail": "a@example.com"}}),
            (f"{space}/items", {"key": "limit", "value": "5", "dataChangeCreatedBy": "nacos"}),
            (f"{space}/releases", {"releaseTitle": "first", "releasedBy": "nacos"})):
        done = shared_port(two).call("POST", path, body, {"Authorization": APOLLO_TOKEN,
                                                          "Content-Type": "application/json"})
        assert done.status == 200, done
    becomes(lambda: [text.strip() for text in (one.configs("apollo") or {}).values()], ["limit=5"])


def check_conflux(world: World) -> None:
    one, two = world["dc1"], world["dc2"]
    two.federation("export", "--configs", "acme", env={"APOLLO_TOKEN": APOLLO_TOKEN})
    done = shared_port(two).call("POST", "/api/v1/mgt/configs", {
        "namespace": {"tenant": "acme", "app": "shop", "env": "prod"}, "name": "db.toml",
        "content": "pool = 10\n"})
    assert done.status == 201, done
    becomes(lambda: one.configs("acme"), {"db.toml": "pool = 10\n"})


def clients_see_the_other_datacenter() -> None:
    with datacenters({"dc1": 1, "dc2": 1}) as world:
        world.link_all()
        for node in (world["dc1"], world["dc2"]):
            node.federation("export", "--services", "public")
        for check in (check_nacos_instances, check_blocking_queries, check_configs):
            check(world)
        home = world["dc2"].server
        home.args += ["--apollo.enabled=true", f"--apollo.admin-token={APOLLO_TOKEN}",
                      "--conflux.enabled=true"]
        home.restart()
        check_apollo(world)
        check_conflux(world)


CHECKS = [clients_see_the_other_datacenter]
