"""The kinds of records that the growth benchmark measures. A lookup returns one record, or a page
of a fixed size: the cost of a list may grow with its length. Every address is on loopback."""

import dataclasses
import uuid
from collections.abc import Callable, Mapping
from typing import Any

from harness.support.api_nodes import MAX_WAIT_S
from harness.support.server import wait_until

from .growth_client import TOKEN, Client

Operation = Callable[[Client, int], object]


@dataclasses.dataclass(frozen=True)
class Kind:
    """Each operation gets the number of a record."""

    name: str
    settings: Mapping[str, object]
    write: Operation
    lookup: Operation | None = None
    remove: Operation | None = None
    prepare: Callable[[Client], object] | None = None
    # How many records there can be.
    limit: int | None = None
    # Concurrent writes would conflict with each other.
    serial: bool = False


def address(n: int) -> str:
    return f"127.{1 + (n >> 16)}.{(n >> 8) & 255}.{n & 255}"


def uuid_of(n: int, series: int = 1) -> str:
    return str(uuid.UUID(int=(series << 120) + n))


def keeping(member: str, write: Callable[[Client, int], Any]) -> Operation:
    """Stores one member of the response for the lookup and the removal."""
    return lambda c, n: c.generated.update({n: write(c, n)[member]})


# -- Nacos ----------------------------------------------------------------------------------------

NACOS = {"naming.healthcheck.enabled": "false"}
CONFIG, INSTANCE = "/v3/admin/cs/config", "/v1/ns/instance"
AI = "/v3/admin/ai"
LONG_LIVED = {"preserved.heart.beat.timeout": "3600000", "preserved.ip.delete.timeout": "3600000"}


def resource(name: str, path: str, key: Callable[[int], dict[str, Any]],
             values: Mapping[str, Any], **more: Any) -> Kind:
    """A record that is written, read and removed at one path."""
    return Kind(name, more.pop("settings", NACOS),
                lambda c, n: c.nacos("POST", path, **key(n), **values),
                lambda c, n: c.nacos("GET", path, **key(n)),
                lambda c, n: c.nacos("DELETE", path, **key(n)), **more)


def config(n: int) -> dict[str, Any]:
    return {"dataId": f"c{n}", "groupName": "g"}


def instance(n: int, ephemeral: bool = False, service: str = "s") -> dict[str, Any]:
    return {"serviceName": service, "ip": address(n), "port": 80,
            "ephemeral": str(ephemeral).lower()}


def write_override(c: Client, n: int) -> None:
    c.nacos("POST", INSTANCE, **instance(n))
    c.nacos("PUT", INSTANCE, **instance(n), weight=2)


def write_gray(c: Client, n: int, of: int) -> None:
    c.nacos("POST", f"{CONFIG}/gray", **config(of), content="x", grayName=f"g{n}",
            grayRuleExp=f"zone=z{n}")


def add_user(c: Client, n: int = 0) -> None:
    c.nacos("POST", "/v3/auth/user", username=f"u{n}", password="a long password 1")


def add_role(c: Client, n: int = 0) -> None:
    c.nacos("POST", "/v3/auth/role", username="u0", role=f"r{n}")


def add_user_with_role(c: Client) -> None:
    add_user(c)
    add_role(c)


def permission(n: int) -> dict[str, Any]:
    return {"role": "r0", "resource": f"n{n}:*:*", "action": "r"}


def add_mcp_server(c: Client, n: int) -> None:
    c.nacos("POST", f"{AI}/mcp", serverSpecification={
        "name": f"m{n}", "protocol": "stdio", "versionDetail": {"version": "1"}})


def add_prompt(c: Client, n: int) -> None:
    c.nacos("POST", f"{AI}/prompt/draft", promptKey=f"p{n}", template="x")


