"""Tenants: quotas, suspension, login, users, roles and the audit log."""

import concurrent.futures
import itertools
import json
import urllib.parse
from typing import Any

from apis.conflux.grpc_calls import call
from apis.conflux.shared import (
    ADMIN,
    CONFIGS,
    PASSWORD,
    create,
    fresh,
    guarded,
    nacos,
    ok,
    refused,
    single,
)
from apis.conflux.tenants import ANY_RATE, make_tenant, member, nacos_status
from harness.support.api_nodes import Node
from harness.support.assertions import becomes
from harness.support.grpc_stubs import code_of
from harness.support.http_client import Response, fetch


def try_create(node: Node, tenant: str, name: str, content: str = "n = 1\n") -> Response:
    return node.ask("POST", CONFIGS, {"namespace": {"tenant": tenant, "app": "shop", "env": "prod"},
                                      "name": name, "content": content})


def test_tenants_are_created_with_default_quotas() -> None:
    node, name = single(), fresh()
    for body, cause in (({"name": "a/b"}, "name"), ({"name": "*"}, "name"),
                        ({"name": name, "quotas": {"max_config": 1}}, "max_config'"),
                        ({"name": name, "quotas": {"max_configs": -1}}, "max_configs"),
                        ({"name": name, "admin_user": {"username": "a", "password": "x"}}, "")):
        refused(node.ask("POST", "/sa/tenants", body), 400, cause)
    refused(node.ask("GET", f"/sa/tenants/{name}"), 404)
    made = ok(node.ask("POST", "/api/v1/sa/tenants", {"name": name}), 201)
    assert made["quotas"] == {"max_configs": 1000, "max_config_size_bytes": 102400,
                              "max_versions_per_config": 50, "max_api_requests_per_minute": 120}
    refused(node.ask("POST", "/sa/tenants", {"name": name}), 409)
    changed = ok(node.ask("PUT", f"/sa/tenants/{name}/quotas", {"max_configs": "7"}))
    assert changed["quotas"] == {**made["quotas"], "max_configs": 7}
    create(node, "n = 1\n", tenant=name)
    usage = ok(node.ask("GET", f"/tenants/{name}/status"))["usage"]
    assert (usage["current_config_count"], usage["total_storage_bytes"]) == (1, 6), usage
    ok(node.ask("POST", f"/tenants/{name}/applications", {"name": "till"}), 201)
    assert "till" in ok(node.ask("GET", f"/tenants/{name}/applications"))["applications"]

    other = make_tenant(node)
    names: list[str] = []
    cursor: str | None = ""
    while cursor is not None:
        page = ok(node.ask("GET", f"/sa/tenants?limit=1&cursor={cursor}"))
        names += [one["name"] for one in page["tenants"]]
        cursor = page["pagination"]["next_cursor"]
    assert names.count(name) == names.count(other) == 1, names


def test_an_application_without_configs_can_be_deleted() -> None:
    node = single()
    tenant = make_tenant(node)
    applications = f"/tenants/{tenant}/applications"
    for name in ("shop", "sho"):
        ok(node.ask("POST", applications, {"name": name}), 201)
    create(node, tenant=tenant)
    refused(node.ask("DELETE", f"{applications}/shop"), 409, "still has configs")
    assert ok(node.ask("DELETE", f"{applications}/sho"))["applications"] == ["shop"]
    refused(node.ask("DELETE", f"{applications}/sho"), 404, "no application sho")


def test_a_removed_namespace_returns_with_the_next_config() -> None:
    node = single()

    def has_namespace() -> bool:
        return config.tenant in fetch("GET", node.server.url("/v1/console/namespaces")).ok().text

    config = create(node)
    becomes(has_namespace, True)
    assert config.ask("DELETE").status < 300
    copy = {"tenant": config.tenant, "group": "shop.prod", "dataId": config.name}
    becomes(lambda: fetch("GET", node.server.url("/v1/cs/configs"), query=copy).status, 404)
    fetch("DELETE", node.server.url("/v1/console/namespaces"),
          query={"namespaceId": config.tenant}).ok()
    becomes(has_namespace, False)
    create(node, tenant=config.tenant)
    becomes(has_namespace, True)


