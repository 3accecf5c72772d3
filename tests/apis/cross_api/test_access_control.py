"""One API must not be a way around the access control of another."""

import subprocess
from collections.abc import Mapping
from typing import Any

from apis.apollo import nacos_http
from apis.apollo.shared import ADMIN_TOKEN, Portal, path_of
from apis.conflux import webhooks
from apis.conflux.shared import make_admin
from apis.cross_api.full_node import full_node
from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.consul_api import Api, ConsulPorts
from harness.support.naming_admin import Operator
from harness.support.server import CLUSTER_OFFSET, wait_until

MANAGEMENT = "3c9d1b7e-6a42-4f08-b5d3-8e2f7a104c69"
ACCOUNTS = {"core.auth.enabled": "true"}
ACLS = {"consul.acl.enabled": "true", "consul.acl.default-policy": "deny",
        "consul.acl.tokens.initial-management": MANAGEMENT}


def restart(node: Node, ports: ConsulPorts, changes: Mapping[str, object]) -> None:
    nacos_http.restart(node, changes)
    wait_until(ports.api.has_leader, MAX_WAIT_S, "Consul's API answers")


def manager_of(ports: ConsulPorts) -> Api:
    manager = ports.api.but(token=MANAGEMENT)
    wait_until(lambda: manager.call("GET", "/v1/acl/token/self").status == 200, MAX_WAIT_S,
               "the management token exists")
    return manager


def consul_checks_reach_only_health_endpoints(node: Node, consul: Api) -> None:
    config = nacos_http.Config(node, "public", "G", "db")
    config.publish("s3cret")
    main = f"http://{node.server.address}"
    stored = f"{main}/nacos/v1/cs/configs?group=G&dataId=db"
    shutdown = {"HTTP": f"{node.url}/api/v1/admin/shutdown", "Method": "POST"}
    refused: list[dict[str, Any]] = [
        shutdown, {**shutdown, "Header": {"X-Muster-Outbound": [""], "Connection": ["keep-alive"]}},
        {**shutdown, "HTTP": shutdown["HTTP"].replace(node.server.host, "0.0.0.0")},
        {"HTTP": stored}, {"HTTP": stored, "Method": "DELETE"},
        {"HTTP": f"{main}/muster/v1/backup/positions"},
        {"HTTP": f"http://{consul.address}/v1/kv/health"}, {"HTTP": f"{main}/v1/kv/export"}]
    allowed = [{"HTTP": url} for url in (
        f"{main}/health/ready", f"{main}/nacos/v1/console/health/liveness",
        f"{node.url}/actuator/health", f"http://{consul.address}/v1/status/leader",
        f"{main}/v1/status/leader")]
    for number, check in enumerate(refused + allowed):
        consul.put("/v1/agent/check/register", {"Name": f"c{number}", "Interval": "1s", **check})
    wait_until(lambda: all(each["Output"] for each in consul.get("/v1/agent/checks").values()),
               MAX_WAIT_S, "all checks have run", 0.1)
    results = consul.get("/v1/agent/checks")
    for number, check in enumerate(refused + allowed):
        result = results[f"c{number}"]
        if check in allowed:
            assert result["Status"] == "passing", result
        else:
            assert ": 403 " in result["Output"] and "health endpoint" in result["Output"], result
    assert config.content() == "s3cret"


def nacos_checks_reach_only_health_endpoints(node: Node) -> None:
    operator = Operator(node.server)
    operator.hurry()
    operator.check_by("probed", type="HTTP", path="/nacos/v1/ns/service/list?pageNo=1&pageSize=1")
    operator.register("probed", node.server.port)
    operator.sees("probed", False)
    last = operator.does("GET", "instance/probe", serviceName="probed", ip="127.0.0.1",
                         port=node.server.port)["last"]
    assert last["number"] == 403, last
    operator.check_by("probed", type="HTTP", path="/health/ready")
    operator.sees("probed", True)


def test_outgoing_requests_cannot_call_the_node() -> None:
    with full_node({"memquorum.enabled": "true", "conflux.enabled": "true"}) as (node, ports):
        consul_checks_reach_only_health_endpoints(node, ports.api)
        nacos_checks_reach_only_health_endpoints(node)
        config = webhooks.guarded_config(node)
        webhooks.hook(config, f"{node.url}/api/v1/admin/shutdown")
        webhooks.propose(config)
        node.server.wait_for_log("127.0.0.1 returned HTTP 403")
        assert node.server.ready()


def dig(ports: ConsulPorts, service: str, kind: str, domain: str = "svc.muster.local") -> str:
    return subprocess.check_output(
        ["dig", "@127.0.0.1", "-p", str(ports.dns_port), "+time=15", "+short",
         f"{service}.{domain}", kind], text=True, timeout=MAX_WAIT_S)


