"""The pages of MCP servers and agents."""

import json
from typing import Any

from playwright.sync_api import expect

from apis.console.desk import HOSTILE, Desk
from apis.console.variants import with_accounts, without_accounts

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


@without_accounts
def test_servers_and_agents_are_shown_and_deleted(desk: Desk) -> None:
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
    desk.perform("Delete all versions", "Delete")
    expect(desk.main).to_contain_text("Nacos AiService")

    desk.link("Agents").click()
    desk.main.get_by_role("link", name="planner").click()
    expect(desk.row("Plan a trip")).to_contain_text("travel")
    expect(desk.row("127.0.0.1:9/a2a")).to_contain_text("JSONRPC")
    desk.perform("Delete", "Delete", row="1.0.0")
    expect(desk.main).to_contain_text("Nacos AiService")
    assert desk.cluster.api("GET", f"{A2A}/list", {"namespaceId": space})["totalCount"] == 0


def read_server(desk: Desk, space: str, version: str = "") -> Any:
    return desk.cluster.api("GET", MCP, {"namespaceId": space, "mcpName": "maps",
                                         "version": version})


@with_accounts
def test_a_reader_cannot_delete(desk: Desk) -> None:
    space, user = desk.name("ai"), desk.name("reader")
    add_agent(desk, space)
    desk.cluster.add_user(user, {f"{space}:*:ai/*": "r"})
    with desk.other(user) as other:
        other.open(f"ai/agents?namespace={space}&name=planner")
        expect(other.row("1.0.0")).to_contain_text("Latest version")
        other.inspect()
        expect(other.main.get_by_role("button", name="Delete")).to_have_count(0)
        add_server(desk, space, "POST", "1.0.0", "geocode")
        other.open(f"ai?namespace={space}&name=maps")
        expect(other.row("geocode")).to_be_visible()
        other.settle()
        expect(other.main.get_by_role("button")).to_have_count(0)


@without_accounts
def test_an_edit_keeps_all_else_and_merges(desk: Desk) -> None:
    space = desk.name("ai")
    server = {"name": "maps", "protocol": "mcp-sse", "version": "1", "description": "old",
              "enabled": False, "x-owner": {"team": HOSTILE}, "versionDetail": {"note": "kept"},
              "remoteServerConfig": {"exportPath": "/sse", "x-retries": 3}}

    def write(method: str, tool: str, port: str) -> None:
        tools = {"tools": [{"name": tool, "inputSchema": {"maximum": 2**63 - 1}}],
                 "toolsMeta": {tool: {"enabled": False}}}
        address = {"address": "127.0.0.1", "port": port, "transportProtocol": "https"}
        desk.cluster.api(method, MCP, {
            "namespaceId": space, "serverSpecification": json.dumps(server),
            "toolSpecification": json.dumps(tools),
            "resourceSpecification": json.dumps({"resources": [{"uri": "map://world"}]}),
            "endpointSpecification": json.dumps({"type": "DIRECT", "data": address})})

    write("POST", "geocode", "9")
    desk.open(f"ai?namespace={space}&name=maps")
    desk.button("Edit").click()
    desk.enter({"Description": "mine"})
    expect(desk.dialog.locator(".diff ins")).to_have_text(['"description": "mine",'])
    write("PUT", "route", "10")
    theirs = read_server(desk, space)
    desk.expect_refusal("Save", "merged into your text")
    desk.confirm("Save")
    saved = read_server(desk, space)
    for result in (theirs, saved):
        del result["allVersions"], result["versionDetail"]["release_date"]
    assert saved == {**theirs, "description": "mine"}, saved


@without_accounts
def test_a_stdio_server_gets_a_command_and_one_description(desk: Desk) -> None:
    space = desk.name("ai")
    desk.open(f"ai?namespace={space}")
    desk.button("New MCP server").click()
    desk.field("Protocol", desk.dialog).select_option("stdio")
    desk.field("Arguments", desk.dialog).press_sequentially(r'-y "D:\my maps"')
    desk.enter({"Command": "npx", "Name": "maps"})
    desk.confirm("Create")
    server = read_server(desk, space)
    assert server["localServerConfig"] == {
        "mcpServers": {"maps": {"command": "npx", "args": ["-y", r"D:\my maps"]}}}, server

    desk.button("Edit").click()
    desk.enter({"Description": "mine"})
    theirs = {**server, "description": "theirs", "localServerConfig": {"command": "uvx"}}
    desk.cluster.api("PUT", MCP, {"namespaceId": space, "serverSpecification": json.dumps(theirs)})
    desk.expect_refusal("Save", "merged into your text")
    expect(desk.dialog.locator(".verdict")).to_contain_text("repeats the key description")
    expect(desk.field("Description", desk.dialog)).to_be_disabled()
    desk.expect_refusal("Save", "repeats the key description")
    assert read_server(desk, space)["description"] == "theirs"
    text = desk.dialog.locator("text-editor").evaluate("(editor) => editor.value")
    desk.enter({"Full definition": text.replace('"description": "theirs",', "")})
    expect(desk.field("Command", desk.dialog)).to_have_value("uvx")
    desk.confirm_without_a_response("Save")
    desk.expect_refusal("Save", "already has this content")
    assert read_server(desk, space)["description"] == "mine"


@with_accounts
def test_a_server_is_created_and_gets_a_version(desk: Desk) -> None:
    space = desk.name("ai")
    desk.open(f"ai?namespace={space}")
    desk.button("New MCP server").click()
    expect(desk.dialog.locator(".place")).to_contain_text(space)
    desk.field("Name", desk.dialog).press_sequentially("maps")
    desk.enter({"Address": "127.0.0.1", "Port": "9"})
    desk.button("Add a tool", desk.dialog).click()
    desk.expect_refusal("Create", "Tool 1 needs a name")
    text = desk.dialog.locator("text-editor").evaluate("(editor) => editor.value")
    desk.enter({"Full definition": text.replace('"name": ""', '"name": "geocode"')})
    desk.inspect()
    desk.confirm("Create")
    expect(desk.row("127.0.0.1:9/mcp")).to_be_visible()
    desk.button("New version").click()
    desk.enter({"Version": "1.0.0"})
    desk.expect_refusal("Create", "already exists")
    desk.enter({"Version": "2.0.0"})
    desk.confirm("Create")
    expect(desk.row("2.0.0")).to_contain_text("Latest version")
    desk.main.get_by_role("link", name="1.0.0").click()
    expect(desk.main.locator(".facts")).to_contain_text("1.0.0")
    desk.perform("Edit", "Save", {"Port": "10"})
    for wanted, version, port in (("", "2.0.0", 9), ("1.0.0", "1.0.0", 10)):
        server = read_server(desk, space, wanted)
        assert (server["version"], server["toolSpec"]["tools"][0]["name"]) == (version, "geocode")
        assert [endpoint["port"] for endpoint in server["backendEndpoints"]] == [port], server
