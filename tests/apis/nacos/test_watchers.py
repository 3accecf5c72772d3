"""Listeners, subscribers and clients as operators see them; the console's port."""

import contextlib
import hashlib
import json
import socket
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from clients.support.accounts import Admin, User, ask, log_in
from harness.support.cluster import three_nodes
from harness.support.connection import Connection
from harness.support.grpc_pushes import PushedConnection
from harness.support.server import SDK_OFFSET, Server, free_port, wait_until
from harness.support.stopping import CheckedServer

MAX_WAIT_S = 60
MD5 = hashlib.md5(b"one").hexdigest()


def get(node: Server, path: str, **parameters: str) -> Any:
    answer = json.loads(ask(node, "GET", path, **parameters))
    return answer if path.startswith("/v1") else answer["data"]


def status(address: str, path: str, **parameters: str) -> int:
    with contextlib.closing(Connection(address, MAX_WAIT_S)) as link:
        return int(link.call("GET", path, **parameters)[0])


def listen(sdk: PushedConnection, space: str, md5: str, on: bool = True) -> None:
    config = {"dataId": "a", "group": "G", "tenant": space, "md5": md5}
    answer = sdk.call("ConfigBatchListenRequest", {"listen": on, "configListenContexts": [config]})
    assert answer[1]["resultCode"] == 200, answer


def check_listeners(asked: Server, streamed: Server, polled: Server) -> None:
    def of_config(**more: str) -> Any:
        return get(asked, "/v3/admin/cs/config/listener", dataId="a", groupName="G",
                   **more)["listenersStatus"]

    def of_client(**more: str) -> Any:
        return get(asked, "/v1/cs/listener", ip="127.0.0.1", **more)["lisentersGroupkeyStatus"]

    ask(polled, "POST", "/v1/cs/configs", dataId="a", group="G", content="one")
    sdk = PushedConnection(streamed.host, streamed.sdk_port, MAX_WAIT_S)
    listen(sdk, "", "old")
    listen(sdk, "dev", "other")
    assert of_config() == {"127.0.0.1": "old"}
    assert of_config(aggregation="false") == ({"127.0.0.1": "old"} if asked is streamed else {})
    listen(sdk, "", MD5)
    assert of_client() == {"a+G+public": MD5}
    assert of_client(tenant="dev") == {"a+G+dev": "other"}
    assert of_client(all="true") == {"a+G+public": MD5, "a+G+dev": "other"}
    with ThreadPoolExecutor() as pool, contextlib.closing(Connection(polled.address, 60)) as link:
        held = pool.submit(link.call, "POST", "/nacos/v1/cs/configs/listener",
                           {"Long-Pulling-Timeout": "40000", "X-Real-IP": "127.0.0.9"},
                           **{"Listening-Configs": f"a\2G\2{MD5}\1"})
        wait_until(lambda: of_config() == {"127.0.0.1": MD5, "127.0.0.9": MD5}, MAX_WAIT_S,
                   "the poll is shown")
        listen(sdk, "", "", on=False)
        assert of_config() == {"127.0.0.9": MD5}
        ask(polled, "POST", "/v1/cs/configs", dataId="a", group="G", content="two")
        held.result()
    wait_until(lambda: of_config() == {}, MAX_WAIT_S, "the answered poll is gone")
    # Nobody reads this client's stream now.
    assert status(asked.address, "/v3/admin/cs/metrics/cluster", ip="127.0.0.1", dataId="a",
                  groupName="G") == 503
    sdk.close()
    wait_until(lambda: not of_client(all="true"), MAX_WAIT_S, "the client has gone")


def check_subscribers(asked: Server, streamed: Server, polled: Server) -> None:
    sdk = PushedConnection(streamed.host, streamed.sdk_port, MAX_WAIT_S, "naming")
    names = {"namespace": "public", "groupName": "G"}
    sdk.call("SubscribeServiceRequest",
             {**names, "serviceName": "db", "subscribe": True, "clusters": "east"})
    sdk.call("InstanceRequest", {**names, "serviceName": "web", "type": "registerInstance",
                                 "instance": {"ip": "127.0.0.5", "port": 80}})
    (client,) = get(asked, "/v3/admin/ns/client/list")
    detail = get(asked, "/v3/admin/ns/client", clientId=client)
    assert (detail["clientType"], detail["version"]) == ("connection", "Nacos-Java-Client:v3.1.0")
    assert [each["serviceName"] for each in
            get(asked, "/v2/ns/client/subscribe/list", clientId=client)] == ["db"]
    wait_until(lambda: [(each["serviceName"], each["publisherInfo"]["ip"]) for each in
                        get(asked, "/v3/admin/ns/client/publish/list", clientId=client)]
               == [("web", "127.0.0.5")], MAX_WAIT_S, "its instance is shown")
    db = {"serviceName": "db", "groupName": "G"}
    with (socket.socket(type=socket.SOCK_DGRAM) as pushes,
          contextlib.closing(Connection(polled.address, MAX_WAIT_S)) as link):
        pushes.bind(("127.0.0.1", 0))
        port = pushes.getsockname()[1]
        link.call("GET", "/v1/ns/instance/list", {"User-Agent": "Nacos-Java-Client:v1.4.1"},
                  udpPort=port, **db)
        rows = get(asked, "/v1/ns/service/subscribers", **db)["subscribers"]
        assert [(each["port"], each["cluster"]) for each in rows] == [(port, ""), (0, "east")]
        page = get(asked, "/v3/console/ns/service/subscribers", pageNo="2", pageSize="1", **db)
        assert (page["totalCount"], [each["port"] for each in page["pageItems"]]) == (2, [0])
        assert [each["clientId"] for each in get(
            asked, "/v3/admin/ns/client/service/subscriber/list", port=str(port), **db)
                ] == [f"127.0.0.1:{port}#true"]
    assert get(asked, "/v1/ns/service/subscribers", serviceName="G@@web")["count"] == 0
    sdk.close()