def redefine_after_instance(c: Client, n: int, ephemeral: bool) -> None:
    c.nacos("POST", INSTANCE, **instance(n, ephemeral), metadata=LONG_LIVED)
    c.nacos("PUT", "/v3/admin/ns/service", serviceName="s", metadata={"n": str(n)})


PAGE = {"pageNo": 1, "pageSize": 1}
NACOS_KINDS = [
    resource("nacos-configs", CONFIG, config, {"content": "x"}),
    Kind("nacos-history", NACOS, lambda c, n: c.nacos("POST", CONFIG, **config(0), content=n),
         lambda c, n: c.nacos("GET", "/v3/admin/cs/history/list", **config(0), **PAGE)),
    Kind("nacos-grays", NACOS, lambda c, n: write_gray(c, n, n),
         lambda c, n: c.nacos("GET", f"{CONFIG}/gray", **config(n), grayName=f"g{n}")),
    Kind("nacos-grays-of-one", NACOS, lambda c, n: write_gray(c, n, 0),
         lambda c, n: c.nacos("GET", f"{CONFIG}/gray", **config(0), grayName=f"g{n}"), limit=10),
    resource("nacos-namespaces", "/v3/admin/core/namespace", lambda n: {"namespaceId": f"n{n}"},
             {"namespaceName": "name"}),
    resource("nacos-services", "/v3/admin/ns/service", lambda n: {"serviceName": f"s{n}"}, {}),
    resource("nacos-ephemeral-of-one", INSTANCE, lambda n: instance(n, True),
             {"metadata": LONG_LIVED}),
    resource("nacos-ephemeral-of-many", INSTANCE, lambda n: instance(n, True, f"s{n}"),
             {"metadata": LONG_LIVED}),
    resource("nacos-persistent-of-one", INSTANCE, instance, {}),
    resource("nacos-persistent-of-many", INSTANCE, lambda n: instance(n, False, f"s{n}"), {}),
    resource("nacos-persistent-checked", INSTANCE, instance, {}, settings={}),
    resource("nacos-shown-to-consul", INSTANCE, instance, {},
             settings={**NACOS, "consul.enabled": "true"}),
    Kind("nacos-definition-ephemeral", NACOS, lambda c, n: redefine_after_instance(c, n, True)),
    Kind("nacos-definition-persistent", NACOS, lambda c, n: redefine_after_instance(c, n, False)),
    Kind("nacos-overrides", NACOS, write_override,
         lambda c, n: c.nacos("GET", INSTANCE, **instance(n))),
    # No limit of the server: every user costs a bcrypt hash of about 70 ms.
    Kind("nacos-users", NACOS, add_user,
         lambda c, n: c.nacos("GET", "/v3/auth/user/list", username=f"u{n}", **PAGE),
         lambda c, n: c.nacos("DELETE", "/v3/auth/user", username=f"u{n}"), limit=100,
         serial=True),
    Kind("nacos-roles", NACOS, add_role,
         lambda c, n: c.nacos("GET", "/v3/auth/role/list", role=f"r{n}", **PAGE),
         lambda c, n: c.nacos("DELETE", "/v3/auth/role", role=f"r{n}"), add_user),
    Kind("nacos-permissions", NACOS,
         lambda c, n: c.nacos("POST", "/v3/auth/permission", **permission(n)),
         lambda c, n: c.nacos("GET", "/v3/auth/permission", **permission(n)),
         lambda c, n: c.nacos("DELETE", "/v3/auth/permission", **permission(n)),
         add_user_with_role),
    Kind("nacos-locks", NACOS,
         lambda c, n: c.nacos("POST", "/v3/client/lock", key=f"k{n}", owner="o", ttlMs=1_800_000),
         remove=lambda c, n: c.nacos("DELETE", "/v3/client/lock", key=f"k{n}", owner="o"),
         limit=100_000),
    Kind("nacos-quotas", NACOS,
         lambda c, n: c.nacos("POST", "/v1/cs/capacity", group=f"g{n}", quota=10),
         lambda c, n: c.nacos("GET", "/v1/cs/capacity", group=f"g{n}")),
    resource("nacos-configs-with-quota", CONFIG, config, {"content": "x"},
             settings={**NACOS, "config.capacity.limit-check": "true"},
             prepare=lambda c: c.nacos("POST", "/v1/cs/capacity", group="g", quota=100_000),
             limit=99_000),
    Kind("nacos-mcp-search", NACOS, add_mcp_server,
         lambda c, n: c.nacos("GET", f"{AI}/mcp/list", mcpName=f"m{n}", search="accurate")),
    Kind("nacos-prompt-search", NACOS, add_prompt,
         lambda c, n: c.nacos("GET", f"{AI}/prompt/list", promptKey=f"p{n}", search="accurate")),
    Kind("nacos-mcp-servers", NACOS, add_mcp_server,
         lambda c, n: c.nacos("GET", f"{AI}/mcp", mcpName=f"m{n}"),
         lambda c, n: c.nacos("DELETE", f"{AI}/mcp", mcpName=f"m{n}")),
    Kind("nacos-agents", NACOS,
         lambda c, n: c.nacos("POST", f"{AI}/a2a", agentCard={
             "name": f"a{n}", "version": "1", "protocolVersion": "0.3.0",
             "preferredTransport": "JSONRPC", "url": "http://127.0.0.1/"}),
         lambda c, n: c.nacos("GET", f"{AI}/a2a", agentName=f"a{n}"),
         lambda c, n: c.nacos("DELETE", f"{AI}/a2a", agentName=f"a{n}")),
    Kind("nacos-prompts", NACOS, add_prompt,
         lambda c, n: c.nacos("GET", f"{AI}/prompt/governance", promptKey=f"p{n}")),
    Kind("nacos-skills", NACOS,
         lambda c, n: c.nacos("POST", f"{AI}/skills/draft",
                              skillCard={"name": f"s{n}", "skillMd": "x"}),
         lambda c, n: c.nacos("GET", f"{AI}/skills", skillName=f"s{n}")),
    Kind("nacos-agent-specs", NACOS,
         lambda c, n: c.nacos("POST", f"{AI}/agentspecs/draft", agentSpecName=f"s{n}"),
         lambda c, n: c.nacos("GET", f"{AI}/agentspecs", agentSpecName=f"s{n}")),
]

