"""The state that a fixture shares with other systems: a linked datacenter and Kubernetes.

The fixture's cluster is the datacenter east. The other one, west, is a standalone node whose data
directory is packed with the fixture.
"""

import json
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from apis.k8s.objects import endpoint_slice, service
from apis.k8s.scripted_server import ScriptedServer
from harness.support.server import Server
from system.datacenters.world import Node, becomes
from system.upgrade import every_api
from system.upgrade.exchanges import Client, Read, port

# The node number of west. Lower numbers are members, and the next one is for a node that joins.
WEST = 3
CONFIGS = "/nacos/v1/cs/configs"
CONFLICTS = "/muster/v1/federation/conflicts"
INSTANCES = "/nacos/v1/ns/instance/list"
# These members of the federation's status depend on whether west is running.
LINK_STATE = ("state", "lagMs", "roundTripMs", "entries", "comparisons", "error", "problems",
              "warnings")


def link_settings(name: str, node: int, members: Iterable[int]) -> dict[str, Any]:
    return {"muster.datacenter": name, "federation.enabled": "true",
            "federation.port": port("federation", node),
            "federation.advertise": ",".join(f"127.0.0.1:{port('federation', n)}" for n in members),
            # The recorded responses are those of a copy that is not yet marked as stale.
            "federation.stale-after-seconds": 86400}


def east_settings(node: int, size: int, directory: Path) -> dict[str, Any]:
    return {**link_settings("east", node, range(size)), "k8s.sync.enabled": "true",
            "k8s.sync.outside-cluster": "true", "k8s.sync.kube-config": directory / "kubeconfig",
            "k8s.sync.config-namespaces": "default=public"}


def west_settings() -> dict[str, Any]:
    return {**link_settings("west", WEST, [WEST]), "storage.partitions": 1, "console.port": 0,
            "consul.enabled": "true", "consul.port": port("consul", WEST),
            "naming.healthcheck.enabled": "false"}


def write_kubeconfig(directory: Path, api_port: int = every_api.nacos.CLOSED_PORT) -> None:
    (directory / "kubeconfig").write_text(json.dumps({
        "current-context": "test", "users": [{"name": "u", "user": {"token": "test"}}],
        "contexts": [{"name": "test", "context": {"cluster": "c", "user": "u"}}],
        "clusters": [{"name": "c", "cluster": {"server": f"http://127.0.0.1:{api_port}/"}}]}))


def kubernetes_objects(tags: Iterable[str], version: int) -> dict[str, list[Any]]:
    """A Service and a ConfigMap for each tag. Their address and content show the version."""
    names = [f"{tag}-k8s" for tag in tags]
    return {"services": [service(name) for name in names],
            "endpointslices": [endpoint_slice(name, f"127.0.7.{version}") for name in names],
            "configmaps": [{"metadata": {"name": name, "annotations": {"muster.io/sync": "true"}},
                            "data": {name: f"version {version}"}} for name in names]}


def kubernetes(directory: Path, tags: Iterable[str], version: int) -> ScriptedServer:
    """Nodes that start from now on sync with this API server."""
    server = ScriptedServer(**kubernetes_objects(tags, version))
    write_kubeconfig(directory, server.server_port)
    return server


def administrator(node: int, reads: list[Read]) -> Client:
    return Client("nacos", node, reads, headers={
        "Authorization": f"Bearer {every_api.log_in(node)}",
        "X-Consul-Token": every_api.CONSUL_TOKEN})


def expect_synced(api: Client, tag: str, version: int) -> None:
    name = f"{tag}-k8s"
    for look in (api.wait_for, api.read):
        look(f"version {version}", CONFIGS, group="DEFAULT_GROUP", dataId=name)
    api.wait_for(f"127.0.7.{version}", INSTANCES, serviceName=name)
    api.read("k8s.service", INSTANCES, ignore=("lastRefTime", "checksum"), serviceName=name)


def write(node: int, member: Server, west_server: Server, tag: str) -> list[Read]:
    """Links the datacenters unless they are linked, and writes one set of data."""
    reads: list[Read] = []
    api = administrator(node, reads)
    east, west = Node(member, node, every_api.log_in(node)), Node(west_server, WEST)
    env = {"CONSUL_HTTP_TOKEN": every_api.CONSUL_TOKEN}
    if not east.link("west"):
        west.federation("add", east.federation("token", env=env).strip())
        west.federation("export", "--services", "public")
    # A token that is not used stays stored as an invitation.
    east.federation("token", env=env)

    home, copy, moved = f"{tag}-home", f"{tag}-copy", f"{tag}-moved"
    east.write(home, "a", "from east")
    east.write(copy, "a", "replaced by west")
    east.federation("export", "--configs", home, env=env)
    for space in (copy, moved):
        west.write(space, "a", "from west")
        west.federation("export", "--configs", space)
    becomes(lambda: west.configs(home), {"a": "from east"})
    becomes(lambda: f"follow {copy}" in str(east.status()["warnings"]), True)
    east.federation("follow", copy, "--home", "west", env=env)
    for space in (copy, moved):
        becomes(lambda space=space: east.configs(space), {"a": "from west"})
    east.federation("promote", moved, env=env)
    east.write(moved, "a", "after the move")
    becomes(lambda: west.configs(moved), {"a": "after the move"})
    for space, content in ((home, "from east"), (copy, "from west"), (moved, "after the move")):
        api.read(content, CONFIGS, tenant=space, group="a", dataId="a")
    api.wait_for(copy, CONFLICTS)
    (kept,) = api.write("GET", CONFLICTS, namespace=copy)["conflicts"]
    api.read("replaced by west", CONFLICTS, id=kept["id"])
    api.read(moved, "/muster/v1/federation/status", ignore=LINK_STATE, in_archive=False)

    remote_services(api, tag)
    expect_synced(api, tag, 1)
    return reads


def remote_services(api: Client, tag: str) -> None:
    name, consul = f"{tag}-remote", api.but(api="consul")
    Client("nacos", WEST, []).write("POST", "/nacos/v1/ns/instance", serviceName=name,
                                    ip="127.0.8.1", port=80, ephemeral=False)
    api.wait_for("127.0.8.1", INSTANCES, serviceName=name)
    api.read("muster.datacenter", INSTANCES, ignore=("lastRefTime", "checksum"), serviceName=name)
    for look in (consul.wait_for, consul.read):
        look("127.0.8.1", f"/v1/catalog/service/{name}", dc="west")


def expect_link(nodes: Iterable[int], tag: str, content: str) -> None:
    """Changes cross the stored link in both directions, without any command of an operator."""
    members, west = [administrator(node, []) for node in nodes], Client("nacos", WEST, [])
    for home, space, readers in ((members[0], f"{tag}-home", [west]),
                                 (members[-1], f"{tag}-moved", [west]),
                                 (west, f"{tag}-copy", members)):
        key = {"tenant": space, "group": "new", "dataId": "new"}
        home.write("POST", CONFIGS, content=content, **key)
        for reader in readers:
            reader.wait_for(content, CONFIGS, **key)
    for api, count in ((members[0], 1), (west, 0)):
        found = [one for one in api.write("GET", CONFLICTS)["conflicts"]
                 if one["namespace"].startswith(tag)]
        assert len(found) == count, f"node {api.node} lists the conflicts {found}"
