"""The pages of MCP servers and agents."""

import json

from playwright.sync_api import expect

from console.desk import HOSTILE, Desk

MCP, A2A = "/nacos/v3/admin/ai/mcp", "/nacos/v3/admin/ai/a2a"


def add_server(desk: Desk, space: str, method: str, version: str, tool: str) -> None:
    server = {"name": "maps", "protocol": "mcp-sse", "version": version, "description": HOSTILE,
              "remoteServerConfig": {"exportPath": "/sse"}}
    tools = {"tools": [{"name": tool, "description": "Finds places",
                        "inputSchema": {"type": "object", "properties": {"city": {}}}}]}
    endpoint = {"type": "DIRECT", "data": {"address": "127.0.0.1", "port": "9"}}
    desk.cluster.api(method, MCP, {
        "namespaceId": space, "serverSpecification": json.dumps(server),
        "toolSpecification": json.dumps(tools), "endpointSpecification": json.dumps(endpoint)})


def add_agent(desk: Desk, space: str) -> None:
    card = {"name": "planner", "version": "1.0.0", "protocolVersion": "0.3.0",
            "preferredTransport": "JSONRPC", "url": "http://127.0.0.1:9/a2a",
            "skills": [{"id": "plan", "name": "Plan a trip", "tags": ["travel"]}]}
    desk.cluster.api("POST", A2A, {"namespaceId": space, "agentCard": json.dumps(card)})


def servers_and_agents_are_shown_and_deleted(desk: Desk) -> None:
    space = desk.name("ai")
    add_server(desk, space, "POST", "1.0.0", "geocode")
    add_server(desk, space, "PUT", "2.0.0", "route")
    add_agent(desk, space)
    desk.open(f"ai?namespace={space}")
    expect(desk.row("maps")).to_contain_text("2.0.0mcp-sse")
    desk.inspect()
    desk.main.get_by_role("link", name="maps").click()
    expect(desk.row("route")).to_contain_text("city")
    expect(desk.row("127.0.0.1:9/sse")).to_be_visible()
    desk.inspect()
    desk.main.get_by_role("link", name="1.0.0").click()
    expect(desk.row("geocode")).to_be_visible()
    desk.button("Delete", desk.row("1.0.0")).click()
    expect(desk.dialog).to_contain_text(space)
    desk.confirm("Delete")
    expect(desk.row("route")).to_be_visible()
    left = desk.cluster.api("GET", MCP, {"namespaceId": space, "mcpName": "maps"})["allVersions"]
    assert [one["version"] for one in left] == ["2.0.0"], left
    desk.button("Delete all versions").click()
    desk.confirm("Delete")
    expect(desk.main).to_contain_text("Nacos AiService")

    desk.link("Agents").click()
    desk.main.get_by_role("link", name="planner").click()
    expect(desk.row("Plan a trip")).to_contain_text("travel")
    expect(desk.row("127.0.0.1:9/a2a")).to_contain_text("JSONRPC")
    desk.button("Delete", desk.row("1.0.0")).click()
    desk.confirm("Delete")
    expect(desk.main).to_contain_text("Nacos AiService")
    assert desk.cluster.api("GET", f"{A2A}/list", {"namespaceId": space})["totalCount"] == 0


def a_reader_cannot_delete(desk: Desk) -> None:
    space, user = desk.name("ai"), desk.name("reader")
    add_agent(desk, space)
    desk.cluster.add_user(user, {f"{space}:*:ai/*": "r"})
    with desk.other(user) as other:
        other.open(f"ai/agents?namespace={space}&name=planner")
        expect(other.row("1.0.0")).to_contain_text("Latest version")
        other.inspect()
        expect(other.main.get_by_role("button", name="Delete")).to_have_count(0)


OPEN = [servers_and_agents_are_shown_and_deleted]
GUARDED = [a_reader_cannot_delete]
