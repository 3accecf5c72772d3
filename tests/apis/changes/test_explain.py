"""The explanations agree with what real reads get, and show only what the caller may read."""

import contextlib
import hashlib
import json
import socket
from pathlib import Path
from typing import Any

from apis.apollo.shared import USER, path_of
from apis.changes.fleet import HELD, as_client, fleet, nacos_reader, started
from apis.changes.listeners import held_request, listening_over_grpc
from apis.changes.reviewing import Team, User, refused, reviewed_node
from apis.changes.support import Namespace, Policy, fresh
from apis.changes.test_apollo import new_app
from apis.changes.test_requests_command_line import musterctl
from apis.changes.test_requests_conflux import CONFIG, Tenant
from apis.conflux.shared import ok
from apis.conflux.test_releases import canary
from harness.support.assertions import becomes
from harness.support.http_client import Response, fetch


def md5(text: str) -> str:
    return hashlib.md5(text.encode()).hexdigest()


def ask(caller: User, of: Policy, config: str, **client: str) -> Response:
    return caller.call("GET", "/explain/config", api=of.api, scope=of.scope, config=config,
                       **client)


def gets(user: User, of: Policy, config: str, **client: str) -> tuple[str, str]:
    (found,) = ask(user, of, config, **client).ok().json["clients"]
    return found["gets"], found["version"]


def near(user: User, of: Policy, config: str) -> set[tuple[str, str, str]]:
    return {(each["scope"], each["config"], each["differsIn"])
            for each in ask(user, of, config).ok().json["nearMatches"]}


def test_nacos_versions(team: Team, tmp_path: Path) -> None:
    shop = team.namespace()
    shop.publish("a", "old").ok()
    with fleet(shop.server, nacos_reader(shop)).running() as apps:
        change = started(team.author, shop.policy, "G/a", content="new", rollout=HELD)
        becomes(lambda: len(apps.holders("new")), 1)
        shop.publish("a", "beta", headers={"betaIps": apps.holders("old")[0]}).ok()
        explained = [gets(team.author, shop.policy, "G/a", ip=ip) for ip in apps.addresses]
        assert [version for _, version in explained] == [
            md5(str(apps.read(ip))) for ip in apps.addresses]
        assert sorted(kind for kind, _ in explained) == ["gray", "main", "main", "main", "rollout"]
        shown = musterctl(team.author, tmp_path, "config", "explain", "a", "-n", shop.name, "-g",
                          "G", "--ip", apps.holders("new")[0]).stdout
        assert "a staged rollout has selected it" in shown
        assert f"Rollout: the change {change} is RUNNING in stage 1 of 2" in shown
        team.author.act("abort", change).ok()
    assert gets(team.author, shop.policy, "G/a", tag="blue") == ("nothing", "")


def test_listeners_are_explained_with_their_own_labels(team: Team) -> None:
    shop = team.namespace()
    shop.publish("a", "old").ok()
    shop.publish("a", "blue", tag="blue").ok()
    with contextlib.ExitStack() as stack:
        stack.enter_context(listening_over_grpc(shop, "0" * 32))
        stack.enter_context(held_request(
            shop.server.host, shop.server.port, "/nacos/v1/cs/configs/listener",
            {**as_client("127.9.0.7"), "Vipserver-Tag": "blue", "Long-Pulling-Timeout": "30000"},
            {"Listening-Configs": f"a\2G\2{md5('blue')}\2{shop.name}\1"}))
        becomes(lambda: [(each["ip"], each["gets"], each.get("heldVersion"))
                         for each in ask(team.author, shop.policy, "G/a").ok().json["clients"]],
                [("127.0.0.1", "main", "0" * 32), ("127.9.0.7", "gray", md5("blue"))])


def test_near_matches(team: Team) -> None:
    name = fresh()
    shop, other = Namespace(team.admin.server), team.namespace()
    fetch("POST", shop.server.url("/v3/admin/core/namespace"),
          form={"namespaceId": shop.name, "namespaceName": name}).ok()
    for data_id, group in (("orders.yml", "G"), ("order.yaml", "G"), ("orders.yaml", "H"),
                           ("stock.yaml", "G")):
        shop.publish(data_id, "a: 1", group=group).ok()
    other.publish("orders.yaml", "a: 1").ok()
    in_shop = {(shop.name, "G/orders.yml", "extension"), (shop.name, "G/order.yaml", "name"),
               (shop.name, "H/orders.yaml", "group")}
    assert near(team.admin, shop.policy, "G/orders.yaml") == in_shop | {
        (other.name, "G/orders.yaml", "namespace")}
    reader = team.permitted(f"{shop.name}:*:*", "r")
    assert near(reader, shop.policy, "G/orders.yaml") == in_shop
    refused(ask(reader, team.policy(name), "G/orders.yml"), 403,
            f"did you mean G/orders.yml in {shop.name}?")
    assert shop.name not in ask(team.first, team.policy(name), "G/orders.yml").text
    assert near(team.admin, team.policy(name), "G/orders.yml") == {
        (shop.name, "G/orders.yml", "namespaceName")}
    assert near(team.admin, shop.policy, "G/orders.yml") == set()