# -- Consul ---------------------------------------------------------------------------------------

CONSUL = {"consul.enabled": "true"}
ACL = {**CONSUL, "consul.acl.enabled": "true", "consul.acl.default-policy": "deny",
       "consul.acl.tokens.initial-management": TOKEN}
TTL = {"TTL": "24h", "Status": "passing"}


def at(method: str, path: str) -> Operation:
    """A request without a body. The path can contain {n} and {id}."""
    return lambda c, n: c.consul(method, path.format(n=n, id=c.generated.get(n)))


def put(path: str, body: Callable[[int], Any], method: str = "PUT") -> Operation:
    return lambda c, n: c.consul(method, path.format(n=n), body(n))


def node(n: int, **more: Any) -> dict[str, Any]:
    return {"Node": f"n{n}", "ID": uuid_of(n), "Address": address(n), **more}


def on_agent(name: str, service: Callable[[int], str], query: str = "", limit: int | None = None,
             **more: Any) -> Kind:
    return Kind(name, CONSUL, put(f"/agent/service/register{query}", lambda n: {
        "Name": service(n), "ID": f"i{n}", "Address": address(n), "Port": 80, **more}),
        at("GET", "/agent/health/service/id/i{n}"), at("PUT", "/agent/service/deregister/i{n}"),
        limit=limit)


def wait_for_token(c: Client) -> None:
    def is_accepted() -> bool:
        try:
            return bool(c.consul("GET", "/acl/token/self"))
        except AssertionError:
            return False
    wait_until(is_accepted, MAX_WAIT_S, "the management token exists")


