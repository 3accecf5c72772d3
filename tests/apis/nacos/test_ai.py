"""The registries of MCP servers, agents, prompts, skills and agent specs."""

import json
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from dataclasses import dataclass
from typing import Any

from clients.support.accounts import Admin, User, log_in
from harness.support.archives import MULTIPART, multipart, unzipped, zipped
from harness.support.assertions import in_parallel
from harness.support.cluster import three_nodes
from harness.support.connection import Connection
from harness.support.grpc_connection import GrpcConnection
from harness.support.http_client import fetch
from harness.support.server import Server, wait_until
from harness.support.stopping import CheckedServer

MAX_WAIT_S = 60
OWN_ID = "e64cd534-6565-4f75-a870-aedeb2204738"
MANUAL = "---\nmetadata: {name: other}\nname: pdf\ndescription: >\n  fills\n  forms\n---\nDo so."
Json = dict[str, Any]


@dataclass
class Caller:
    """Paths without a slash in front are below /v3/admin/ai."""

    node: Server
    space: str = ""
    token: str = ""
    client_id: str = ""

    def send(self, method: str, path: str, **given: Any) -> tuple[int, Any]:
        texts = {name: each if isinstance(each, str) else json.dumps(each)
                 for name, each in given.items()}
        headers = {"accessToken": self.token, "X-Nacos-Client-Id": self.client_id}
        with closing(Connection(self.node.address, MAX_WAIT_S)) as link:
            status, body = link.call(method, path if path[0] == "/" else f"/v3/admin/ai/{path}",
                                     headers, namespaceId=self.space, **texts)
        return status, json.loads(body) if body.startswith("{") else body

    def __call__(self, method: str, path: str, **given: Any) -> Any:
        status, body = self.send(method, path, **given)
        assert status == 200, (method, path, status, body)
        return body.get("data", body) if isinstance(body, dict) else body

    def refused(self, expected: int, method: str, path: str, **given: Any) -> None:
        """With that status, or that code in the envelope."""
        status, body = self.send(method, path, **given)
        assert expected == (status if expected < 600 else body["code"]), (path, given, body)

    def raw(self, path: str, file: bytes = b"") -> tuple[int, Any, bytes]:
        url = self.node.url(f"{path}&namespaceId={self.space}&accessToken={self.token}")
        if file:
            response = fetch("POST", url, multipart({"file": file}),
                             headers={"Content-Type": MULTIPART})
        else:
            response = fetch("GET", url)
        return response.status, response.headers, response.body

    def upload(self, files: dict[str, str], query: str = "", kind: str = "skills") -> int:
        return self.raw(f"/v3/admin/ai/{kind}/upload?{query}", zipped(files))[0]

    def publish(self, group: str, name: str, content: Json) -> None:
        self("POST", "/v2/cs/config", group=group, dataId=name, content=content)

    def config(self, group: str, name: str) -> Any:
        status, body = self.send("GET", "/v2/cs/config", group=group, dataId=name)
        return json.loads(body["data"]) if status == 200 else None

    def ports(self, name: str) -> list[int]:
        return [each["port"] for each in self("GET", "mcp", mcpName=name)["backendEndpoints"]]

    def sdk(self) -> GrpcConnection:
        link = GrpcConnection(self.node.host, self.node.sdk_port, MAX_WAIT_S, "ai")
        link.shown = {"accessToken": self.token}
        return link


def server(name: str, version: str = "1", endpoint: Json | None = None, **more: Any) -> Json:
    spec = {"name": name, "protocol": "mcp-sse" if endpoint else "stdio",
            "versionDetail": {"version": version}, "remoteServerConfig": {"exportPath": "/sse"}}
    return {"serverSpecification": spec | more, "endpointSpecification": endpoint or ""}


def marked(name: str, version: str, mark: str) -> Json:
    """Specification and tools, which are two configs, tell whose they are."""
    return server(name, version, description=mark) | {
        "toolSpecification": {"tools": [{"name": mark}]}}


def mark_of(at: Caller, name: str, version: str = "") -> str:
    shown = at("GET", "mcp", mcpName=name, version=version)
    assert shown["description"] == shown["toolSpec"]["tools"][0]["name"], shown
    return str(shown["description"])