def test_only_readers_can_ask(team: Team) -> None:
    shop = team.namespace()
    reader = team.permitted(f"{shop.name}:*:*", "r")
    refused(ask(team.first, shop.policy, "G/a"), 403, "permission to read the config")
    refused(ask(reader, shop.policy, "G/a", user=team.first.name), 403, "only an administrator")
    refused(ask(team.admin, shop.policy, "G/a", user="nobody"), 404, "there is no user")
    refused(ask(reader, shop.policy, "G/a", labels="zone"), 400, "NAME=VALUE")
    for address in ("banana", "10.0.0.7:8080"):
        refused(ask(reader, shop.policy, "G/a", ip=address), 400, "the client's IP address")
    refused(team.first.call("GET", "/explain/instance", service="a", ip="127.0.0.1"), 403,
            "public:DEFAULT_GROUP:naming/a")
    for subject in ("config", "instance"):
        assert fetch("GET", shop.server.url(f"/muster/v1/explain/{subject}", "")).status == 401


def test_apollo_releases(team: Team) -> None:
    app = new_app(reviewed_node()[0])
    main, policy = path_of(app.name), team.policy(f"DEV/{app.name}", "apollo")
    app.portal.release(main, {"pool": "old"})
    branch = app.portal.do("POST", f"{main}/branches?operator={USER}")["clusterName"]
    app.portal.put(path_of(app.name, cluster_name=branch), {"pool": "gray"})
    app.portal.do("PUT", f"{main}/branches/{branch}/rules?operator={USER}", {
        "ruleItems": [{"clientAppId": app.name, "clientIpList": ["127.9.0.1"]}]})
    app.portal.do("POST", f"{main}/branches/{branch}/releases",
                  {"releaseTitle": "gray", "releasedBy": USER})
    for ip, kind in (("127.9.0.1", "gray"), ("127.9.0.2", "main")):
        served = app.portal.node.ask("GET", f"/configs/{app.name}/east/application?ip={ip}").json
        assert gets(team.admin, policy, "east/application", ip=ip) == (kind, served["releaseKey"])
    assert near(team.admin, policy, "default/aplication") == {
        (policy.scope, "default/application", "name")}
    assert near(team.admin, team.policy(f"{policy.scope}x", "apollo"), "default/application") == {
        (policy.scope, "default/application", "namespace")}
    public = app.portal.new_namespace(app.portal.new_app(), fresh(), public=True)
    assert near(team.admin, policy, f"default/{public}x") == {
        (policy.scope, f"default/{public}", "name")}
    keys = f"/apps/{app.name}/envs/DEV/accesskeys"
    key = app.portal.do("POST", f"{keys}?operator={USER}")["id"]
    app.portal.do("PUT", f"{keys}/{key}/activation?mode=0&operator={USER}")
    assert gets(team.admin, policy, "default/application", anonymous="true")[0] == "denied"
    assert app.portal.node.ask("GET", f"/configs/{app.name}/default/application").status == 401


def test_conflux_rules_and_denials(team: Team) -> None:
    policy = team.policy(fresh(), "conflux")
    tenant = Tenant(policy, team.user(f"conflux/{policy.scope}/admin"))
    ok(tenant.put("old"), 201)
    ok(tenant.call("POST", "/publish", {"content": "new", "strategy": canary(ring="0")}))
    assert gets(tenant.author, policy, CONFIG) == ("main", "1")
    assert gets(tenant.author, policy, CONFIG, labels="Ring=0") == ("gray", "2")
    assert near(tenant.author, policy, "shop/dev/app.yml") == {
        (policy.scope, CONFIG, "environment")}
    assert near(team.admin, team.policy(f"{policy.scope}x", "conflux"), CONFIG) == {
        (policy.scope, CONFIG, "namespace")}
    (denied,) = ask(team.admin, policy, CONFIG, user=team.first.name).ok().json["clients"]
    assert denied["gets"] == "denied"
    assert denied["missingPermission"].startswith(f"read on /tenants/{policy.scope}/")


def explain_instance(user: User, service: str, port: int, **consumer: str) -> Any:
    (found,) = user.call("GET", "/explain/instance", service=service, ip="127.0.0.1", port=port,
                         **consumer).ok().json["instances"]
    return found


def verdict(found: Any) -> tuple[bool, bool, list[str]]:
    return (found["nacos"]["isListed"], found["nacos"]["takesTraffic"],
            [each["code"] for each in found["findings"]])


