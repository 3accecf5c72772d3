"""Users, roles, permissions and the audit log."""

from system.upgrade.exchanges import Client, Read

ADMIN = "nacos"
PASSWORD = "Test password 1"
PAGE = {"pageNo": 1, "pageSize": 100}


def log_in(api: Client, user: str) -> str:
    return str(api.but(prefix="/nacos", headers={}).write(
        "POST", "/v3/auth/user/login", username=user, password=PASSWORD)["accessToken"])


def write(api: Client, tag: str) -> None:
    auth, user, role = api.but(prefix="/nacos/v3/auth"), f"{tag}-user", f"{tag}-role"
    auth.write("POST", "/user", username=user, password="Test password 0")
    auth.write("PUT", "/user", username=user, newPassword=PASSWORD)
    auth.write("POST", "/user", username=f"{tag}-gone", password=PASSWORD)
    auth.write("DELETE", "/user", username=f"{tag}-gone")
    for each in (role, f"{tag}-gone"):
        auth.write("POST", "/role", username=user, role=each)
    auth.write("DELETE", "/role", username=user, role=f"{tag}-gone")
    for resource in (f"{tag}:DEFAULT_GROUP:config/*", "gone:*:*"):
        auth.write("POST", "/permission", role=role, resource=resource, action="r")
    auth.write("DELETE", "/permission", role=role, resource="gone:*:*", action="r")
    auth.read(user, "/user/list", **PAGE)
    auth.read(role, "/role/list", username=user, **PAGE)
    auth.read("config/*", "/permission/list", role=role, **PAGE)

    anybody = auth.but(headers={})
    api.reads.append(Read(anybody.call("POST", "/user/login", username=user, password=PASSWORD),
                          user, ignore=("accessToken", "tokenTtl")))
    limited = api.with_headers({"Authorization": f"Bearer {log_in(api, user)}"})
    limited.read("a=3", "/v1/cs/configs", tenant=tag, group="DEFAULT_GROUP", dataId="plain")
    limited.read("", "/v1/cs/configs", status=403, tenant=tag, group="kinds", dataId="text.xml")


def read_audit_log(api: Client, tag: str) -> None:
    """Each node records only the requests that it received itself."""
    path = "/v3/console/audit/logs"
    api.wait_for(tag, path, resource=f"memquorum:topics:{tag}")
    found = api.write("GET", path, operator=ADMIN, pageSize=500)["data"]["pageItems"]
    # An ID is the record's time in microseconds. Later requests add records after that time.
    calls = [api.call("GET", path, operator=ADMIN, endTime=found[0]["id"] // 1000, pageSize=30),
             api.call("GET", f"{path}/{found[-1]['id']}")]
    api.reads.extend(Read(call, ADMIN, node=api.node, in_archive=False) for call in calls)