def direct(port: int) -> Json:
    return {"type": "DIRECT", "data": {"address": "127.0.0.1", "port": str(port)}}


def ref(service: str) -> Json:
    return {"type": "REF", "data": {"groupName": "G", "serviceName": service}}


def card(name: str, version: str = "1", **more: Any) -> Json:
    return {"name": name, "version": version, "protocolVersion": "0.3.0",
            "preferredTransport": "JSONRPC", "url": "http://localhost/own"} | more


def check_servers(a: Caller, b: Caller) -> None:
    made = a("POST", "mcp", **server("maps", "1", direct(7001), novel=[0.1, None]))
    assert b("GET", "/v3/console/ai/mcp", mcpId=made)["novel"] == [0.1, None]
    assert a.config("mcp-server", f"{made}-1-mcp-server.json")["name"] == "maps"
    b.refused(409, "POST", "mcp", **server("maps", "2"))
    for wrong in (server("x", id="7"), server("x", id=made), server("x", protocol="mcp-sse"),
                  server("x y"), server("x", ""), server("x", "1", direct(70000)),
                  server("x", "1", ref("")), server("x", description={})):
        b.refused(400, "POST", "mcp", **wrong)
    b.refused(400, "PUT", "mcp", **server("renamed", id=made))
    b.refused(50000, "PUT", "mcp", **server("x"))
    assert a("GET", "mcp/list")["totalCount"] == 1
    b("PUT", "mcp", latest=False, **server("maps", "2", ref("tiles")))
    assert a.ports("maps") == [7001]
    a("DELETE", "mcp", mcpName="maps", version="1")
    b.refused(50001, "GET", "mcp", mcpName="maps", version="1")
    assert not a("GET", "/v1/ns/instance/list", serviceName="mcp-endpoints@@maps::1")["hosts"]
    assert b.ports("maps") == []
    a("POST", "/v1/ns/instance", serviceName="G@@tiles", ip="127.0.0.1", port=7002)
    wait_until(lambda: b.ports("maps") == [7002], MAX_WAIT_S, "endpoints follow the service")
    a("DELETE", "mcp", mcpId=made)
    b.refused(50000, "GET", "mcp", mcpName="maps")
    assert not a.config("mcp-server", f"{made}-2-mcp-server.json")
    assert not a.config("mcp-server-versions", f"{made}-mcp-versions.json")


def check_official(a: Caller, b: Caller) -> None:
    made = a("POST", "mcp", **server("io.x/b", "1", direct(7003)))
    a("PUT", "mcp", **marked("io.x/b", "2", "two"))
    a("POST", "mcp", **server("io.x/c"))
    a("POST", "mcp", **server("io.x/off", enabled=False))
    anybody = Caller(b.node)
    first = anybody("GET", "/v0.1/servers", search="IO.x", limit=2)
    a("POST", "mcp", **server("io.x/a"))
    rest = anybody("GET", "/v0.1/servers", search="io.x", cursor=first["metadata"]["nextCursor"])
    assert [each["server"]["name"][-1] + each["server"]["version"]
            for each in first["servers"] + rest["servers"]] == ["b1", "b2", "c1"]
    assert rest["metadata"] == {"count": 1}
    versions = "/v0.1/servers/io.x%2Fb/versions"
    assert anybody("GET", versions)["metadata"]["count"] == 2
    assert anybody("GET", f"{versions}/latest")["server"]["version"] == "2"
    assert a("GET", f"{versions}/1")["server"]["remotes"] == [
        {"type": "sse", "url": "http://127.0.0.1:7003/sse"}]
    older = b("GET", "/v0/servers", offset=1, limit=1)
    assert (older["total_count"], older["servers"][0]["id"]) == (3, made)
    assert b("GET", f"/v0/servers/{made}/tools")["tools"] == [{"name": "two"}]
    assert b("GET", "/v0/servers", updated_since="2999-01-01T00:00:00Z")["servers"] == []
    assert b.send("GET", "/v0/servers/io.x%2Foff") == (404, {"error": "Server not found"})
    for name, wrong in (("limit", 101), ("offset", -1), ("cursor", "?"), ("updated_since", "x")):
        b.refused(400, "GET", "/v0/servers", **{name: wrong})


