"""The administration of services, their switches, and checks of persistent instances."""

import json
import select
import socket
from contextlib import closing
from typing import Any

from harness.support.cluster import Cluster
from harness.support.consul_api import consul_node
from harness.support.http_client import log_in
from harness.support.naming_admin import HERE, MAX_WAIT_S, Operator, Port, web_server
from harness.support.server import wait_until
from harness.support.stopping import CheckedServer
from system.cluster.network import Loopback
from system.monitoring.asking import PASSWORD, admin_token

AT: dict[str, Any] = {"serviceName": "web", "ip": HERE, "port": 1}
CLUSTER: dict[str, Any] = {"serviceName": "web", "clusterName": "DEFAULT", "checkPort": 0,
                           "useInstancePort4Check": True, "healthChecker": '{"type":"NONE"}'}


def names(by: Operator, **filters: Any) -> list[str]:
    return [each["name"] for each in by.does("GET", "service/list", **filters)["pageItems"]]


def test_the_old_catalog_responds_like_nacos() -> None:
    with CheckedServer() as node:
        by, services = Operator(node), "/v1/ns/catalog/services"
        for port in (1, 2):
            by.register("web", port, ephemeral=True, healthy=port == 1)
        for number in (-1, 0, 1):
            body = by.does("GET", services, pageNo=number, pageSize=10**6, withInstances=True)
            hosts = json.loads(body)[0]["clusterMap"]["DEFAULT"]["hosts"]
            assert [(each["valid"], each["healthy"]) for each in hosts] == [
                (True, True), (False, False)]
        for pattern, count in ((".*", 1), ("(web|db)", 1), ("w*b", 1), ("[x-z]", 0), ("(", 0)):
            assert by.does("GET", services, serviceNameParam=pattern)["count"] == count, pattern
        first: dict[str, Any] = {"serviceName": "web", "clusterName": "DEFAULT", "pageNo": 0,
                                 "pageSize": 1}
        (one,) = by.does("GET", "/v1/ns/catalog/instances", **first)["list"]
        assert by.does("GET", "/v2/ns/catalog/instances", **first) == {
            "count": 2, "list": [one], "instances": [one]}
        assert by.does("GET", "/v1/ns/service/subscribers", **first)["count"] == 0
        assert by.does("GET", "/v1/ns/catalog/service", **first)["clusters"][0]["useIPPort4Check"]
        assert by.call("GET", services, pageNo="x")[0] == 400
        assert by.call("GET", "service/list", pageNo=0)[0] == 400


def test_a_client_can_list_several_clusters() -> None:
    with CheckedServer() as node:
        by = Operator(node)
        for port, cluster in enumerate("abc", 1):
            by.register("web", port, ephemeral=True, clusterName=cluster)
        wanted: dict[str, Any] = {"serviceName": "web", "clusterName": "a,c"}
        for hosts in (by.does("GET", "/v2/ns/instance/list", **wanted)["hosts"],
                      by.does("GET", "/v3/client/ns/instance/list", **wanted)):
            assert [each["port"] for each in hosts] == [1, 3]
        assert by.call("POST", "instance", ip=HERE, port=4, **wanted)[0] == 400


def test_lists_are_filtered_and_paged() -> None:
    with CheckedServer() as node:
        by = Operator(node)
        for name in ("web", "shop-a", "shop-b"):
            by.does("POST", "service", serviceName=name, ephemeral=True, protectThreshold=0.7)
        for port in (1, 2, 3):
            by.register("web", port, ephemeral=True, healthy=port == 1, enabled=port != 3,
                        metadata="enableClientBeat=true")
        assert names(by, pageSize=2, pageNo=2) == names(by, ignoreEmptyService=True) == ["web"]
        assert names(by, serviceNameParam="h*-b") == ["shop-b"]
        assert names(by, groupNameParam="other") == names(by, namespaceId="other") == []
        assert by.does("GET", "/v1/ns/service/names", expr="@w.b$")["services"] == {
            "public": ["DEFAULT_GROUP@@web"]}
        (web,) = by.does("GET", "/v1/ns/catalog/services", hasIpCount=True)["serviceList"]
        assert (web["ipCount"], web["healthyInstanceCount"], web["triggerFlag"]) == (3, 1, "true")
        page = by.does("GET", "/v3/console/ns/instance/list", serviceName="web", pageSize=2,
                       pageNo=2)
        assert (page["totalCount"], [each["port"] for each in page["pageItems"]]) == (3, [3])
        statuses = by.does("GET", "/v2/ns/instance/statuses/public%23%23web")
        assert f"{HERE}:2_false" in statuses["ips"]
        by.does("PUT", "instance/metadata/batch", serviceName="web", metadata="a=1",
                instances=json.dumps([AT]))
        by.is_refused("instances", "PUT", "instance/metadata/batch", serviceName="web",
                      metadata="a=2", instances="[{")
        assert [each["metadata"].get("a")
                for each in by.does("GET", "instance/list", serviceName="web")] == ["1", None, None]
        selector = {"type": "label", "expression": "CONSUMER.label.a = PROVIDER.label.a"}
        by.does("PUT", "service", serviceName="web", selector=json.dumps(selector))
        assert by.does("GET", "service", serviceName="web")["selector"] == selector