def auth_method(n: int) -> dict[str, Any]:
    """Nobody logs in, so the keys are never fetched."""
    return {"Name": f"m{n}", "Type": "jwt", "Config": {"JWKSURL": "https://127.0.0.1:1/keys"}}


def add_auth_method(c: Client) -> None:
    wait_for_token(c)
    c.consul("PUT", "/acl/auth-method", auth_method(0))


def acl(name: str, path: str, body: Callable[[int], Any], lookup: str, member: str = "ID",
        prepare: Callable[[Client], object] = wait_for_token) -> Kind:
    return Kind(name, ACL, keeping(member, put(path, body)), at("GET", path + lookup),
                at("DELETE", path + "/{id}"), prepare)


def intention(name: str, pair: str, limit: int | None = None) -> Kind:
    exact = f"/connect/intentions/exact?{pair}"
    return Kind(name, CONSUL, put(exact, lambda n: {"Action": "allow"}),
                at("GET", f"/connect/intentions/check?{pair}"), at("DELETE", exact), limit=limit)


CONSUL_KINDS = [
    Kind("consul-nodes", ACL, put("/catalog/register", node), at("GET", "/catalog/node/n{n}"),
         put("/catalog/deregister", lambda n: {"Node": f"n{n}"}), wait_for_token),
    Kind("consul-one-service-many-hosts", CONSUL,
         put("/catalog/register", lambda n: node(
             n, Service={"Service": "web", "Port": 80},
             Check={"Name": "c", "ServiceID": "web", "Status": "passing"})),
         at("GET", "/health/node/n{n}"), put("/catalog/deregister", lambda n: {"Node": f"n{n}"})),
    on_agent("consul-one-service-one-host", lambda n: "web", Check=TTL),
    on_agent("consul-many-services-one-host", lambda n: f"s{n}", Check=TTL),
    on_agent("consul-replaced-checks", lambda n: f"s{n}", "?replace-existing-checks", Check=TTL),
    # Each sidecar takes one of the ports from 21000 on.
    on_agent("consul-sidecars-without-port", lambda n: f"s{n}", limit=40_000,
             Connect={"SidecarService": {"Check": TTL}}),
    on_agent("consul-services-without-checks", lambda n: f"s{n}"),
    Kind("consul-proxies", CONSUL,
         put("/catalog/register", lambda n: node(n, Service={
             "Service": f"p{n}", "Kind": "connect-proxy", "Port": 80,
             "Proxy": {"DestinationServiceName": f"s{n}"}})),
         at("GET", "/health/connect/s{n}")),
    # The lookup is a heartbeat.
    Kind("consul-checks-of-one-host", CONSUL,
         put("/agent/check/register", lambda n: {"Name": f"c{n}", **TTL}),
         at("PUT", "/agent/check/pass/c{n}"), at("PUT", "/agent/check/deregister/c{n}")),
    Kind("consul-keys", CONSUL, put("/kv/k{n}", str), at("GET", "/kv/k{n}"),
         at("DELETE", "/kv/k{n}")),
    Kind("consul-sessions", CONSUL,
         keeping("ID", put("/session/create", lambda n: {"TTL": "24h"})),
         at("GET", "/session/info/{id}"), at("PUT", "/session/destroy/{id}")),
    acl("consul-tokens", "/acl/token", lambda n: {
        "Policies": [{"Name": "global-management"}], "ExpirationTTL": "24h"}, "/{id}",
        "AccessorID"),
    acl("consul-policies", "/acl/policy",
        lambda n: {"Name": f"p{n}", "Rules": f'key "k{n}" {{ policy = "read" }}'}, "/name/p{n}"),
    acl("consul-roles", "/acl/role", lambda n: {"Name": f"r{n}"}, "/name/r{n}"),
    acl("consul-auth-methods", "/acl/auth-method", auth_method, "/{id}", "Name"),
    acl("consul-binding-rules", "/acl/binding-rule",
        lambda n: {"AuthMethod": "m0", "BindType": "service", "BindName": f"s{n}"}, "/{id}",
        prepare=add_auth_method),
    Kind("consul-queries", CONSUL,
         keeping("ID", put("/query", lambda n: {"Name": f"q{n}", "Service": {"Service": "web"}},
                           "POST")),
         at("GET", "/query/q{n}/execute"), at("DELETE", "/query/{id}")),
    intention("consul-intentions", "source=a&destination=s{n}"),
    # They are one config entry, of at most 512 KiB.
    intention("consul-intentions-of-one", "source=s{n}&destination=a", limit=5_000),
    Kind("consul-config-entries", CONSUL,
         put("/config", lambda n: {"Kind": "service-defaults", "Name": f"s{n}"}),
         at("GET", "/config/service-defaults/s{n}"), at("DELETE", "/config/service-defaults/s{n}")),
]