def check_agents(a: Caller, b: Caller) -> None:
    a("POST", "a2a", agentCard=card("agent1", novel={"a": 1}), registrationType="SERVICE")
    assert a.config("agent-version", "____:agent_049-1")["name"] == "agent1"
    assert b("GET", "a2a", agentName="agent1")["novel"] == {"a": 1}
    assert b("GET", "a2a", agentName="agent1", registrationType="1.0.0")["name"] == "agent1"
    b.refused(400, "POST", "a2a", agentCard=card("x"), registrationType="1.0.0")
    b.refused(409, "POST", "a2a", agentCard=card("agent1"))
    b.refused(400, "POST", "a2a", agentCard=card("x", url=""))
    b.refused(50101, "GET", "a2a", agentName="agent1", version="2")
    with closing(a.sdk()) as sdk:
        sdk.call("AgentEndpointRequest", {
            "namespaceId": a.space, "agentName": "agent1", "type": "registerEndpoint",
            "endpoint": {"address": "::1", "port": 7004, "version": "1", "query": "a=b"}})
        wait_until(lambda: b("GET", "a2a", agentName="agent1")["url"] == "http://[::1]:7004?a=b",
                   MAX_WAIT_S, "the card has the endpoint")
    wait_until(lambda: b("GET", "a2a", agentName="agent1")["url"] == "http://localhost/own",
               MAX_WAIT_S, "the endpoint goes with the connection")
    face = {"url": "http://localhost/v1", "protocolBinding": "GRPC", "protocolVersion": "1.0"}
    a("POST", "a2a", agentCard={"name": "a-b", "version": "1", "supportedInterfaces": [face]})
    b.refused(409, "POST", "a2a", agentCard=card("a", "b-1"))
    assert b("GET", "a2a", agentName="a-b")["preferredTransport"] == "GRPC"
    for at in (a, b):
        at("DELETE", "a2a", agentName="agent1")
    b.refused(50100, "GET", "a2a", agentName="agent1")


def check_lists_forget_a_deleted_version(a: Caller, b: Caller) -> None:
    for method, version in (("POST", "1"), ("PUT", "2")):
        a(method, "mcp", **server("x", version, description=version, enabled=version == "2"))
        a(method, "a2a", agentCard=card("x", version, description=version), setAsLatest=True)
    for kind in ("mcp", "a2a"):
        a("DELETE", kind, mcpName="x", agentName="x", version="2")
        assert b("GET", f"{kind}/list")["pageItems"][0]["description"] == "1"
    assert b("GET", "/v0/servers")["servers"] == []


def check_prompts(a: Caller, b: Caller) -> None:
    served, key = "/v3/client/ai/prompt", {"promptKey": "greet"}
    assert a("POST", "prompt/draft", template="one", **key) == "0.0.1"
    b.refused(409, "POST", "prompt/draft", template="other", **key)
    b.refused(404, "GET", served, version="0.0.1", **key)
    b.refused(400, "POST", "prompt/publish", version="0.0.1", **key)
    b("PUT", "prompt/draft", template=" two\n", **key)
    a("POST", "prompt/submit", **key)
    shown = b("GET", served, label="unknown", **key)
    assert shown["template"] == " two\n"
    assert b.send("GET", served, md5=shown["md5"], **key) == (304, "")
    b.refused(400, "POST", "prompt", version="1.0.0.0", template="x", **key)
    a("POST", "prompt/draft", basedOnVersion="0.0.1", targetVersion="1.0.0", **key)
    a("POST", "prompt/force-publish", version="1.0.0", **key)
    assert b("GET", served, md5=shown["md5"], **key)["version"] == "1.0.0"
    a("POST", "prompt/offline", version="1.0.0", **key)
    b.refused(404, "PUT", "prompt/labels", labels={"a": "0.0.1", "b": "9.9.9"}, **key)
    assert b("GET", "prompt/governance", **key)["labels"] == {"latest": "0.0.1"}
    a("DELETE", "prompt", **key)
    assert not a.config("nacos-ai-prompt", "greet.0.0.1.json")
    b.refused(404, "GET", served, **key)