def test_bad_input_changes_nothing() -> None:
    with CheckedServer() as node:
        by = Operator(node)
        by.check_by("web", type="NONE")
        by.register("web", 1)

        def state() -> list[Any]:
            return [by.does("GET", path, serviceName="web") for path in ("service", "ops/switches")]
        before = state()
        for member, wrong in (("path", "/a\r\nb"), ("headers", "a:1\r\nb:2"), ("headers", "a"),
                              ("expectedResponseCode", 7), ("type", "UDP")):
            checker = json.dumps({"type": "HTTP", member: wrong})
            by.is_refused(member, "PUT", "cluster", **CLUSTER | {"healthChecker": checker})
        by.is_refused("checkPort", "PUT", "cluster", **CLUSTER | {"checkPort": 70000})
        by.is_refused("healthy", "PUT", "health/instance", **AT, healthy="maybe")
        by.is_refused("expr", "GET", "/v1/ns/service/names", expr="(")
        for entry, value, cause in (("distroEnabled", "false", "cannot be changed"),
                                    ("pushEnabled", "ture", "neither"), ("checkTimes", "0", "from"),
                                    ("tcpHealthParams", '{"min":1}', "min")):
            by.is_refused(cause, "PUT", "ops/switches", entry=entry, value=value)
        assert state() == before

        # As in Nacos, any word but "true" means persistent. The golden replay cannot show this.
        odd = AT | {"serviceName": "odd"}
        by.does("POST", "/v1/ns/instance", **odd, ephemeral="maybe")
        by.does("DELETE", "/v1/ns/instance", **odd)  # only an ephemeral instance would go
        wait_until(lambda: [each["ephemeral"] for each in by.does(
            "GET", "instance/list", serviceName="odd")] == [False], MAX_WAIT_S, "it is persistent")


def test_overrides_outlive_the_instance_for_their_time() -> None:
    with CheckedServer(settings={"naming.clean.empty-service.expired-time": 0}) as node:
        by = Operator(node)
        by.register("web", 0)
        by.does("PUT", "instance/partial", **AT | {"port": 0}, weight=7)
        by.does("DELETE", "instance", **AT | {"port": 0})
        by.register("plain", 0)
        by.does("DELETE", "instance", serviceName="plain", ip=HERE, port=0)
        wait_until(lambda: "plain" not in names(by), MAX_WAIT_S, "an empty service goes")
        by.register("web", 0)
        assert by.does("GET", "instance", **AT | {"port": 0})["weight"] == 7
        by.does("DELETE", "instance", **AT | {"port": 0})
        node.args.append("--naming.clean.expired-metadata.expired-time=100")
        assert node.stop(MAX_WAIT_S) == 0, node.log_tail()
        node.start()
        wait_until(lambda: not names(by), MAX_WAIT_S / 2, "the service goes with its override")
        by.register("web", 0)
        assert by.does("GET", "instance", **AT | {"port": 0})["weight"] == 1