def test_a_new_tenant_inherits_nothing_from_a_deleted_one() -> None:
    node, root = guarded()

    def send(method: str, path: str, body: Any = None) -> Response:
        return node.ask(method, path, body, token=root)

    def contents() -> list[Any]:
        return [ok(send("GET", f"/tenants/{tenant}/users"))["users"],
                ok(send("GET", f"/tenants/{tenant}/roles/qa/permissions"))["permissions"],
                ok(send("GET", f"/proposals?tenant={tenant}"))["proposals"],
                [hook for hook in ok(send("GET", "/_config/webhooks"))["webhooks"]
                 if hook["tenant"] == tenant]]

    tenant = make_tenant(node, root)
    neighbor = f"{tenant}2"
    ok(send("POST", "/sa/tenants", {"name": neighbor}), 201)
    (_, token), (_, neighbors_token) = member(tenant, "developer"), member(neighbor, "developer")
    ok(send("POST", f"/tenants/{tenant}/roles/qa/permissions",
            {"resource": f"/tenants/{tenant}/*", "action": "read"}))
    config = create(node, tenant=tenant, token=root, approval_settings={"required": True})
    ok(config.ask("POST", "/publish", {"content": "n = 2\n"}), 202)
    ok(config.ask("PATCH", "", {"approval_settings": {"required": False}}))
    ok(send("POST", "/_config/webhooks", {"tenant": tenant, "name": "desk", "target_url": node.url,
                                          "event_types": ["PROPOSAL_EXECUTED"]}), 201)
    refused(send("DELETE", f"/sa/tenants/{tenant}"), 409, "still has configs")
    assert all(contents())

    assert config.ask("DELETE").status < 300
    ok(send("DELETE", f"/sa/tenants/{tenant}"))
    refused(send("DELETE", f"/sa/tenants/{tenant}"), 404, "no tenant")
    ok(send("POST", "/sa/tenants", {"name": tenant}), 201)
    assert not any(contents())
    assert "app.toml" not in send("GET", f"/tenants/{tenant}/audit").text
    refused(node.ask("GET", f"/tenants/{tenant}/status", token=token), 403)
    ok(node.ask("GET", f"/tenants/{neighbor}/status", token=neighbors_token))


def test_counts_are_exact_through_all_nodes_at_once(three: list[Node]) -> None:
    tenant = make_tenant(three[0], max_configs=10, max_versions_per_config=5)
    with concurrent.futures.ThreadPoolExecutor(12) as pool:
        made = list(pool.map(lambda n: try_create(three[n % 3], tenant, f"{n}.toml"), range(30)))
        assert sorted(one.status for one in made) == [201] * 10 + [403] * 20, made
        assert {one.json["error"] for one in made if one.status == 403} == {"QuotaExceeded"}
        config = next(one.json["id"] for one in made if one.status == 201)
        added = pool.map(lambda n: three[n % 3].ask("POST", f"{CONFIGS}/{config}/versions",
                                                    {"content": f"n = {n}\n"}).status, range(12))
        assert sorted(added) == [201] * 4 + [403] * 8
    ok(three[1].ask("DELETE", f"{CONFIGS}/{config}"))
    ok(try_create(three[2], tenant, "one-more.toml"), 201)


def test_a_content_above_the_quota_is_413() -> None:
    tenant = make_tenant(single(), max_config_size_bytes=10)
    refused(try_create(single(), tenant, "a.toml", "n = 123456\n"), 413, "quota")
    ok(try_create(single(), tenant, "a.toml", "n = 12345\n"), 201)


def test_nodes_share_the_rate_limit(three: list[Node]) -> None:
    other = create(three[0])
    # Once more if the minute turns meanwhile.
    for _ in range(3):
        tenant = make_tenant(three[0], max_api_requests_per_minute=10)
        answers = [node.ask("GET", f"/api/v1/configs/{tenant}/shop/prod/none")
                   for node in three for _ in range(6)]
        if sum(one.status != 429 for one in answers) == 10:
            break
    else:
        raise AssertionError(answers)
    last = answers[-1]
    assert (last.status, last.json["error"]) == (429, "QuotaExceeded"), last
    assert int(last.headers["Retry-After"]) > 0
    assert other.fetch().status == 200


def test_fetches_do_not_use_up_the_requests_of_a_rollback() -> None:
    config = create(single(), tenant=make_tenant(single(), max_api_requests_per_minute=5))
    ok(config.ask("POST", "/publish", {"content": "n = 2\n"}))
    # Enough even if the minute turns meanwhile.
    assert 429 in [config.fetch().status for _ in range(11)]
    ok(config.ask("GET", "/versions"))
    ok(config.ask("POST", "/rollback", {"target_version_id": 1}))