def test_nacos_instances(team: Team, tmp_path: Path) -> None:
    service, server = fresh(), team.admin.server
    for port, fields in ((1, {}), (2, {"weight": 0}), (3, {"clusterName": "east"}), (4, {})):
        fetch("POST", server.url("/v1/ns/instance"),
              query={"serviceName": service, "ip": "127.0.0.1", "port": port, **fields}).ok()
    musterctl(team.admin, tmp_path, "instance", "set", service, "127.0.0.1:4", "--enabled", "false")
    becomes(lambda: [verdict(explain_instance(team.author, service, port, clusters="DEFAULT"))
                     for port in (1, 2, 3, 4)],
            [(True, True, []), (True, False, ["no_weight"]), (False, False, ["other_cluster"]),
             (False, False, ["override_disabled"])])
    listed = fetch("GET", server.url("/v1/ns/instance/list"),
                   query={"serviceName": service, "clusters": "DEFAULT"}).ok().json["hosts"]
    assert [each["port"] for each in listed] == [1, 2]
    shown = musterctl(team.author, tmp_path, "instance", "explain", service, "127.0.0.1:4").stdout
    assert "Consul:   not listed\nBecause:  an operator has taken it offline\n" in shown
    assert "enabled=false (lapses once the instance has been away for 60 s)" in shown
    shown = musterctl(team.author, tmp_path, "instance", "explain", service, "127.0.0.1:5").stdout
    assert f"Near match: 127.0.0.1:1 of public/DEFAULT_GROUP/{service}" in shown
    fetch("POST", server.url("/v1/ns/instance"),
          query={"serviceName": service, "ip": "::1", "port": 1}).ok()
    assert "Instance: [::1]:1\n" in musterctl(
        team.author, tmp_path, "instance", "explain", service, "[0:0:0:0:0:0:0:1]:1").stdout


def test_probed_instances(team: Team) -> None:
    consul, persistent, checked = reviewed_node()[1], fresh(), fresh()
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        port = closed.getsockname()[1]
        fetch("POST", team.admin.server.url("/v1/ns/instance"), query={
            "serviceName": persistent, "ip": "127.0.0.1", "port": port, "ephemeral": "false"}).ok()
        consul.ok("PUT", "/v1/agent/service/register", json.dumps({
            "Name": checked, "Address": "127.0.0.1", "Port": port,
            "Check": {"TCP": f"127.0.0.1:{port}", "Interval": "1s"}}).encode())
        becomes(lambda: "refused" in explain_instance(team.admin, checked, port)["checks"][-1][
            "output"], True, ignoring=(ValueError,))
        assert verdict(explain_instance(team.admin, checked, port)) == (
            True, False, ["check_failed"])
        assert "checks" not in explain_instance(team.author, checked, port)
        consul.ok("PUT", f"/v1/agent/service/maintenance/{checked}?enable=true")
        becomes(lambda: verdict(explain_instance(team.author, checked, port))[2][0], "maintenance")
        becomes(lambda: explain_instance(team.author, persistent, port)["probe"]["last"]["cause"],
                "refused", ignoring=(TypeError,))
        consul.ok("PUT", f"/v1/agent/service/deregister/{checked}")
        fetch("DELETE", team.admin.server.url("/v1/ns/instance"), query={
            "serviceName": persistent, "ip": "127.0.0.1", "port": port, "ephemeral": "false"}).ok()


def test_consul_instances_agree_with_the_catalog(team: Team, tmp_path: Path) -> None:
    consul, service = reviewed_node()[1], fresh()
    for port, fields in ((1, {"Address": "localhost"}), (2, {}), (3, {}),
                         (4, {"Check": {"TTL": "30m", "Status": "warning"}})):
        consul.ok("PUT", "/v1/agent/service/register", json.dumps({
            "Name": service, "ID": f"{service}-{port}", "Address": "127.0.0.1", "Port": port,
            **fields}).encode())

    def shown(name: str, address: str) -> str:
        return musterctl(team.admin, tmp_path, "instance", "explain", name, address).stdout

    becomes(lambda: verdict(explain_instance(team.admin, service, 4)),
            (True, True, ["check_warning"]), ignoring=(ValueError,))
    for port, option, value in ((2, "--enabled", "false"), (3, "--weight", "0")):
        musterctl(team.admin, tmp_path, "instance", "set", service, f"127.0.0.1:{port}", option,
                  value)
    becomes(lambda: [each["ServicePort"]
                     for each in consul.ok("GET", f"/v1/catalog/service/{service}").json], [1, 4])
    assert [port for port in (1, 2, 3, 4)
            if explain_instance(team.admin, service, port)["consul"]["isListed"]] == [1, 4]
    assert "Override: weight=0 (" in shown(service, "127.0.0.1:3")
    assert "Nacos:    listed, and takes traffic" in shown(service, "localhost:1")
    assert f"its service is spelled {service}," in shown(service.upper(), "127.0.0.1:1")
    for port in (1, 2, 3, 4):
        consul.ok("PUT", f"/v1/agent/service/deregister/{service}-{port}")