def check_skills(a: Caller, b: Caller) -> None:
    for wrong in ({"a.txt": ""}, {"SKILL.md": "no head"}, {"SKILL.md": MANUAL, "../up": ""},
                  {"SKILL.md": MANUAL, "large": "0" * (3 << 20)}):
        assert a.upload(wrong) == 400, list(wrong)
    assert a.upload({"SKILL.md": MANUAL.replace("\n", "\r")}) == 200
    files = {"pdf/SKILL.md": MANUAL, "pdf/scripts/deep/fill.py": "pass"}
    assert (b.upload(files), b.upload(files, "overwrite=true")) == (409, 200)
    assert a("GET", "skills", skillName="pdf")["description"] == "fills forms"
    a("POST", "skills/submit", skillName="pdf")
    _, headers, body = b.raw("/v3/client/ai/skills?name=pdf")
    assert (unzipped(body), headers["X-Nacos-Skill-Resolved-Version"]) == (files, "0.0.1")
    status, again, _ = b.raw(f"/v3/client/ai/skills?name=pdf&md5={headers['X-Nacos-Skill-Md5']}")
    assert (status, again["ETag"]) == (304, headers["ETag"])
    b.refused(20004, "GET", "/v3/client/ai/skills", name="none")
    b.refused(10000, "GET", "/v3/client/ai/skills")
    draft = {"name": "pdf", "skillMd": "x", "description": "given up"}
    for odd in ({"name": "a", "content": ["lost"]}, {"name": "a", "metadata": "base64"}):
        a.refused(400, "POST", "skills/draft", skillCard=draft | {"resource": {"a": odd}})
    a("POST", "skills/draft", skillCard=draft)
    a("DELETE", "skills/draft", skillName="pdf")
    shown = b("GET", "skills", skillName="pdf")
    assert shown["description"] == shown["versions"][0]["description"] == "fills forms"


def check_agent_specs(a: Caller, b: Caller) -> None:
    def configs() -> int:
        return int(a("GET", "/v3/admin/cs/config/list", search="blur", dataId="", groupName="",
                     pageNo=1, pageSize=1)["totalCount"])

    served, key = "/v3/client/ai/agentspecs", {"agentSpecName": "cook"}
    files = {"manifest.json": '{"name": "cook", "tags": ["food"]}', "a.md": "one", "b.md": "two"}
    for wrong in ({"a.md": ""}, {"manifest.json": "{"}, {"manifest.json": "{}"},
                  files | {"../up": ""}, files | {"a__md": ""}):
        assert a.upload(wrong, kind="agentspecs") == 400, wrong
    for name in ("", "a/b", "enc.61", 49 * "n"):
        a.refused(400, "POST", "agentspecs/draft", agentSpecName=name)
    assert configs() == 0
    assert a("POST", "agentspecs/draft", **key) == "0.0.1"
    assert b.upload(files, "overwrite=true", "agentspecs") == 200
    b.refused(404, "GET", served, name="cook")
    a("POST", "agentspecs/submit", **key)
    assert b("GET", served, name="cook")["resource"]["b__md"]["content"] == "two"
    b.refused(404, "GET", "skills", skillName="cook")
    assert b("GET", "agentspecs/list", bizTags="food")["totalCount"] == 1
    before = configs()
    a("POST", "agentspecs/draft", **key)
    a("PUT", "agentspecs/draft", agentSpecCard={"name": "cook", "content": "{}"})
    assert a.config("agentspec__cook", "agentspec_index.json")["version"] == "0.0.1"
    a("DELETE", "agentspecs/draft", **key)
    assert configs() == before > 0
    a("DELETE", "agentspecs", **key)
    assert configs() == 0
    b.refused(10000, "GET", "pipelines")


def check_writers_at_once(a: Caller, b: Caller) -> None:
    def create(n: int) -> int:
        return (a, b)[n % 2].send("POST", "mcp", **marked("raced", "1", str(n)))[0]

    def add(n: int) -> None:
        for version in (f"v{n}", "1"):
            (a, b)[n % 2]("PUT", "mcp", **marked("raced", version, str(n)))
            mark_of((b, a)[n % 2], "raced", "1")

    statuses = in_parallel(create, range(6), threads=6)
    assert sorted(statuses) == [200] + 5 * [409], statuses
    assert mark_of(a, "raced") == str(statuses.index(200))
    in_parallel(add, range(6), threads=6)
    assert [mark_of(b, "raced", f"v{n}") for n in range(6)] == list("012345")