# -- Apollo ---------------------------------------------------------------------------------------

APOLLO = {"apollo.enabled": "true", "apollo.admin-token": TOKEN}
BY = {"dataChangeCreatedBy": "apollo"}
CLUSTERS = "/envs/DEV/apps/a0/clusters"
NAMESPACE = f"{CLUSTERS}/default/namespaces/application"


def add_app(c: Client, n: int = 0) -> None:
    c.apollo("POST", "/apps", {"app": {
        "appId": f"a{n}", "name": f"a{n}", "orgId": "TEST1", "orgName": "Tests",
        "ownerName": "apollo", "ownerEmail": "owner@example.com", **BY}})


def release(c: Client, n: int) -> None:
    c.apollo("PUT", f"{NAMESPACE}/items/k?createIfNotExists=true",
             {"key": "k", "value": str(n), "dataChangeLastModifiedBy": "apollo", **BY})
    c.apollo("POST", f"{NAMESPACE}/releases", {"releaseTitle": f"r{n}", "releasedBy": "apollo"})


APOLLO_KINDS = [
    Kind("apollo-apps", APOLLO, add_app, lambda c, n: c.apollo("GET", f"/apps/a{n}")),
    Kind("apollo-clusters", APOLLO,
         lambda c, n: c.apollo("POST", CLUSTERS, {"appId": "a0", "name": f"c{n}", **BY}),
         lambda c, n: c.apollo("GET", f"{CLUSTERS}/c{n}"), prepare=add_app),
    Kind("apollo-namespaces", APOLLO,
         lambda c, n: c.apollo("POST", "/apps/a0/appnamespaces", {
             "appId": "a0", "name": f"n{n}", "format": "properties", "isPublic": False, **BY}),
         lambda c, n: c.apollo("GET", f"{CLUSTERS}/default/namespaces/n{n}"), prepare=add_app),
    Kind("apollo-items", APOLLO,
         lambda c, n: c.apollo("POST", f"{NAMESPACE}/items", {"key": f"k{n}", "value": "v", **BY}),
         lambda c, n: c.apollo("GET", f"{NAMESPACE}/items/k{n}"),
         lambda c, n: c.apollo("DELETE", f"{NAMESPACE}/items/k{n}?operator=apollo"), add_app,
         limit=20_000),
    Kind("apollo-releases", APOLLO, release,
         lambda c, n: c.shared("GET", "/configs/a0/default/application"), prepare=add_app),
    Kind("apollo-consumers", APOLLO,
         lambda c, n: c.apollo("POST", "/consumers", {
             "appId": f"c{n}", "name": f"c{n}", "orgId": "TEST1", "orgName": "Tests",
             "ownerName": "apollo"}),
         lambda c, n: c.apollo("GET", f"/consumer-tokens/by-appId?appId=c{n}")),
]

# -- Conflux and MemQuorum ------------------------------------------------------------------------

CONFLUX = {"conflux.enabled": "true"}
MEMQUORUM = {"memquorum.enabled": "true"}
API = "/api/v1"
CONFIGS = f"{API}/configs/t/a/e"
STREAMS = "/com.github.sydowma.memquorum.PartitionService"


