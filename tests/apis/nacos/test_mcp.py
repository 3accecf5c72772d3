"""Resources and drafts of MCP servers, and clients that use HTTP instead of gRPC."""

from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from itertools import cycle

import pytest

from apis.nacos.test_ai import MAX_WAIT_S, Caller, Json, direct, marked, ref, server
from clients.support.accounts import Admin, User, log_in
from harness.support.assertions import in_parallel, wait_equal
from harness.support.cluster import three_nodes
from harness.support.server import Server, wait_until
from harness.support.stopping import CheckedServer

MCP = "/v3/client/ai/mcp"
ENDPOINTS, HEARTBEAT = f"{MCP}/endpoints", f"{MCP}/endpoints/heartbeat"
CAPABILITIES = "/v3/client/ai/capabilities"
LIVENESS = {"heartbeatIntervalMillis": 5000, "unhealthyTimeoutMillis": 15000,
            "expireTimeoutMillis": 30000}
RESOURCES = {"resources": [{"uri": "map://world"}], "extensions": {"x": 1},
             "resourceTemplates": [{"uriTemplate": "map://{city}"}]}
Pair = tuple[Caller, Caller]


@pytest.fixture(scope="module", params=["standalone", "cluster"])
def nodes(request: pytest.FixtureRequest) -> Iterator[list[Server]]:
    if request.param == "cluster":
        with three_nodes() as members:
            yield members
    else:
        with CheckedServer() as node:
            yield [node]


@pytest.fixture
def pair(nodes: list[Server], request: pytest.FixtureRequest) -> Pair:
    """One client in a namespace of its own, at two nodes if there are several."""
    name = request.function.__name__
    return Caller(nodes[0], name, client_id=name), Caller(nodes[-1], name, client_id=name)


def remote(name: str, version: str = "1") -> Json:
    return server(name, version, protocol="mcp-sse") | {"endpointSpecification": {}}


def endpoint(name: str, port: int = 7001) -> Json:
    return {"mcpName": name, "address": "127.0.0.1", "port": port}


def test_resources_belong_to_a_version(pair: Pair) -> None:
    a, b = pair
    made = a("POST", "mcp", **marked("maps", "1", "x"), resourceSpecification=RESOURCES)
    a("POST", MCP, **remote("maps", "2"), resourceSpecification=RESOURCES)
    with closing(a.sdk()) as sdk:
        for sent, code in (([], 400), (RESOURCES, 0)):
            body = remote("maps", "3")
            body.update(namespaceId=a.space, resourceSpecification=sent)
            assert sdk.call("ReleaseMcpServerRequest", body)[1]["errorCode"] == code
    b("PUT", "mcp", **marked("maps", "1", "edited"))
    assert a("GET", "mcp/list")["pageItems"][0]["capabilities"] == ["TOOL", "RESOURCE"]
    for version in "123":
        assert b("GET", MCP, mcpName="maps", version=version)["resourceSpec"] == RESOURCES
    b("PUT", "mcp", **server("maps", "4"))
    b("PUT", "mcp", **server("maps", "1"), resourceSpecification={})
    for version in "14":
        shown = a("GET", "mcp", mcpName="maps", version=version)
        assert (shown.get("resourceSpec"), shown["capabilities"]) == (None, [])
    for wrong in ("{", "[]", {"resources": [1]}, {"resourceTemplates": 1}, {"extensions": "x"}):
        a.refused(400, "PUT", "mcp", **server("maps"), resourceSpecification=wrong)

    def stored() -> list[str]:
        return [each for each in "1234"
                if a.config("mcp-resources", f"{made}-{each}-mcp-resources.json")]

    a("DELETE", "mcp", mcpName="maps", version="2")
    wait_equal(stored, ["3"])
    a("DELETE", "mcp", mcpName="maps")
    wait_equal(stored, [])


