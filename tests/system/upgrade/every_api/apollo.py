"""Apollo's applications, items, releases, gray branches, access keys, tokens and links."""

import base64
import hmac
from datetime import datetime
from typing import Any

from harness.support.nacos_payload import field
from system.upgrade.every_api.accounts import ADMIN, PASSWORD
from system.upgrade.exchanges import Client

BY = {"dataChangeCreatedBy": ADMIN, "dataChangeLastModifiedBy": ADMIN}


def write(clients: Client, nacos: Client, tag: str) -> None:
    """The application is called `tag`."""
    portal, clients = clients.but(prefix="/openapi/v1"), clients.but(headers={})
    structure(portal, tag)
    releases(portal, clients, tag)
    instances(portal, clients, tag)
    access_keys(portal, clients, tag)
    tokens(portal, tag)
    shared_with_nacos(portal, clients, nacos, tag)
    migration(portal, tag)


def namespace(app: str, name: str = "application", cluster: str = "default",
              env: str = "DEV") -> str:
    return f"/envs/{env}/apps/{app}/clusters/{cluster}/namespaces/{name}"


def put_items(portal: Client, path: str, **values: str) -> None:
    for key, value in values.items():
        portal.write("PUT", f"{path}/items/{key}",
                     {"key": key, "value": value, "comment": f"about {key}", **BY},
                     createIfNotExists=True)


def release(portal: Client, path: str, title: str) -> Any:
    return portal.write("POST", f"{path}/releases", {"releaseTitle": title, "releasedBy": ADMIN})


def structure(portal: Client, app: str) -> None:
    portal.write("POST", "/apps", {"assignAppRoleToSelf": True, "app": {
        "appId": app, "name": "Shop", "orgId": "TEST1", "orgName": "Tests", "ownerName": ADMIN,
        "ownerEmail": "owner@example.com", **BY}})
    portal.write("POST", f"/envs/DEV/apps/{app}/clusters", {"appId": app, "name": "East", **BY})
    portal.write("POST", f"/apps/{app}/appnamespaces", {
        "appId": app, "name": f"{app}-routes", "format": "yml", "isPublic": True,
        "appendNamespacePrefix": False, "comment": "public routes", **BY})
    portal.write("POST", "/server/portal-db/config",
                 {"key": "organizations", "value": '[{"orgId": "TEST1", "orgName": "Tests"}]'})
    portal.read("owner@example.com", "/apps", appIds=app)
    portal.read("East", f"/apps/{app}/envclusters")
    portal.read("public routes", f"/apps/{app}/appnamespaces")
    portal.read("TEST1", "/server/portal-db/config/find-all-config")


def releases(portal: Client, clients: Client, app: str) -> None:
    main, routes = namespace(app), namespace(app, f"{app}-routes.yml", "East")
    put_items(portal, main, timeout="100", greeting="\u4f60\u597d", deleted="x")
    portal.write("DELETE", f"{main}/items/deleted", operator=ADMIN)
    release(portal, main, "first")
    put_items(portal, main, timeout="200")
    mistake = release(portal, main, "mistake")
    portal.write("PUT", f"/envs/DEV/releases/{mistake['id']}/rollback", operator=ADMIN)
    put_items(portal, routes, content="routes:\n  - /shop\n")
    release(portal, routes, "routes")

    name = portal.write("POST", f"{main}/branches", operator=ADMIN)["clusterName"]
    put_items(portal, namespace(app, cluster=name), timeout="canary value")
    portal.write("PUT", f"{main}/branches/{name}/rules", {"ruleItems": [
        {"clientAppId": app, "clientIpList": ["127.0.0.7"], "clientLabelList": ["canary"]}]},
        operator=ADMIN)
    release(portal, f"{main}/branches/{name}", "gray")

    config = f"/configs/{app}/default/application"
    by_app = f"/apps/{app}/envs/DEV/clusters/default/namespaces/application"
    portal.read("about timeout", main)
    portal.read("deleted", f"{by_app}/commits", page=0, size=20)
    portal.read("first", f"{main}/releases/latest")
    portal.read("mistake", f"{by_app}/releases/histories", page=0, size=20)
    portal.read("127.0.0.7", f"{main}/branches/{name}/rules")
    clients.read('"100"', config)
    clients.read("canary value", config, label="canary")
    clients.read("/shop", f"/configfiles/json/{app}/East/{app}-routes.yml")
    # A restore gives every namespace a new notification ID.
    clients.read("notificationId", "/notifications/v2", in_archive=False, appId=app,
                 cluster="default",
                 notifications=[{"namespaceName": "application", "notificationId": -1}])