def test_switches_take_effect_and_persist() -> None:
    with CheckedServer() as node, socket.socket(type=socket.SOCK_DGRAM) as pushes:
        by = Operator(node)
        for entry in ("healthCheckEnabled", "pushEnabled", "lightBeatEnabled",
                      "defaultInstanceEphemeral"):
            by.switch(entry, False)
        by.switch("clientBeatInterval", 7000)
        node.kill9()
        node.start()

        def beat() -> tuple[int, bool]:
            answer = by.does("PUT", "/v1/ns/instance/beat", **AT)
            return answer["clientBeatInterval"], answer["lightBeatEnabled"]
        wait_until(lambda: beat() == (7000, False), MAX_WAIT_S, "the switches are read")
        by.does("POST", "/v1/ns/instance", serviceName="kept", ip=HERE, port=node.port)
        assert not by.does("GET", "service", serviceName="kept")["ephemeral"]

        pushes.bind((HERE, 0))
        by.does("GET", "/v1/ns/instance/list", headers={"User-Agent": "Nacos-Java-Client:v1.4.1"},
                serviceName="web", udpPort=pushes.getsockname()[1], clientIP=HERE)
        times = {f"preserved.{name}": 100
                 for name in ("heart.beat.interval", "heart.beat.timeout", "ip.delete.timeout")}
        by.register("web", 1, ephemeral=True, metadata=json.dumps(times))
        assert beat() == (100, False)

        def is_pushed(within_s: float) -> bool:
            """A subscription that begins late brings the list of that moment."""
            while select.select([pushes], [], [], within_s)[0]:
                if b"news" in pushes.recv(65536):
                    return True
            return False
        assert not is_pushed(0.5)
        by.does("PUT", "instance", **AT, metadata="news=1")
        assert not is_pushed(1)
        assert (by.health("web"), by.targets()) == ([True], 0)
        by.switch("pushEnabled", True)
        assert is_pushed(MAX_WAIT_S)
        by.switch("healthCheckEnabled", True)
        by.sees("web")
        wait_until(lambda: by.targets() == 1, MAX_WAIT_S, "probes go on")


def test_probes_decide_on_health() -> None:
    with CheckedServer() as node, Port() as port, Port() as silent, web_server() as web:
        by = Operator(node)
        by.hurry()
        by.switch("checkTimes", 1)
        silent.listen(1000)
        # One after the other these would take longer than anybody waits here.
        for kind in ("HTTP", "MYSQL"):
            by.check_by(kind, silent.number, type=kind, user="nobody")
            for number in range(30):
                by.register(kind, number)
        by.register("tcp", port.number)
        by.sees("tcp", False)
        port.listen(1000)
        by.sees("tcp", True)
        for healthy, checker in ((False, {"path": "/200"}),
                                 (True, {"path": "200", "headers": "A:b|Key:k"}),
                                 (False, {"path": "/204", "headers": "Key:k"}),
                                 (True, {"path": "/200", "expectedResponseCode": 401})):
            by.check_by("web", web, type="HTTP", **checker)
            by.register("web", 1, healthy=not healthy)
            by.sees("web", healthy)
        by.is_refused("still working", "PUT", "health/instance", **AT, healthy=False)
        by.check_by("web", type="NONE")
        by.does("PUT", "health/instance", **AT, healthy=False)
        assert by.health("web") == [False]
        for kind in ("HTTP", "MYSQL"):
            by.sees(kind, *[False] * 30)
        for kind in ("tcp", "http", "mysql"):
            assert by.metric(f"nacos_monitor {kind}HealthCheck") > 0
        assert node.stop(MAX_WAIT_S) == 0, node.log_tail()
        node.start()
        assert by.health("web") == [False]


def test_probes_stay_in_their_networks() -> None:
    with (CheckedServer(settings={"naming.healthcheck.networks": HERE}) as node,
          Port("127.0.0.2") as outside, Port() as inside):
        by = Operator(node)
        by.hurry()
        outside.listen()
        inside.listen(1000)
        by.register("web", outside.number, "127.0.0.2", healthy=False)
        by.register("web", inside.number, "localhost", healthy=False)
        by.sees("web", False, True)
        assert by.targets() == 1 and not select.select([outside], [], [], 0)[0]


def test_instances_of_consul_stay_its_own() -> None:
    with consul_node("naming", {}) as (node, ports):
        by = Operator(node)
        ports.api.call("PUT", "/v1/catalog/register", {
            "Node": "n", "Address": HERE, "Service": {"ID": "web-7", "Service": "web", "Port": 1}})
        by.sees("web", True)
        for path in ("instance", "/v3/console/ns/instance"):
            by.is_refused("n/web-7", "DELETE", path, **AT)
        by.is_refused("Consul", "PUT", "health/instance", **AT, healthy=False)
        by.does("DELETE", "/v1/ns/instance", **AT)
        by.does("PUT", "instance/partial", **AT, enabled=False)
        assert not by.does("GET", "instance", **AT)["enabled"]