def test_one_node_shows_its_watchers() -> None:
    with CheckedServer() as node:
        check_listeners(node, node, node)
        check_subscribers(node, node, node)
        ask(node, "POST", "/v1/ns/instance", namespaceId="never-made", serviceName="s",
            ip="127.0.0.5", port="1")
        counts = get(node, "/v1/ns/operator/metrics", onlyStatus="false")
        assert counts["ephemeralIpPortClientCount"] == 1, counts


def test_a_member_shows_the_watchers_of_other_members() -> None:
    with three_nodes() as nodes:
        check_listeners(*nodes)
        check_subscribers(*nodes)
        said = [[get(node, "/v3/admin/ns/client/distro", ip="127.0.0.5",
                     port=str(port))["responsibleServer"] for port in range(1, 60)]
                for node in nodes]
        assert said[0] == said[1] == said[2]
        assert set(said[0]) == {node.address for node in nodes}
        nodes[2].kill9()
        wait_until(lambda: status(nodes[0].address, "/v3/admin/ns/client/list") == 200,
                   MAX_WAIT_S, "a member that is down is not waited for")


def test_users_see_listeners_of_what_they_may_read() -> None:
    with CheckedServer(settings={"core.auth.enabled": "true"}) as node:
        admin = Admin(node).create()
        token = str(log_in(node, admin.add(User("ann"), ("dev:*:*", "r")))["accessToken"])
        sdk = PushedConnection(node.host, node.sdk_port, MAX_WAIT_S)
        sdk.shown = {"accessToken": admin.token()}
        listen(sdk, "", "secret")
        listen(sdk, "dev", "hers")
        assert get(node, "/v3/admin/cs/listener", token=token, ip="127.0.0.1",
                   all="true")["listenersStatus"] == {"a+G+dev": "hers"}
        assert status(node.address, "/v3/admin/cs/listener", ip="127.0.0.1") == 403
        for path in ("cs/config/listener", "cs/metrics/ip", "ns/service/subscribers",
                     "ns/client/list"):
            assert status(node.address, f"/v3/admin/{path}", accessToken=token, tenant="dev",
                          ip="127.0.0.1", dataId="a", groupName="G", serviceName="s") == 403, path
        sdk.close()


def test_a_poll_is_not_notified_after_a_revocation() -> None:
    with CheckedServer(settings={"core.auth.enabled": "true"}) as node:
        admin, reading = Admin(node), ("public:*:*", "r")
        admin.create()
        ann = admin.add(User("ann"), reading)
        headers = {"Long-Pulling-Timeout": "40000",
                   "Authorization": f"Bearer {log_in(node, ann)['accessToken']}"}
        with (ThreadPoolExecutor() as pool,
              contextlib.closing(Connection(node.address, 60)) as link):
            held = pool.submit(link.call, "POST", "/nacos/v1/cs/configs/listener", headers,
                               **{"Listening-Configs": "a\2G\2\1"})
            wait_until(lambda: get(node, "/v3/admin/cs/config/listener", token=admin.token(),
                                   dataId="a", groupName="G")["listenersStatus"],
                       MAX_WAIT_S, "the poll waits")
            admin.revoke(ann, reading)
            ask(node, "POST", "/v1/cs/configs", admin.token(), dataId="a", group="G", content="x")
            assert held.result()[0] == 403, held.result()


def test_side_ports_serve_only_their_routes() -> None:
    port = free_port()
    console = f"127.0.0.1:{port}"
    settings = {"nacos.console.port": port, "nacos.console.contextPath": "/ui",
                "nacos.ai.mcp.registry.enabled": "true",
                "nacos.ai.mcp.registry.port": port + SDK_OFFSET}
    registry = f"127.0.0.1:{port + SDK_OFFSET}"
    with CheckedServer(settings=settings) as node:
        assert status(console, "/ui/v3/console/server/state") == 200
        assert status(console, "/v3/console/cs/config/listener/ip", ip="127.0.0.1") == 200
        for path in ("/v3/admin/ns/client/list", "/v2/ns/service/list", "/actuator/prometheus"):
            assert (status(node.address, path), status(console, path)) == (200, 404), path
        assert (status(registry, "/v0/servers"), status(console, "/v0/servers")) == (200, 404)
        assert status(registry, "/v3/console/server/state") == 404
        with CheckedServer(settings=settings) as second:
            second.wait_for_log(f"cannot open console.port {port};")