def instances(portal: Client, clients: Client, app: str) -> None:
    """Every client that reads a namespace is stored, so no recorded request reads this one."""
    path, listing = namespace(app, cluster="East"), "/envs/DEV/instances/by-namespace"
    put_items(portal, path, region="east")
    release(portal, path, "east")
    clients.wait_for("region", f"/configs/{app}/East/application", ip="127.0.0.8")
    where: dict[str, Any] = {"appId": app, "clusterName": "East", "namespaceName": "application"}
    portal.wait_for("127.0.0.8", listing, page=0, size=10, **where)
    portal.read("127.0.0.8", listing, page=0, size=10, **where)


def access_keys(portal: Client, clients: Client, app: str) -> None:
    path, keys = namespace(app, env="PRO"), f"/apps/{app}/envs/PRO/accesskeys"
    put_items(portal, path, guarded="signed clients only")
    made = release(portal, path, "guarded")
    key = portal.write("POST", keys, operator=ADMIN)
    portal.write("PUT", f"{keys}/{key['id']}/activation", operator=ADMIN)
    # The recorded signature must stay valid for as long as a test runs.
    portal.write("POST", "/server/envs/PRO/config-db/config",
                 {"key": "apollo.access-key.auth-time-diff-tolerance", "value": "86400"})
    target = f"/envs/PRO/configs/{app}/default/application"
    now_ms = int(datetime.fromisoformat(made["dataChangeCreatedTime"]).timestamp() * 1000)
    digest = hmac.digest(key["secret"].encode(), f"{now_ms}\n{target}".encode(), "sha1")
    signed = {"Timestamp": str(now_ms),
              "Authorization": f"Apollo {app}:{base64.b64encode(digest).decode()}"}
    portal.read(key["secret"], keys)
    portal.read("86400", "/server/envs/PRO/config-db/config/find-all-config")
    clients.with_headers(signed).read("signed clients only", target)
    clients.read("", target, status=401)


def tokens(portal: Client, app: str) -> None:
    consumer = portal.write("POST", "/consumers", {
        "appId": f"{app}-ci", "name": "CI", "orgId": "TEST1", "orgName": "Tests",
        "ownerName": ADMIN})["token"]
    portal.write("POST", f"/consumers/{consumer}/assign-role", {"appId": app}, type="AppRole")
    personal = portal.write("POST", "/user-tokens", {"name": app, "appIds": [app]})["tokenValue"]
    portal.write("POST", "/users", {"username": f"{app}-editor", "password": PASSWORD,
                                    "userDisplayName": "Editor", "email": "editor@example.com"},
                 isCreate=True)
    portal.read(consumer, "/consumer-tokens/by-appId", appId=f"{app}-ci")
    portal.read(app, "/user-tokens")
    portal.read("editor@example.com", f"/users/{app}-editor")
    portal.with_headers({"Authorization": consumer}).read(app, "/apps/authorized")
    portal.with_headers({"Authorization": personal}).read("timeout", namespace(app))


def shared_with_nacos(portal: Client, clients: Client, nacos: Client, app: str) -> None:
    links, config = f"/envs/DEV/apps/{app}/nacos-links", f"/configs/{app}/default/{app}.linked"
    source = {"group": app, "dataId": "linked.properties"}
    nacos.write("POST", "/v1/cs/configs", content="pool=first", **source)
    portal.write("PUT", f"{links}/{app}.linked", {"namespaceId": "public", **source},
                 operator=ADMIN)
    nacos.write("POST", "/v1/cs/configs", content="pool=second", **source)
    clients.wait_for("second", config)
    portal.read("linked.properties", links)
    clients.read("second", config)

    mirror = {"tenant": "apollo-pro", "group": f"{app}:default", "dataId": "application.properties"}
    nacos.wait_for("signed clients only", "/v1/cs/configs", **mirror)
    nacos.read("signed clients only", "/v1/cs/configs", **mirror)


def migration(portal: Client, app: str) -> None:
    """A run of `musterctl migrate` that brought a cluster and then broke off before the rows of
    its first namespace. The messages are those of proto/muster/apollo_migration.proto."""
    place = field(2, app.encode()) + field(3, b"migrated")
    cluster = field(3, field(2, place) + field(3, b"came from Apollo"))
    digest = bytes([3 << 3 | 1]) + b"\1" * 8
    head = field(6, field(1, field(2, place + field(4, b"application"))) + digest)
    for unit in (cluster, head):
        portal.write("POST", "/envs/DEV/migration", field(3, unit))
    portal.read("came from Apollo", f"/envs/DEV/apps/{app}/clusters/migrated")