def test_a_draft_is_hidden_until_it_is_submitted(pair: Pair) -> None:
    a, b = pair
    first = {"mcpName": "maps", "version": "1"}
    made = a("POST", MCP, **server("maps", "1", direct(7001)), createDraft=True)
    b.refused(50000, "GET", MCP, **first)
    b.refused(50000, "POST", ENDPOINTS, **endpoint("maps"))
    assert b("GET", "/v0.1/servers")["servers"] == []
    assert not a("GET", "/v1/ns/instance/list", serviceName="mcp-endpoints@@maps::1")["hosts"]
    assert [each["mcpName"] for each in b("GET", "mcp/draft/list")["pageItems"]] == ["maps"]
    b("PUT", "mcp/draft", **server("maps", "1", direct(7002)), resourceSpecification=RESOURCES)
    assert a("GET", "mcp/version", **first)["status"] == "draft"
    for method, path in (("POST", "mcp/submit"), ("PUT", "mcp/draft"), ("DELETE", "mcp/draft")):
        a.refused(50001, method, path, mcpName="maps", version="2", **server("maps", "2"))
    a("POST", "mcp/submit", **first)
    assert (b("GET", MCP, **first)["id"], a.ports("maps")) == (made, [7002])
    assert b("GET", "mcp/version", **first)["resourceSpecification"] == RESOURCES
    b.refused(409, "POST", "mcp/draft", **server("maps", "1"))
    with closing(a.sdk()) as sdk:
        body = remote("maps", "2") | {"namespaceId": a.space, "createDraft": True}
        assert sdk.call("ReleaseMcpServerRequest", body)[1]["mcpId"] == made
    assert len(b("GET", MCP, mcpName="maps")["allVersions"]) == 1
    assert [each["status"] for each in b("GET", "mcp/versions", **first)["pageItems"]] == [
        "draft", "online"]
    a("DELETE", "mcp", mcpId=made)
    b.refused(50000, "GET", "mcp/versions", **first)


def test_a_server_has_one_valid_draft(pair: Pair) -> None:
    a, b = pair
    for wrong in (server("x y"), server("x", ""), server("x", "1", direct(70000))):
        a.refused(400, "POST", MCP, **wrong, createDraft=True)
    a.refused(400, "POST", MCP, **server("x"), createDraft="maybe")
    a.refused(400, "POST", "mcp/draft", **server("x"), version="2")
    statuses = in_parallel(
        lambda n: pair[n % 2].send("POST", "mcp/draft", **server("x", str(n)))[0], range(6), 6)
    assert sorted(statuses) == [200] + [409] * 5
    b("DELETE", "mcp/draft", mcpName="x", version=statuses.index(200))
    a("POST", "mcp/draft", **server("x"))
    b("DELETE", "mcp", mcpName="x")
    assert a("GET", "mcp/draft/list")["totalCount"] == 0


def test_a_client_id_owns_its_endpoints(pair: Pair) -> None:
    a, b = pair
    assert a("GET", CAPABILITIES) == {"schemaVersion": 1, "capabilities": {
        "radV1": False, "mcp": True, "skill": True, "prompt": True, "agentSpec": True}}
    a("POST", MCP, **remote("maps"))
    a.refused(50404, "PUT", HEARTBEAT)
    for port in (7002, 7001, 7001):
        assert a("POST", ENDPOINTS, **endpoint("maps", port)) == LIVENESS
    a("DELETE", ENDPOINTS, **endpoint("maps", 7002))
    replace(a, client_id="other")("DELETE", ENDPOINTS, **endpoint("maps"))
    replace(a, space="other").refused(403, "POST", ENDPOINTS, **endpoint("maps"))
    assert a.ports("maps") == [7001]
    spaces = a("GET", "/v3/admin/core/namespace/list", withUncreated="true")
    assert {a.space, "muster-internal"} & {row["namespace"] for row in spaces} == {a.space}
    wait_equal(lambda: replace(b, space="").send("PUT", HEARTBEAT)[1]["data"], LIVENESS)
    b("DELETE", ENDPOINTS, **endpoint("maps"))
    wait_equal(lambda: a.ports("maps"), [])
    a.refused(50404, "PUT", HEARTBEAT)


def test_invalid_endpoints_are_rejected(pair: Pair) -> None:
    a, _ = pair
    for each in (remote("maps"), server("local"), server("fixed", "1", direct(7001))):
        a("POST", MCP, **each)
    for code, name, sent in ((400, "port", "70000"), (400, "port", ""), (400, "address", "a b"),
                             (400, "mcpName", ""), (400, "mcpName", "fixed"),
                             (404, "mcpName", "local"), (50001, "version", "9")):
        a.refused(code, "POST", ENDPOINTS, **endpoint("maps") | {name: sent})
    for wrong in ("", "a b", "x" * 257):
        replace(a, client_id=wrong).refused(400, "POST", ENDPOINTS, **endpoint("maps"))
        replace(a, client_id=wrong).refused(400, "PUT", HEARTBEAT)
    a.refused(50404, "PUT", HEARTBEAT)