def test_a_suspended_tenant_is_refused_until_resumed() -> None:
    node, root = guarded()
    config = create(node, tenant=make_tenant(node, root), token=root)
    _, token = member(config.tenant, "admin")
    at = f"/sa/tenants/{config.tenant}"
    assert ok(node.ask("POST", f"{at}/suspend", token=root))["status"] == "SUSPENDED"
    refused(config.fetch(), 403, "suspended")
    refused(config.ask("POST", "/publish", {"content": "n = 2\n"}), 403, "suspended")
    refused(node.ask("GET", f"/tenants/{config.tenant}/users", token=token), 403, "suspended")
    assert ok(node.ask("GET", f"/tenants/{config.tenant}/status", token=token))["status"] == (
        "SUSPENDED")
    # Other quotas do not resume it.
    assert ok(node.ask("PUT", f"{at}/quotas", ANY_RATE, token=root))["status"] == "SUSPENDED"
    assert ok(node.ask("POST", f"{at}/resume", token=root))["quotas"].items() >= ANY_RATE.items()
    assert config.fetch().text == "n = 1\n"


def test_tokens_are_shared_with_nacos_and_revoked_by_a_password_change() -> None:
    node, root = guarded()
    tenant, user = fresh(), fresh("user")
    made = ok(node.ask("POST", "/sa/tenants", {"name": tenant, "admin_user": user}, token=root),
              201)
    asked = {"username": user, "password": made["admin_user"]["password"]}
    for path in ("/login", "/v1/login", "/api/v1/auth/login"):
        given = ok(node.ask("POST", path, asked))
    assert given["roles"] == [f"{tenant}/admin"], given
    refused(node.ask("POST", "/v1/login", {**asked, "password": "no"}), 401,
            "Authentication failed")
    refused(node.ask("POST", f"/v1/login?{urllib.parse.urlencode(asked)}"), 400, "username")
    users, lasting = f"/tenants/{tenant}/users", {"refresh_token": given["refresh_token"]}
    renewed = ok(node.ask("POST", "/auth/refresh", lasting))["token"]
    assert ok(node.ask("GET", users, token=renewed))["users"] == [
        {"username": user, "roles": ["admin"]}]
    refused(node.ask("GET", users, token=given["refresh_token"]), 401)
    refused(node.ask("POST", "/auth/refresh", {"refresh_token": renewed}), 401)
    assert nacos_status(node, "/v3/auth/user", renewed, "PUT", username=user,
                        newPassword=PASSWORD) == 200
    refused(node.ask("GET", users, token=renewed), 401)
    refused(node.ask("POST", "/auth/refresh", lasting), 401)
    assert ok(single().ask("POST", "/v1/login", asked))["token"] == "AUTH_DISABLED"


def test_roles_get_permissions_and_users_roles() -> None:
    node, root = guarded()
    config = create(node, tenant=make_tenant(node, root), token=root)
    at = f"/tenants/{config.tenant}"
    user, token = member(config.tenant, "nothing")
    rule = {"resource": f"{at}/apps/:app/envs/prod/*", "action": "read"}

    def send(method: str, path: str, body: object = None) -> Any:
        return ok(node.ask(method, path, body, token=root))

    def is_allowed(env: str = "prod", action: str = "read") -> bool:
        return bool(ok(node.ask("POST", "/_auth/check", {
            "user_id": user, "tenant": config.tenant, "action": action,
            "resource": f"{at}/apps/shop/envs/{env}/configs/app.toml"}, token=token))["allowed"])

    def fetched() -> int:
        return node.ask("GET", f"/api/v1/fetch/config/{config.path}", token=token).status

    assert send("POST", "/_auth/roles/qa/permissions", rule)["success"]
    again = send("POST", f"{at}/roles/qa/permissions", rule)
    assert not again["success"] and "already exists" in again["message"]
    assert send("GET", f"{at}/roles")["roles"] == ["admin", "developer", "qa", "viewer"]
    assert send("GET", f"{at}/roles/qa/permissions")["permissions"] == [
        {"resource": f"{at}/apps/:name/envs/prod/*", "action": "read"}]
    assert (fetched(), is_allowed()) == (404, False)
    assert send("POST", f"{at}/users/{user}/roles", {"role": "qa"})["success"]
    assert send("GET", f"{at}/users/{user}/roles")["roles"] == ["nothing", "qa"]
    assert (fetched(), is_allowed(), is_allowed("dev"), is_allowed(action="write")) == (
        200, True, False, False)
    assert send("DELETE", f"{at}/roles/qa/permissions?{urllib.parse.urlencode(rule)}")["success"]
    assert fetched() == 404
    # Muster's own way gives the same role.
    nacos(node, "/v3/auth/role", root, role=f"conflux/{config.tenant}/viewer", username=user)
    assert fetched() == 200
    assert send("DELETE", f"{at}/users/{user}/roles/viewer")["success"]
    assert fetched() == 404
    assert not send("DELETE", f"{at}/users/{user}/roles/viewer")["success"]


