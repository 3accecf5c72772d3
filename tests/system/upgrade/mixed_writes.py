"""Configs under a quota, MCP servers, prompts and Consul's records can be written through old and
new nodes at every step of a rolling upgrade."""

import contextlib
import uuid
import zlib
from pathlib import Path

from harness.support.cluster import member_arguments
from harness.support.http_client import Response
from harness.support.server import Server, wait_until
from system.upgrade import fixtures, mixed_consul
from system.upgrade.exchanges import TIMEOUT_S, Client, port

# With three replicas per partition, a node reads some partitions from another member.
NODES = 4
CONFIG, CAPACITY, MCP = "/admin/cs/config", "/admin/cs/capacity", "/admin/ai/mcp"
PROMPT = "/admin/ai/prompt"
OVER_NAMESPACE_QUOTA = 5033


def api(node: Server) -> Client:
    return Client("nacos", [port("nacos", n) for n in range(NODES)].index(node.port), [],
                  "/nacos/v3")


def post(node: Server, path: str, **query: object) -> Response:
    """Repeats a request that met a change of leader."""
    client, answers = api(node), []

    def is_decided() -> bool:
        answers.append(client.call("POST", path, **query).send(client.node))
        return answers[-1].status < 500 or "reach quota" in answers[-1].text
    wait_until(is_decided, TIMEOUT_S, lambda: f"{path}: {answers[-1]}", 0.1)
    return answers[-1]


def publish(node: Server, space: str, group: str) -> int:
    return int(post(node, CONFIG, namespaceId=space, groupName=group, dataId="a",
                    content=f"in {group}").json["code"])


def create_server(node: Server, name: str) -> int:
    """With an ID of its own, a server can be found by name only by an index or a scan."""
    return post(node, MCP, namespaceId="tools", serverSpecification={
        "id": str(uuid.uuid4()), "name": name, "protocol": "stdio",
        "versionDetail": {"version": "1"}}).status


def add_prompt_version(node: Server, name: str) -> int:
    """All nodes change the same prompt."""
    return post(node, PROMPT, namespaceId="tools", promptKey="shared", version=version_of(name),
                template=name).status


def version_of(name: str) -> str:
    return f"1.0.{zlib.crc32(name.encode())}"


def expect_change_everywhere(writer: Server, nodes: list[Server], content: str) -> None:
    """The node without a replica has cached the previous content."""
    key = {"namespaceId": "followed", "groupName": "g", "dataId": "a"}
    assert post(writer, CONFIG, content=content, **key).json["code"] == 0
    for node in nodes:
        api(node).wait_for(f'"content":"{content}"', "/client/cs/config", **key)


def write_through(nodes: list[Server], step: str) -> list[str]:
    names = [f"{step}-{api(node).node}" for node in nodes]
    for node, name in zip(nodes, names, strict=True):
        assert publish(node, "roomy", name) == 0
        # A repeated request finds the server that its first attempt created.
        assert create_server(node, name) in (200, 409)
        assert add_prompt_version(node, name) in (200, 409)
        assert publish(node, "full", name) == OVER_NAMESPACE_QUOTA
        assert publish(node, "full", "only") == 0
        mixed_consul.write(api(node).node, name)
        expect_change_everywhere(node, nodes, name)
    return names


def expect_all(nodes: list[Server], names: list[str]) -> None:
    for node in nodes:
        client = api(node)
        client.wait_for(f'"usage":{len(names)},', CAPACITY, namespaceId="roomy")
        client.wait_for(f'"configCount":{len(names)},', "/admin/core/namespace",
                        namespaceId="roomy")
        client.wait_for('"usage":1,', CAPACITY, namespaceId="full")
        for name in names:
            client.wait_for(name, MCP, namespaceId="tools", mcpName=name)
            client.wait_for(name, f"{PROMPT}/version", namespaceId="tools", promptKey="shared",
                            version=version_of(name))
        assert add_prompt_version(node, names[0]) == 409
        assert create_server(node, names[0]) == create_server(node, names[-1]) == 409
        mixed_consul.expect(client.node, names)


def write_while_down(absent: Server, others: list[Server]) -> list[str]:
    """The member returns with its old version, so it would skip newer commands."""
    fixtures.stop([absent])
    for node in others:
        api(node).wait_for('"DOWN"', "/admin/core/cluster/node/list", address=absent.address)
    names = write_through(others, "down")
    absent.start()
    return names


def upgrade_while_writing(old_server: Path) -> None:
    members = member_arguments(f"127.0.0.1:{port('nacos', n)}" for n in range(NODES))
    settings = {"config.capacity.limit-check": "true", "storage.partitions": 4, "console.port": 0}
    with contextlib.ExitStack() as stack:
        nodes = stack.enter_context(fixtures.serving([
            Server(port=port("nacos", n), data=stack.enter_context(fixtures.scratch()),
                   binary=old_server, ready_s=fixtures.READY_S, name=f"upgrade-writes-{n}",
                   args=members, settings=settings | mixed_consul.settings(n))
            for n in range(NODES)]))
        api(nodes[0]).write("POST", "/admin/core/namespace", namespaceId="roomy",
                            namespaceName="roomy")
        api(nodes[0]).write("POST", CAPACITY, namespaceId="full", quota=1)
        assert publish(nodes[0], "full", "only") == 0
        for node in nodes:
            api(node).wait_for('"quota":1,', CAPACITY, namespaceId="full")
            api(node).wait_for('"usage":1,', CAPACITY, namespaceId="full")
        names = write_through(nodes, "old")
        for number, upgraded in enumerate(nodes):
            if upgraded is nodes[-1]:
                names += write_while_down(upgraded, nodes[:-1])
                expect_all(nodes, names)
            fixtures.stop([upgraded])
            upgraded.binary = str(fixtures.TODAY)
            upgraded.start()
            names += write_through(nodes, f"step{number}")
            expect_all(nodes, names)
        mixed_consul.delete_all(len(nodes), names)