def test_a_client_has_at_most_100_endpoints() -> None:
    with CheckedServer() as node:
        at = Caller(node, client_id="busy")
        in_parallel(lambda n: at("POST", MCP, **remote(f"s{n}")), range(101), 8)
        for n in (*range(100), 0):
            at("POST", ENDPOINTS, **endpoint(f"s{n}"))
        at.refused(50103, "POST", ENDPOINTS, **endpoint("s100"))
        at("PUT", HEARTBEAT)
        at("DELETE", ENDPOINTS, **endpoint("s0"))
        at("POST", ENDPOINTS, **endpoint("s100"))


def test_heartbeats_outlast_a_node_and_silence_expires() -> None:
    with three_nodes() as members:
        first, *others = (Caller(node, client_id="alive") for node in members)
        kept = [f"s{n}" for n in range(6)]
        for name in (*kept, "lost"):
            first("POST", MCP, **remote(name))
        for name in kept:
            first("POST", ENDPOINTS, **endpoint(name))
        silent = replace(others[0], client_id="silent")
        silent("POST", ENDPOINTS, **endpoint("lost"))

        def health(name: str) -> list[bool]:
            return [host["healthy"] for at in others for host in at(
                "GET", "/v1/ns/instance/list", serviceName=f"mcp-endpoints@@{name}::1")["hosts"]]

        wait_equal(lambda: [health(name) for name in (*kept, "lost")], [[True, True]] * 7)
        wait_equal(lambda: [at("GET", "/v1/ns/operator/metrics", onlyStatus=False)["instanceCount"]
                            for at in others], [14, 14])
        first.node.kill9()
        turns = cycle(others)

        def after_a_heartbeat() -> list[bool]:
            assert next(turns)("PUT", HEARTBEAT) == LIVENESS
            assert all(health(name) == [True, True] for name in kept)
            return health("lost")

        wait_until(lambda: after_a_heartbeat() == [False, False], MAX_WAIT_S, "it is unhealthy", 1)
        wait_until(lambda: not after_a_heartbeat(), MAX_WAIT_S, "it expires", 1)
        # Neither a live endpoint nor a retry may hide the loss from the client.
        silent("POST", ENDPOINTS, **endpoint("s0", 7002))
        for _ in range(3):
            silent.refused(50404, "PUT", HEARTBEAT)
        silent("POST", ENDPOINTS, **endpoint("lost"))
        silent("PUT", HEARTBEAT)


def test_clients_and_drafts_need_permissions() -> None:
    with CheckedServer(settings={"core.auth.enabled": "true"}) as node:
        admin = Admin(node).create()
        user = admin.add(User("ann"), ("public:*:ai/her*", "rw"), ("public:*:ai/other", "r"),
                         ("public:G:naming/seen", "r"))
        root = Caller(node, token=admin.token(), client_id="c")
        ann = replace(root, token=str(log_in(node, user)["accessToken"]))
        root("POST", MCP, **remote("other"))
        root("POST", "mcp/draft", **remote("other", "2"))
        root("POST", "mcp/draft", **remote("another"))
        ann("GET", CAPABILITIES)
        ann("POST", MCP, **remote("hers"))
        ann("POST", MCP, **server("her-ref", "1", ref("seen")))
        writes = [("POST", MCP), ("POST", ENDPOINTS), ("DELETE", ENDPOINTS), ("PUT", "mcp/draft"),
                  ("DELETE", "mcp/draft"), ("POST", "mcp/submit")]
        for method, path in writes:
            ann.refused(403, method, path, **endpoint("other"), **remote("other", "2"), version="2")
        for method, path in (*writes, ("PUT", HEARTBEAT), ("GET", MCP), ("GET", CAPABILITIES)):
            replace(ann, token="").refused(403, method, path, **endpoint("hers"))
        ann.refused(403, "POST", ENDPOINTS, **endpoint("other"), **remote("hers"))
        ann.refused(403, "POST", ENDPOINTS, **endpoint("her-ref"))
        ann.refused(403, "POST", MCP, **server("hers", "2", ref("db")), createDraft=True)
        ann.refused(403, "GET", "mcp/version", mcpName="another", version="1")
        assert ann("GET", "mcp/draft/list", mcpName="her")["totalCount"] == 1
        ann("POST", ENDPOINTS, **endpoint("hers"))
        for method, path in (("POST", ENDPOINTS), ("DELETE", ENDPOINTS), ("PUT", HEARTBEAT)):
            root.refused(403, method, path, **endpoint("hers"))
        ann("PUT", HEARTBEAT)
        admin.revoke(user, ("public:*:ai/her*", "rw"))
        ann.refused(50404, "PUT", HEARTBEAT)
