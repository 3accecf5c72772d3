"""Nacos' namespaces, configs, capacities, services, instances, switches and locks."""

from system.upgrade import contents
from system.upgrade.exchanges import Client

DAY_MS = 86_400_000
PAGE = {"pageNo": 1, "pageSize": 100}
# Nothing listens there, so a probe is refused at once.
CLOSED_PORT = 9
# Encrypted values do not compress. The first release's fixtures have a long config.
CONTENT_MAX = 1000


def write(api: Client, tag: str) -> None:
    for part in (namespaces, configs, config_administration, services, instances, locks):
        part(api, tag)


def namespaces(api: Client, tag: str) -> None:
    path = "/v3/admin/core/namespace"
    for name in (tag, f"{tag}-gone"):
        api.write("POST", path, namespaceId=name, namespaceName=name, namespaceDesc="before")
    api.write("PUT", path, namespaceId=tag, namespaceName=f"{tag} \u4e00", namespaceDesc="after")
    api.write("DELETE", path, namespaceId=f"{tag}-gone")
    api.read("after", f"{path}/list")


def configs(api: Client, tag: str) -> None:
    """The first release's configs with their unusual names and bytes, in the namespace `tag`."""
    names = set()
    for each in contents.config_writes():
        form = each.parameters
        if "tenant" not in form and len(form.get("content", "")) <= CONTENT_MAX:
            api.with_headers(each.headers).write(each.method, each.path, **form, tenant=tag)
            names.add((form["group"], form["dataId"]))
    for group, data_id in sorted(names):
        key = {"namespaceId": tag, "groupName": group, "dataId": data_id}
        if data_id == "deleted":
            api.read("", "/v1/cs/configs", status=404, tenant=tag, group=group, dataId=data_id)
        else:
            api.read("Content-MD5", "/v1/cs/configs", tenant=tag, group=group, dataId=data_id)
            api.read(data_id, "/v3/admin/cs/config", **key)
        if group in ("DEFAULT_GROUP", "history"):
            api.read(data_id, "/v3/admin/cs/history/list", **key, **PAGE)
    api.read("text.toml", "/v3/admin/cs/config/list", namespaceId=tag, dataId="", groupName="",
             **PAGE)


def config_administration(api: Client, tag: str) -> None:
    admin = api.but(prefix="/nacos/v3/admin/cs")
    key = {"namespaceId": tag, "groupName": "DEFAULT_GROUP", "dataId": "plain"}
    old_key = {"tenant": tag, "group": "DEFAULT_GROUP", "dataId": "plain"}
    admin.write("POST", "/config/gray", grayName="zones", grayRuleExp="zone=a,b", grayPriority=5,
                content="a=zones", **key)
    admin.write("DELETE", "/config/gray", grayName="tag_green", **key)
    admin.write("PUT", "/config/metadata", desc="described later", configTags="x,y", **key)
    admin.read("zone=a,b", "/config/gray/list", **key)
    api.read("a=blue", "/v1/cs/configs", tag="blue", **old_key)
    api.with_headers({"X-Real-IP": "10.1.1.2"}).read("a=beta", "/v1/cs/configs", **old_key)
    api.with_headers({"Client-Labels": "zone=b"}).read("a=zones", "/v1/cs/configs", **old_key)
    first = admin.write("GET", "/history/list", **key, **PAGE)["data"]["pageItems"][-1]
    admin.read("a=1", "/history", nid=first["id"], **key)

    whole = {**old_key, "dataId": "aggregated"}
    for name in ("x", "y", "z"):
        api.write("POST", "/v1/cs/datum", datumId=name, content=f"part {name}", **whole)
    api.write("DELETE", "/v1/cs/datum", datumId="y", **whole)
    api.read("part z", "/v1/cs/datum", **whole)
    api.read("part x", "/v1/cs/configs", **whole)

    for owner in ({"namespaceId": tag}, {"groupName": tag}):
        admin.write("POST", "/capacity", quota=321, maxSize=54321, maxAggrCount=7, **owner)
        admin.read("54321", "/capacity", **owner)


def services(api: Client, tag: str) -> None:
    admin, key = api.but(prefix="/nacos/v3/admin/ns"), {"namespaceId": tag, "serviceName": "orders"}
    admin.write("POST", "/service", protectThreshold=0.25, metadata={"owner": "team a"},
                ephemeral=False, **key)
    for method in ("POST", "DELETE"):
        admin.write(method, "/service", namespaceId=tag, serviceName="gone")
    checkers = {"manual": {"type": "NONE"},
                "web": {"type": "HTTP", "path": "/health", "headers": "a:1"}}
    for cluster, checker in checkers.items():
        admin.write("PUT", "/cluster", clusterName=cluster, checkPort=CLOSED_PORT,
                    useInstancePort4Check=False, healthChecker=checker, metadata={"k": "v"}, **key)
    admin.write("PUT", "/ops/switches", entry="checkTimes", value=2)
    admin.write("PUT", "/ops/switches", entry="httpHealthParams",
                value={"min": 600, "max": 1700, "factor": 0.5})
    admin.read("/health", "/service", **key)
    admin.read("orders", "/service/list", namespaceId=tag, in_archive=False, **PAGE)
    admin.read("1700", "/ops/switches")


def instances(api: Client, tag: str) -> None:
    admin, key = api.but(prefix="/nacos/v3/admin/ns"), {"namespaceId": tag, "serviceName": "orders"}
    manual = {**key, "ephemeral": False, "clusterName": "manual", "ip": "127.0.0.1"}
    admin.write("POST", "/instance", port=1, weight=2.5, metadata={"zone": "\u4e1c"}, **manual)
    admin.write("POST", "/instance", port=2, enabled=False, **{**manual, "ip": "::1"})
    for method in ("POST", "DELETE"):
        admin.write(method, "/instance", port=3, **manual)
    admin.write("POST", "/instance", port=4, **manual)
    admin.write("PUT", "/instance/partial", port=1, weight=7, metadata={"by": "operator"}, **manual)
    admin.write("PUT", "/health/instance", port=4, healthy=False, **manual)
    admin.write("POST", "/instance", port=5, **{**manual, "clusterName": "web"})
    admin.wait_for('"healthy":false', "/instance/list", clusterName="web", **key)
    admin.read("operator", "/instance/list", **key)
    api.read("operator", "/v1/ns/instance/list", ignore=("lastRefTime", "checksum"), **key)

    # A node keeps a journal of ephemeral instances, to show them right after a restart.
    beating = {"namespaceId": tag, "serviceName": "beating"}
    admin.write("POST", "/instance", ip="127.0.0.1", port=6, ephemeral=True, metadata={
        "preserved.heart.beat.timeout": str(DAY_MS), "preserved.ip.delete.timeout": str(DAY_MS)},
        **beating)
    admin.read("preserved.ip", "/instance/list", in_archive=False, **beating)


def locks(api: Client, tag: str) -> None:
    path, owner = "/v3/client/lock", {"namespaceId": tag, "owner": "host-1"}
    for key in ("held", "released"):
        api.write("POST", path, key=key, ttlMs=1_700_000, **owner)
    api.write("PUT", path, key="held", ttlMs=1_800_000, **owner)
    api.write("DELETE", path, key="released", **owner)
    api.read("host-1", path, namespaceId=tag, key="held")
    api.read("free", path, namespaceId=tag, key="released")
    api.read("held", "/v3/admin/core/lock/list", namespaceId=tag)