def check_assets_at_once(a: Caller, b: Caller) -> None:
    def publish(n: int) -> None:
        (a, b)[n % 2]("POST", "prompt", promptKey="raced", version=f"1.0.{n}", template=str(n))
        assert (a, b)[n % 2].config("nacos-ai-prompt", f"raced.1.0.{n}.json")

    def draft(n: int) -> int:
        return (a, b)[n % 2].send("POST", "prompt/draft", promptKey="raced", template=str(n))[0]

    in_parallel(publish, range(12), threads=6)
    statuses = in_parallel(draft, range(6), threads=6)
    assert sorted(statuses) == [200] + 5 * [409], statuses
    assert b("GET", "prompt/versions", promptKey="raced")["totalCount"] == 13
    shown = b("GET", "prompt/version", promptKey="raced", version="1.0.12")
    assert shown["template"] == str(statuses.index(200))


def check_exact_search(a: Caller, b: Caller) -> None:
    for name in ("x1", "x12"):
        a("POST", "mcp", **server(name, id=OWN_ID if name == "x1" else ""))
        a("POST", "a2a", agentCard=card(name))
        a("POST", "prompt/draft", promptKey=name, template="x")
    for kind, key in (("mcp", "mcpName"), ("a2a", "agentName"), ("prompt", "promptKey")):
        assert [b("GET", f"{kind}/list", search=how, **{key: name})["totalCount"]
                for how, name in (("accurate", "x1"), ("accurate", "X1"), ("accurate", "x*"),
                                  ("accurate", ""), ("blur", "x1"))] == [1, 0, 0, 2, 2], kind
    found = b("GET", "/v0/servers", searchMode="accurate", serverName="x1")["servers"]
    assert [each["id"] for each in found] == [OWN_ID]


def check_one_name_with_many_ids(a: Caller, b: Caller) -> None:
    def create(n: int) -> int:
        own = f"{OWN_ID[:-2]}{n:02}"
        return (a, b)[n % 2].send("POST", "mcp", **server(f"raced{n // 6}", id=own))[0]

    for first in range(0, 30, 6):
        statuses = in_parallel(create, range(first, first + 6), threads=6)
        assert sorted(statuses) == [200] + 5 * [409], statuses
    assert b("GET", "mcp/list")["totalCount"] == 5
    # The name index follows changes that are made through the config API.
    where = ("mcp-server-versions", f"{a('GET', 'mcp', mcpName='raced0')['id']}-mcp-versions.json")
    a.publish(*where, a.config(*where) | {"name": "renamed"})
    b.refused(409, "POST", "mcp", **server("renamed"))
    b("POST", "mcp", **server("raced0"))
    a("DELETE", "/v2/cs/config", group=where[0], dataId=where[1])
    b("POST", "mcp", **server("renamed"))


def check_entries_of_nacos(a: Caller, b: Caller) -> None:
    index = {"id": OWN_ID, "name": "old", "latestPublishedVersion": "1",
             "versionDetails": [{"version": "1"}]}
    tools = f"{OWN_ID}-1-mcp-tools.json"
    a.publish("mcp-server-versions", f"{OWN_ID}-mcp-versions.json", index)
    a.publish("mcp-tools", tools, {"tools": [{"name": "java"}]})
    a.publish("mcp-server", f"{OWN_ID}-1-mcp-server.json",
              server("old", description="java", toolsDescriptionRef=tools)["serverSpecification"])
    assert mark_of(b, "old") == "java"
    b.refused(409, "POST", "mcp", **server("old"))
    a.publish("nacos-ai-prompt", "old.label-version-mapping.json",
              {"promptKey": "old", "versions": ["1.0.0"], "latestVersion": "1.0.0"})
    a.publish("nacos-ai-prompt", "old.descriptor.json", {"description": "of Java"})
    a.publish("nacos-ai-prompt", "old.1.0.0.json", {"template": "Hi"})
    assert b("GET", "/v3/client/ai/prompt", promptKey="old")["template"] == "Hi"
    assert b("GET", "prompt/list")["pageItems"][0]["description"] == "of Java"
    a.publish("agent", "app.json", {"threads": 4})
    b.refused(409, "POST", "a2a", agentCard=card("app.json"))
    assert b("GET", "a2a/list")["totalCount"] == 0