def test_dns_shows_metadata_only_as_its_api_would() -> None:
    settings = {**ACCOUNTS, **ACLS, "auth.anonymous.read": "public:*:naming/open"}
    with full_node(settings) as (node, ports):
        admin, manager = make_admin(node), manager_of(ports)
        for name in ("open", "closed"):
            # The port must be open, or the health check soon removes the instance from DNS.
            nacos_http.ask(node, "POST", "/v1/ns/instance", {
                "serviceName": name, "ip": "127.0.0.1", "port": str(node.server.port),
                "ephemeral": "false", "metadata": '{"by":"nacos"}'}, admin)
            manager.put("/v1/catalog/register", {"Node": "n", "Address": "127.0.0.3", "Service": {
                "Service": name, "Port": 1, "Meta": {"by": "consul"}}})
        wait_until(lambda: all(len(dig(ports, name, "A").split()) == 2
                               for name in ("open", "closed")), MAX_WAIT_S, "all names resolve")

        def shown() -> list[list[str]]:
            return [[api for api in ("nacos", "consul") if f"by={api}" in dig(ports, name, "TXT")]
                    for name in ("open", "closed")]

        def allow(name: str, rules: str, *others: str) -> None:
            manager.put("/v1/acl/policy", {"Name": name, "Rules": rules + ' { policy = "read" }'})
            manager.put("/v1/acl/token/00000000-0000-0000-0000-000000000002",
                        {"Policies": [{"Name": each} for each in (name, *others)]})

        assert shown() == [["nacos"], []], shown()
        allow("service", 'service "closed"')
        assert shown() == [["nacos"], []], "the instance's node is still hidden"
        allow("node", 'node "n"', "service")
        assert shown() == [["nacos"], ["consul"]], shown()


def test_status_warns_while_acls_hide_all_services_from_dns() -> None:
    with full_node(ACLS) as (node, ports):
        manager = manager_of(ports)
        manager.put("/v1/catalog/register", {
            "Node": "n", "Address": "127.0.0.3", "Service": {"Service": "web"}})

        def warnings() -> list[dict[str, str]]:
            return Api(node.server.port).get("/muster/v1/cluster/status")["figures"][0]["warnings"]

        def use_token(**rules: object) -> str:
            token = manager.put("/v1/acl/token", rules)
            manager.put("/v1/agent/token/dns", {"Token": token["SecretID"]})
            return token["AccessorID"]

        assert not warnings(), "nobody has used the domain"
        assert not dig(ports, "web", "A", "service.consul")
        assert warnings()[0]["runbook"] == "troubleshooting/warnings.md#dns_token_unusable"
        assert "has no DNS token" in warnings()[0]["message"]
        use_token()
        assert "cannot read services and nodes" in warnings()[0]["message"]
        use_token(TemplatedPolicies=[{"TemplateName": "builtin/dns"}])
        assert not warnings()
        manager.put("/v1/acl/policy", {
            "Name": "web",
            "Rules": 'service "web" { policy = "read" } node "n" { policy = "read" }'})
        restricted = use_token(Policies=[{"Name": "web"}])
        assert dig(ports, "web", "A", "service.consul") == "127.0.0.3\n"
        assert not warnings(), "a token can be restricted on purpose"
        manager.ok("DELETE", f"/v1/acl/token/{restricted}")
        assert "does not exist" in warnings()[0]["message"]


def test_keys_and_snapshots_cannot_affect_configs() -> None:
    with full_node({"consul.config-prefix": "other", **ACLS}) as (node, ports):
        manager = manager_of(ports)
        planted = manager.put("/v1/acl/token", {"Policies": [{"Name": "global-management"}]})
        with_token = manager.ok("GET", "/v1/snapshot").body
        manager.ok("DELETE", f"/v1/acl/token/{planted['AccessorID']}")
        manager.put("/v1/kv/nacos/old", "stored before")
        with_key = manager.ok("GET", "/v1/snapshot").body
        nacos_http.Config(node, "public", "G", "db").publish("s3cret")

        restart(node, ports, {**ACCOUNTS, "consul.acl.enabled": "false",
                             "consul.config-prefix": "nacos"})
        anybody = ports.api
        assert anybody.put("/v1/kv/nacos/beside", "an existing tree stays writable")
        anybody.ok("DELETE", "/v1/kv/nacos/?recurse")
        for answer in (anybody.call("PUT", "/v1/kv/nacos/x", "1"), anybody.call(
                "PUT", "/v1/txn", [{"KV": {"Verb": "cas", "Key": "nacos/x", "Index": 0}}])):
            assert answer.status in (403, 409) and "consul.config-prefix" in answer.text, answer
        assert anybody.call("GET", "/v1/kv/nacos/?recurse").status == 404
        assert anybody.call("GET", "/v1/kv/nacos/public/G/db").status == 404
        answer = anybody.call("PUT", "/v1/snapshot", with_token)
        assert answer.status == 403 and "consul.acl.enabled" in answer.text, answer
        anybody.ok("PUT", "/v1/snapshot", with_key)

        restart(node, ports, ACLS)
        node.server.wait_for_log("plain keys exist below nacos/")
        manager_of(ports).ok("DELETE", "/v1/kv/nacos/old")
        assert manager.ok("GET", "/v1/kv/nacos/public/G/db?raw").text == "s3cret"


def test_the_console_does_not_bypass_apollos_token() -> None:
    with full_node({"apollo.enabled": "true", "apollo.admin-token": ADMIN_TOKEN}) as (node, ports):
        console, portal = Api(ports.api.port + CLUSTER_OFFSET), Portal(node)
        path = path_of(portal.new_app())
        portal.put(path, {"password": "s3cret"})

        def is_offered() -> bool:
            answer = console.call(
                "POST", "/ui/api/call", {"method": "GET", "target": f"/openapi/v1{path}"},
                {"Content-Type": "application/json", "Sec-Fetch-Site": "same-origin"})
            assert ("s3cret" in answer.text) == bool(console.get("/ui/api/session")["apolloPort"])
            return "s3cret" in answer.text

        assert not is_offered()
        restart(node, ports, {"apollo.admin-token": ""})
        assert is_offered()