def test_a_poll_with_a_password_gets_pushes() -> None:
    with (CheckedServer(settings={"core.auth.enabled": "true"}) as node,
          socket.socket(type=socket.SOCK_DGRAM) as pushes):
        admin_token(node)
        by = Operator(node, username="nacos", password=PASSWORD)
        pushes.bind((HERE, 0))
        pushes.settimeout(MAX_WAIT_S)
        by.does("GET", "/v1/ns/instance/list", headers={"User-Agent": "Nacos-Java-Client:v1.4.1"},
                serviceName="web", udpPort=pushes.getsockname()[1], clientIP=HERE)
        by.register("web", 1, ephemeral=True, metadata="news=1")
        while b"news" not in pushes.recv(65536):
            pass


def test_accounts_see_and_change_only_their_own() -> None:
    guarded = {f"core.auth.{scope}enabled": "true" for scope in ("", "admin.", "console.")}
    with CheckedServer(settings=guarded) as node:
        admin = Operator(node, accessToken=admin_token(node))
        for name in ("web", "other"):
            admin.check_by(name, type="MYSQL", user="u", pwd="unseen")
        admin.does("POST", "/v3/auth/user", username="ann", password=PASSWORD)
        admin.does("POST", "/v3/auth/role", username="ann", role="reader")
        admin.does("POST", "/v3/auth/permission", role="reader", action="r",
                   resource="public:DEFAULT_GROUP:naming/web")
        ann = Operator(node, accessToken=log_in(node, "ann", PASSWORD))
        assert (names(ann), names(admin)) == (["web"], ["other", "web"])
        assert ann.does("GET", "/v1/ns/service/names")["count"] == 1
        for path in ("service/list", "/v3/console/ns/service/list", "/v1/ns/catalog/services"):
            assert Operator(node).call("GET", path)[0] == 403, path
        for path in ("service", "/v1/ns/service", "/v2/ns/service", "/v1/ns/catalog/service"):
            assert ["unseen" in str(who.does("GET", path, serviceName="web"))
                    for who in (ann, admin)] == [False, True], path
            assert ann.call("GET", path, serviceName="other")[0] == 403, path
        assert ann.call("GET", "/v1/ns/instance/statuses", **AT, key="public##other")[0] == 403
        for path in ("service", "cluster", "instance", "instance/partial", "health/instance",
                     "ops/switches", "ops/log", "/v1/ns/operator/switches", "/v1/ns/cluster",
                     "/v2/ns/health", "/v3/console/ns/service/cluster"):
            assert ann.call("PUT", path, **AT)[0] == 403, path


def test_three_nodes_share_the_checks() -> None:
    count = 60
    with (closing(Loopback(3)) as network,
          closing(Cluster.on_network(network, "naming")) as cluster, Port() as port):
        cluster.start()
        first, *others = everybody = [Operator(node) for node in cluster.nodes]
        wait_until(lambda: all(f"member {other.address} is UP" in node.log_text()
                               for node in cluster.nodes for other in cluster.nodes),
                   MAX_WAIT_S, "all members are up")
        first.hurry()
        first.switch("clientBeatInterval", 7000)
        wait_until(lambda: all(by.does("PUT", "/v1/ns/instance/beat", **AT)["clientBeatInterval"]
                               == 7000 for by in others), MAX_WAIT_S, "all follow the switch")
        first.check_by("web", port.number, type="TCP")
        for number in range(count):
            first.register("web", number)
        for by in everybody:
            by.sees("web", *[False] * count)

        def is_shared(among: list[Operator]) -> bool:
            shares = [by.targets() for by in among]
            return all(shares) and sum(shares) == count
        wait_until(lambda: is_shared(everybody), MAX_WAIT_S, "each has one checker", 0.2)
        first.node.kill9()
        wait_until(lambda: is_shared(others), MAX_WAIT_S, "the others take over", 0.2)
        port.listen(4000)
        for by in others:
            by.sees("web", *[True] * count)