def check_all(first: Server, second: Server) -> None:
    for check in (check_servers, check_official, check_agents, check_prompts, check_skills,
                  check_agent_specs, check_writers_at_once, check_entries_of_nacos,
                  check_lists_forget_a_deleted_version, check_one_name_with_many_ids,
                  check_assets_at_once, check_exact_search):
        check(Caller(first, check.__name__), Caller(second, check.__name__))


def test_one_node_keeps_the_registries() -> None:
    with CheckedServer() as node:
        check_all(node, node)
        status, _, archive = Caller(node, "check_official").raw("/v3/admin/cs/config/export?")
        copy = Caller(node, "public")
        assert (status, copy.raw("/v3/admin/cs/config/import?", archive)[0]) == (200, 200)
        assert mark_of(copy, "io.x/b") == "two"


def test_a_member_shows_writes_to_another_member() -> None:
    with three_nodes() as nodes:
        check_all(nodes[0], nodes[2])


def test_a_change_that_was_cut_off_is_finished() -> None:
    with CheckedServer() as node, ThreadPoolExecutor(1) as pool:
        at, done = Caller(node), [0]
        made = at("POST", "mcp", **marked("cut", "1", "0"))

        def write() -> None:
            with suppress(OSError):
                for n in range(1, 5000):
                    at("PUT", "mcp", **marked("cut", "1", str(n)))
                    done.append(n)

        writer = pool.submit(write)
        wait_until(lambda: len(done) > 5, MAX_WAIT_S, "some are written")
        node.kill9()
        writer.result()
        node.start()
        assert int(mark_of(at, "cut")) - done[-1] in (0, 1)
        # What a node leaves behind that dies right after its first write.
        where = ("mcp-server-versions", f"{made}-mcp-versions.json")
        index, tools = at.config(*where), f"{made}-1-mcp-tools.json"
        at.publish(*where, index | {"musterPending": {"parts": {tools: '{"tools":[]}'}}})
        assert at("GET", "mcp", mcpId=made)["toolSpec"] == {"tools": []}
        assert (at.config("mcp-tools", tools), at.config(*where)) == ({"tools": []}, index)


def test_users_reach_only_their_entries() -> None:
    with CheckedServer(settings={"core.auth.enabled": "true"}) as node:
        admin = Admin(node).create()
        user = admin.add(User("ann"), ("public:*:ai/her*", "rw"), ("public:G:naming/seen", "r"))
        root = Caller(node, token=admin.token())
        ann = Caller(node, token=str(log_in(node, user)["accessToken"]))
        other = root("POST", "mcp", **server("other"))
        ann("POST", "mcp", **server("hers", "1", ref("seen")))
        assert ann("GET", "mcp/list", mcpName="her")["totalCount"] == 1
        for path in ("mcp/list", "/v3/console/ai/a2a/list", "/v0/servers", "/v3/client/ai/skills"):
            Caller(node).refused(403, "GET", path)
        for method in ("GET", "DELETE"):
            ann.refused(403, method, "mcp", mcpName="hers", mcpId=other)
        for wrong in (server("other"), server("hers", id=other), server("hers", "1", ref("db"))):
            ann.refused(403, "PUT", "mcp", mcpName="hers", **wrong)
        ann.refused(403, "POST", "a2a", agentName="hers", agentCard=card("other"))
        ann.refused(403, "POST", "prompt/force-publish", promptKey="hers", version="1.0.0")
        assert ann.upload({"SKILL.md": MANUAL}, "skillName=hers") == 403
        root("POST", "skills/draft", skillCard={"name": "hers", "skillMd": "x"})
        ann("GET", "skills", skillName="hers")
        root("PUT", "skills/scope", skillName="hers", scope="PRIVATE")
        ann.refused(403, "GET", "skills", skillName="hers")
        assert ann("GET", "skills/list", skillName="hers")["totalCount"] == 0
        ann("POST", "agentspecs/draft", agentSpecName="hers")
        ann.refused(403, "POST", "agentspecs/draft", agentSpecName="hers",
                    agentSpecCard={"name": "other", "content": "{}"})
        ann.refused(403, "GET", "/v3/client/ai/agentspecs", name="other", agentSpecName="hers")
        ann.refused(403, "GET", "pipelines", resourceType="SKILL", resourceName="other")
        joining = {"address": "127.0.0.1", "port": 7005, "type": "registerEndpoint"}
        with closing(ann.sdk()) as sdk:
            def code(kind: str, **body: Any) -> int:
                return int(sdk.call(f"{kind}Request", {"mcpName": "hers"} | body)[1]["errorCode"])

            assert (code("QueryMcpServer"), code("QueryMcpServer", mcpName="other")) == (0, 403)
            assert code("ReleaseMcpServer", **server("other", "2", direct(7006))) == 403
            assert code("McpServerEndpoint", **joining) == 403
            assert code("McpServerEndpoint", mcpId=other, **joining) == 403
            assert code("QueryPrompt", promptKey="other") == 403
        Caller(node, "dev", admin.token())("POST", "mcp", **server("hidden"))
        admin.grant(user, ("public:*:ai/*", "r"))
        assert [each["name"] for each in ann("GET", "/v0/servers")["servers"]] == ["hers", "other"]


