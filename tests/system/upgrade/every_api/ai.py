"""The registries of MCP servers, agents, prompts, skills and agent specs."""

from harness.support.archives import MULTIPART, multipart, zipped
from system.upgrade.exchanges import Client

FILES = {
    "skills": {"pdf/SKILL.md": "---\nname: pdf\ndescription: fills forms\n---\nFill the form.",
               "pdf/scripts/fill.py": "pass"},
    "agentspecs": {"manifest.json": '{"name": "cook"}', "recipe.md": "Boil water."}}


def write(api: Client, tag: str) -> None:
    admin, space = api.but(prefix="/nacos/v3/admin/ai"), {"namespaceId": tag}
    server = {"name": "maps", "protocol": "mcp-sse", "versionDetail": {"version": "1.0.0"},
              "remoteServerConfig": {"exportPath": "/sse"}}
    admin.write("POST", "/mcp", serverSpecification=server,
                toolSpecification={"tools": [{"name": "route"}]},
                endpointSpecification={"type": "DIRECT",
                                       "data": {"address": "127.0.0.1", "port": "7001"}}, **space)
    admin.read("7001", "/mcp", mcpName="maps", **space)
    api.but(prefix="").read("maps", "/v0.1/servers", **space)

    admin.write("POST", "/a2a", agentCard={
        "name": "planner", "version": "1", "protocolVersion": "0.3.0",
        "preferredTransport": "JSONRPC", "url": "http://127.0.0.1:7002/agent"}, **space)
    admin.read("7002", "/a2a", agentName="planner", **space)

    admin.write("POST", "/prompt/draft", promptKey="greeting", template="Hello {{name}}", **space)
    admin.write("POST", "/prompt/submit", promptKey="greeting", **space)
    api.read("Hello", "/v3/client/ai/prompt", promptKey="greeting", **space)

    for kind, files in FILES.items():
        admin.with_headers({"Content-Type": MULTIPART}).write(
            "POST", f"/{kind}/upload", multipart({"file": zipped(files)}), **space)
    admin.write("POST", "/skills/submit", skillName="pdf", **space)
    admin.write("POST", "/agentspecs/submit", agentSpecName="cook", **space)
    admin.read("fills forms", "/skills", skillName="pdf", **space)
    api.read("Fill the form", "/v3/client/ai/skills", name="pdf", **space)
    api.read("Boil water", "/v3/client/ai/agentspecs", name="cook", **space)