def test_a_tenants_administrator_stays_within_it() -> None:
    node, root = guarded()
    own, other = make_tenant(node, root), make_tenant(node, root)
    foreign = create(node, tenant=other, token=root)
    user, token = member(own, "tenant_admin")

    def post(below: str, **body: object) -> Response:
        return node.ask("POST", f"/tenants/{own}{below}", body, token=token)

    refused(post("/users", username=ADMIN, password=PASSWORD + "2"), 409, "already exists")
    for name in ("LDAP_ann", "oauth_oidc_ann", "a/b", ""):
        refused(post("/users", username=name, password=PASSWORD), 400)
    for role in (f"../{other}/admin", f"conflux/{other}/admin", "*", "a:b", ""):
        refused(post(f"/users/{user}/roles", role=role), 400, "role")
    for role in ("super_admin", "cluster_admin", "cluster_viewer"):
        refused(post(f"/users/{user}/roles", role=role), 403)
        refused(post("/users", username=fresh("user"), role=role), 403)
        refused(post(f"/roles/{role}/permissions", resource="*", action="read"), 400)
    for resource in (f"/tenants/{other}/*", f"/tenants/{own}*", "*:*:*", "console/users"):
        refused(post("/roles/admin/permissions", resource=resource, action="read"), 400, "resource")
    # These are taken, and mean something only within the tenant.
    ok(post(f"/users/{user}/roles", role="ROLE_ADMIN"))
    for resource, action in itertools.product(("*", "/tenants/:t/*"), ("read", "write", "admin")):
        ok(post("/roles/ROLE_ADMIN/permissions", resource=resource, action=action))
    refused(node.ask("GET", f"{CONFIGS}/{foreign.id}", token=token), 403)
    refused(node.ask("GET", "/sa/tenants", token=token), 403)
    assert nacos_status(node, "/v3/auth/user/list", token, "GET", pageNo="1", pageSize="9") == 403
    for space in ("public", other, f"conflux/write/tenants/{own}/x"):
        assert nacos_status(node, "/v1/cs/configs", token, tenant=space, group="g", dataId="d",
                            content="c") in (400, 403), space
    assert not ok(node.ask("POST", "/_auth/check", {
        "user_id": ADMIN, "tenant": own, "resource": f"/tenants/{other}", "action": "read"},
        token=token))["allowed"]


def test_changes_and_refusals_are_in_the_tenants_audit_log() -> None:
    node, root = guarded()
    tenant = make_tenant(node, root)
    create(node, token=root)
    admin, token = member(tenant, "admin")
    viewer, viewers_token = member(tenant, "viewer")
    config = create(node, "word = 'private'\n", tenant=tenant, token=token)
    ok(config.ask("GET"))
    refused(node.ask("DELETE", f"{CONFIGS}/{config.id}", token=viewers_token), 403)
    assert config.ask("POST", "/rollback", {"version_id": 9}).status in (400, 404)
    call(config, "Rollback", token=token, version=1)
    assert code_of(call, config, "Rollback", token=viewers_token, version=1) != "OK"
    ok(node.ask("POST", "/api/v1/graphql", {
        "query": f"mutation {{ deleteConfig(id: {config.id}) {{ __typename }} }}"}, token=token))
    records = ok(node.ask("GET", f"/tenants/{tenant}/audit", token=token))["records"]
    name = f"/tenants/{tenant}/apps/shop/envs/prod/configs/app.toml"
    entries = [(one["user_id"], one["action"], one["resource"], one["outcome"], one["denied"])
               for one in records]
    assert [one["protocol"] for one in records[:4]] == ["http", "grpc", "grpc", "http"], records
    assert entries == [(admin, "delete", name, "SUCCESS", False),
                       (viewer, "publish", name, "FAILURE", True),
                       (admin, "publish", name, "SUCCESS", False),
                       (admin, "publish", name, "FAILURE", False),
                       (viewer, "delete", name, "FAILURE", True),
                       (admin, "write", name, "SUCCESS", False),
                       *[(ADMIN, "admin", f"/tenants/{tenant}/*", "SUCCESS", False)] * 5], entries
    assert "private" not in json.dumps(records) and PASSWORD not in json.dumps(records)
    first = ok(node.ask("GET", f"/tenants/{tenant}/audit?limit=3", token=token))
    rest = ok(node.ask("GET", f"/tenants/{tenant}/audit?cursor="
                       + first["pagination"]["next_cursor"], token=token))
    assert first["records"] + rest["records"] == records