def test_pending_writes_are_finished_without_a_reader() -> None:
    """The agent is in a partition with the index, and the skill is as an older release left it."""
    with CheckedServer() as node:
        at = Caller(node)
        at("POST", "a2a", agentCard=card("left"))
        index = at.config("agent", "left")
        at.publish("agent", "left", index | {"musterPending": {"parts": {"left-1": "[1]"}}})
        at.publish("nacos-ai-skill", "gone.json", {"musterPending": {"parts": {"gone:1": "[2]"}}})
        node.kill9()
        node.start()
        wait_until(lambda: (at.config("agent", "left"), at.config("nacos-ai-skill", "gone.json"))
                   == (index, None), MAX_WAIT_S, "the job finishes both changes")
        assert at.config("agent-version", "left-1") == [1]
        assert at.config("nacos-ai-skill-version", "gone:1") == [2]


def test_a_poll_detects_a_new_agent_spec() -> None:
    with CheckedServer() as node:
        at, md5, path = Caller(node), "", "/v3/client/ai/agentspecs?name=clerk&md5="
        for text in ("first", "second"):
            at("POST", "agentspecs/draft", agentSpecCard={"name": "clerk", "content": text})
            version = at("POST", "agentspecs/submit", agentSpecName="clerk")
            status, headers, body = at.raw(path + md5)
            assert (status, json.loads(body)["data"]["content"]) == (200, text)
            assert headers["X-Nacos-AgentSpec-Resolved-Version"] == version
            md5 = headers["X-Nacos-AgentSpec-Md5"]
            assert at.raw(path + md5)[0] == 304


def test_skills_and_agent_specs_keep_commit_messages() -> None:
    with CheckedServer() as node:
        at = Caller(node)
        assert at.upload({"SKILL.md": MANUAL}, "commitMsg=why") == 200
        at("POST", "agentspecs/draft", agentSpecCard={"name": "pdf", "content": "{}"},
           commitMsg="why")
        for kind in ("skills", "agentspecs"):
            (version,) = at("GET", kind, skillName="pdf", agentSpecName="pdf")["versions"]
            assert version["commitMsg"] == "why"


def test_a_quota_limits_only_new_entries() -> None:
    with CheckedServer(settings={"config.capacity.limit-check": "true"}) as node:
        at = Caller(node, "small")
        at("POST", "/v3/admin/cs/capacity", quota=1)
        at("POST", "a2a", agentCard=card("first"))
        at("PUT", "a2a", agentCard=card("first", "2"))
        assert "reach quota" in str(at.send("POST", "a2a", agentCard=card("second"))[1])
        assert at("GET", "a2a/list")["totalCount"] == 1
