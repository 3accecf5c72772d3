"""A fixture's bridges. The node of the datacenter west also plays the old Nacos."""

from collections.abc import Iterable

from system.upgrade.exchanges import Client, Read, port
from system.upgrade.integrations import CONFIGS, INSTANCES, WEST, administrator

SETTINGS = {"bridge.enabled": "true"}
BRIDGES = "/muster/v1/bridges"


def config(tag: str, data_id: str) -> dict[str, str]:
    return {"tenant": f"{tag}-bridged", "group": "G", "dataId": data_id}


def write(node: int, tag: str) -> list[Read]:
    """The bridge `tag` copies two configs and an instance, and keeps one conflict."""
    reads: list[Read] = []
    api, remote, space = administrator(node, reads), Client("nacos", WEST, []), f"{tag}-bridged"
    service = {"namespaceId": space, "serviceName": "legacy"}
    remote.write("POST", "/nacos/v3/admin/core/namespace", namespaceId=space, namespaceName=space)
    remote.write("POST", "/nacos/v1/ns/instance", ip="127.0.9.1", port=80, ephemeral=False,
                 **service)
    api.write("POST", CONFIGS, content="replaced by the bridge", **config(tag, "both"))
    for data_id in ("copied", "both"):
        remote.write("POST", CONFIGS, content="from the old system", **config(tag, data_id))
    api.write("POST", BRIDGES, {
        "system": "NACOS", "scopes": [{"name": space}], "sharedGroups": ["mapping"],
        "connection": {"urls": [f"127.0.0.1:{port('nacos', WEST)}"]}}, name=tag)

    for look in (api.wait_for, api.read):
        for data_id in ("copied", "both"):
            look("from the old system", CONFIGS, **config(tag, data_id))
        look("both", f"{BRIDGES}/conflicts", name=tag)
    (kept,) = api.write("GET", f"{BRIDGES}/conflicts", name=tag)["conflicts"]
    api.read("content", f"{BRIDGES}/conflicts", name=tag, id=kept["id"])
    api.wait_for("127.0.9.1", INSTANCES, **service)
    api.read("127.0.9.1", INSTANCES, ignore=("lastRefTime", "checksum"), **service)
    return reads


def expect_copying(nodes: Iterable[int], tag: str, content: str) -> None:
    """The old system is still the writable side, and its change causes no further conflict."""
    key = config(tag, "copied")
    Client("nacos", WEST, []).write("POST", CONFIGS, content=content, **key)
    for api in (administrator(node, []) for node in nodes):
        api.wait_for(content, CONFIGS, **key)
        api.expect_refusal(f"bridge cutover {tag}", "POST", CONFIGS, content="refused", **key)
        conflicts = api.write("GET", f"{BRIDGES}/conflicts", name=tag)["conflicts"]
        assert len(conflicts) == 1, conflicts


def cut_over(node: int, tag: str) -> None:
    """After a restore, the write to the old system would wait for an operator's confirmation."""
    api, key = administrator(node, []), config(tag, "copied")
    api.write("POST", f"{BRIDGES}/cutover", name=tag)
    api.write("POST", CONFIGS, content="after the cutover", **key)
    Client("nacos", WEST, []).wait_for("after the cutover", CONFIGS, **key)