def add_config(c: Client, n: int = 0) -> None:
    c.shared("POST", f"{API}/mgt/configs", {"namespace": {"tenant": "t", "app": "a", "env": "e"},
                                            "name": f"c{n}.toml", "content": "a = 0\n"})


def propose(c: Client, n: int) -> Any:
    add_config(c, n)
    c.shared("PATCH", f"{CONFIGS}/c{n}.toml", {"approval_settings": {"required": True}})
    return c.shared("POST", f"{CONFIGS}/c{n}.toml/publish", {"content": "a = 1\n"})


def topic(n: int) -> bytes:
    """The first field of a ProduceRequest or a ReadRequest."""
    name = f"t{n}".encode()
    return bytes([0x0A, len(name)]) + name


def produce(c: Client, n: int) -> None:
    c.grpc(f"{STREAMS}/Produce", topic(n) + b"\x1a\x06\x0a\x01k\x12\x01v")


def read_entry(c: Client, n: int) -> None:
    c.grpc(f"{STREAMS}/Read", topic(n) + b"\x20\x01")


def memory_keys(name: str, path: str) -> Kind:
    target = f"{API}/memory/users/{path}"
    return Kind(name, MEMQUORUM, lambda c, n: c.shared("POST", target.format(n), {"value": "v"}),
                lambda c, n: c.shared("GET", target.format(n)),
                lambda c, n: c.shared("DELETE", target.format(n)))


OTHER_KINDS = [
    Kind("conflux-configs", CONFLUX, add_config,
         lambda c, n: c.shared("GET", f"{API}/fetch/config/t/a/e/c{n}.toml"),
         lambda c, n: c.shared("DELETE", f"{CONFIGS}/c{n}.toml")),
    Kind("conflux-versions", CONFLUX,
         lambda c, n: c.shared("POST", f"{CONFIGS}/c0.toml/publish", {"content": f"b = {n}\n"}),
         lambda c, n: c.shared("GET", f"{API}/fetch/config/t/a/e/c0.toml"), prepare=add_config,
         serial=True),
    Kind("conflux-proposals", CONFLUX, keeping("proposal_id", propose),
         lambda c, n: c.shared("GET", f"{API}/proposals/{c.generated[n]}")),
    Kind("conflux-tenants", CONFLUX,
         lambda c, n: c.shared("POST", f"{API}/sa/tenants", {"name": f"t{n}"}),
         lambda c, n: c.shared("GET", f"{API}/sa/tenants/t{n}")),
    Kind("conflux-applications", CONFLUX,
         lambda c, n: c.shared("POST", f"{API}/tenants/t/applications", {"name": f"b{n}"}),
         prepare=lambda c: c.shared("POST", f"{API}/sa/tenants", {"name": "t"}), limit=1_000),
    # One for each tenant, which can have only 20. No event is ever sent to them.
    Kind("conflux-webhooks", {**CONFLUX, "conflux.webhooks.networks": "127.0.0.0/8"},
         lambda c, n: c.shared("POST", f"{API}/_config/webhooks", {
             "tenant": f"t{n}", "name": "w", "target_url": "http://127.0.0.1:1/",
             "secret_token": "s" * 32}),
         lambda c, n: c.shared("GET", f"{API}/_config/webhooks?tenant=t{n}")),
    memory_keys("memquorum-keys", "u/keys/k{}"),
    memory_keys("memquorum-users", "u{}/keys/k"),
    Kind("memquorum-topics", MEMQUORUM, produce, read_entry, limit=1_000),
    Kind("memquorum-entries", MEMQUORUM, lambda c, n: produce(c, 0), lambda c, n: read_entry(c, 0)),
]

KINDS = NACOS_KINDS + CONSUL_KINDS + APOLLO_KINDS + OTHER_KINDS
