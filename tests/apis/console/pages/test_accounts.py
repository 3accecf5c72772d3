"""Users, roles and permissions; one's own account; Consul's tokens and policies."""

import json

from playwright.sync_api import expect

from apis.console.cluster import CONSUL_TOKEN, PASSWORD
from apis.console.desk import HOSTILE, Desk
from apis.console.variants import daily_task, with_accounts, without_accounts

AUTH = "/nacos/v3/auth"
OTHER_PASSWORD = "An'other $ 2 & more"


def listed(desk: Desk, kind: str, **wanted: str) -> list[dict[str, str]]:
    """At the page's node, which shows its own writes at once."""
    page = desk.cluster.api("GET", f"{AUTH}/{kind}/list", {"pageNo": 1, "pageSize": 9, **wanted},
                            node=0)
    return list(page["pageItems"])


def logs_in(desk: Desk, user: str, password: str) -> bool:
    credentials = {"username": user, "password": password}
    return desk.cluster.ask("POST", f"{AUTH}/user/login", credentials, node=0)[0] == 200


def find(desk: Desk, label: str, name: str) -> None:
    """Until only that row is left, below the head."""
    before = desk.page.url
    desk.field(label, desk.main.get_by_role("search")).fill(name)
    # The rows are rendered again once the filter is in the address.
    expect(desk.page).not_to_have_url(before)
    expect(desk.main.get_by_role("row")).to_have_count(2)
    expect(desk.row(name)).to_have_count(1)


def check_administrators(desk: Desk, user: str) -> None:
    """The user becomes an administrator and steps down. The last one cannot."""
    def administrators() -> set[str]:
        return {row["username"] for row in listed(desk, "role", role="ROLE_ADMIN")}

    desk.open(f"accounts/users?username={user}")
    desk.perform("Add administrator", "Add administrator", {"User": user})
    expect(desk.button("Demote", desk.row(user))).to_be_visible()
    assert administrators() == {"nacos", user}
    with desk.other(user) as colleague:
        colleague.open(f"accounts/users?username={user}")
        colleague.perform("Demote", "Demote", row=user)
        expect(colleague.row("public:shop:*")).to_be_visible()
    expect(desk.button("Delete", desk.row(user))).to_be_visible()
    find(desk, "User", "nacos")
    desk.button("Demote", desk.row("nacos")).click()
    assert "musterctl administrator remove nacos" in desk.line("musterctl")
    desk.expect_refusal("Demote", "'nacos' is the last administrator")
    desk.inspect()
    assert administrators() == {"nacos"}


@daily_task(language_with_accounts="zh")
def test_a_new_user_gets_a_role_and_permissions(desk: Desk) -> None:
    user, role = desk.name("colleague"), desk.name("shop")
    desk.open("accounts/users")
    off = desk.t("Authentication is disabled, so anyone can do anything here. To enable it:")
    desk.button("New user").click()
    expect(desk.main.get_by_text(off)).to_have_count(0 if desk.cluster.is_guarded else 1)
    desk.enter({"User": user, "Password": PASSWORD, "Confirm password": PASSWORD})
    assert PASSWORD not in desk.line("curl") + desk.line("musterctl")
    desk.confirm("Add user")
    desk.link("Roles").click()
    desk.perform("Assign a role", "Assign role", {"Role": role, "User": user})
    find(desk, "Role", role)
    desk.main.get_by_role("link", name=role).click()
    desk.button("New permission").click()
    desk.enter({"Role": role, "Resource": "public:shop:*"})
    desk.field("Access", desk.dialog).select_option("rw")
    desk.confirm("Add permission")
    expect(desk.row("public:shop:*")).to_contain_text(desk.t("Read and write"))
    desk.inspect()
    assert listed(desk, "role", username=user) == [{"role": role, "username": user}]
    assert listed(desk, "permission", role=role) == [
        {"role": role, "resource": "public:shop:*", "action": "rw"}]
    if not desk.cluster.is_guarded:
        return
    assert logs_in(desk, user, PASSWORD)
    desk.link("Audit log", desk.page.get_by_label(desk.t("Main navigation"))).click()
    desk.field("Operation").select_option("CREATE")
    desk.field("User").fill("nacos")
    desk.field("Resource").fill(role)
    expect(desk.main.locator("[data-total]")).to_have_text(desk.t("Rows: {count}", count=2))
    desk.inspect()
    desk.row(role).first.get_by_role("button").click()
    expect(desk.dialog).to_contain_text("public:shop:*")
    desk.button("Close", desk.dialog).click()
    check_administrators(desk, user)


@with_accounts
def test_picked_permissions_work(desk: Desk) -> None:
    cluster, user, space = desk.cluster, desk.name("picker"), desk.name("dev")
    admin = "/nacos/v3/admin"
    key = {"namespaceId": space, "groupName": "SHOP", "dataId": "app.yml", "serviceName": "app"}
    cluster.api("POST", f"{admin}/core/namespace", {"namespaceId": space, "namespaceName": "Dev"})
    cluster.api("POST", f"{admin}/cs/config", {**key, "content": "a: 1"})
    cluster.api("POST", f"{admin}/ns/service", key)
    cluster.add_user(user, {})
    login = {"Authorization": f"Bearer {cluster.log_in(user)}"}

    def status(path: str, **changes: str) -> int:
        return cluster.ask("GET", path, {**key, **changes}, login, node=0)[0]

    desk.open(f"accounts/permissions?role={user}")
    for kind, names, path in (("config", {"Group": "SHOP", "Name": "app*"}, f"{admin}/cs/config"),
                              ("naming", {"Name": "app"}, f"{admin}/ns/service"),
                              ("ai", {}, f"{admin}/ai/mcp/list"),
                              ("muster/cluster", None, "/muster/v1/cluster/members")):
        assert status(path) == 403, kind
        desk.button("New permission").click()
        desk.field("Applies to", desk.dialog).select_option(kind)
        if names is not None:
            desk.field("Namespace", desk.dialog).select_option(space)
            desk.enter(names)
        if kind == "config":
            expect(desk.dialog.locator("datalist [value='app.yml']")).to_be_attached()
            desk.inspect()
        desk.confirm("Add permission")
        assert status(path) == 200, kind
    for part in ("namespaceId", "groupName", "dataId"):
        assert status(f"{admin}/cs/config", **{part: "other"}) == 403, part

    desk.button("New permission").click()
    desk.enter({"Group": "SHPO"})
    expect(desk.dialog.get_by_text("No config or service matches")).to_be_visible()
    for values, warning in (({"Group": "G, R"}, "Commas and spaces"),
                            ({"Resource": "public:*:configs/*"}, "The type configs"),
                            ({"Resource": "later:*:*"}, "The namespace later does not exist")):
        desk.enter(values)
        desk.expect_refusal("Add permission", warning)
    desk.confirm("Add permission")
    assert len(listed(desk, "permission", role=user)) == 5


@without_accounts
def test_hostile_names_stay_text(desk: Desk) -> None:
    name = f"-{HOSTILE}"
    desk.cluster.add_user(name, {name: "r"})
    for tab, label, press, confirm, kind, key in (
            ("permissions", "Role", "Remove", "Remove", "permission", "role"),
            ("roles", "User", "Revoke", "Revoke role", "role", "role"),
            ("users", "User", "Delete", "Delete", "user", "username")):
        desk.open(f"accounts/{tab}")
        expect(desk.main.get_by_role("table", name=tab.title())).to_be_visible()
        find(desk, label, name)
        desk.button(press, desk.row(name)).click()
        expect(desk.dialog).to_contain_text(name)
        if tab == "users":
            desk.inspect()
        assert listed(desk, kind, **{key: name})
        desk.confirm(confirm)
        expect(desk.row(name)).to_have_count(0)
        assert not listed(desk, kind, **{key: name})


@with_accounts
def test_the_command_lines_do_the_same(desk: Desk) -> None:
    """Nothing is confirmed in the page here."""
    def run(tool: str, **variables: str) -> None:
        desk.run(desk.line(tool), variables)
        desk.button("Cancel", desk.dialog).click()

    for tool, stem in (("curl", "it's $HOME"), ("musterctl", "it's $HOME"), ("musterctl", "-x")):
        name = desk.name(stem)
        desk.open("accounts/users")
        desk.button("New user").click()
        desk.enter({"User": name})
        run(tool, PASSWORD=PASSWORD)
        find(desk, "User", name)
        desk.button("New password").click()
        run(tool, NEWPASSWORD=OTHER_PASSWORD)
        assert logs_in(desk, name, OTHER_PASSWORD)
        desk.link("Roles").click()
        desk.button("Assign a role").click()
        desk.enter({"Role": name, "User": name})
        run(tool)
        desk.link("Permissions").click()
        desk.button("New permission").click()
        desk.enter({"Role": name, "Resource": "*:*:naming/*"})
        run(tool)
        assert listed(desk, "permission", role=name) == [
            {"role": name, "resource": "*:*:naming/*", "action": "r"}]
        desk.link("Roles").click()
        expect(desk.button("Assign a role")).to_be_visible()
        find(desk, "Role", name)
        desk.button("Revoke").click()
        desk.field("Revoke it from all users and delete its permissions", desk.dialog).check()
        run(tool)
        assert not listed(desk, "role", role=name) + listed(desk, "permission", role=name)


@with_accounts
def test_nothing_is_offered_that_would_be_refused(desk: Desk) -> None:
    desk.open("accounts/users?username=nacos")
    expect(desk.row("nacos").get_by_role("button")).to_have_text(["New password", "Demote"])
    desk.open("accounts/roles?username=nacos")
    expect(desk.row("ROLE_ADMIN")).to_be_visible()
    expect(desk.row("ROLE_ADMIN").locator("button")).to_have_count(0)
    user = desk.name("plain")
    desk.cluster.add_user(user, {"public:*:*": "r"})
    with desk.other(user) as plain:
        plain.open("accounts")
        expect(plain.row("public:*:*")).to_contain_text("Read only")
        plain.inspect()
        expect(plain.main.get_by_role("link")).to_have_text(["My account"])
        desk.cluster.api("POST", f"{AUTH}/permission",
                         {"role": user, "resource": "muster/cluster", "action": "r"})
        expect(plain.row("muster/cluster")).to_be_visible()
        plain.open("cluster")
        expect(plain.row(desk.cluster.nodes[-1].address)).to_be_visible()
        expect(plain.main).to_contain_text("your account needs read permission on nacos/metrics")
        plain.settle()
        expect(plain.main.get_by_role("button")).to_have_count(0)
        plain.open("accounts/users")
        expect(plain.main).to_have_text("You do not have permission to do this.")


@with_accounts
def test_own_password_and_a_token_for_scripts(desk: Desk) -> None:
    user = desk.name("scripter")
    desk.cluster.add_user(user, {"muster/cluster": "r"})
    with desk.other(user) as own:
        own.open("accounts")
        own.button("Change my password").click()
        own.enter({"Password": OTHER_PASSWORD, "Confirm password": "another"})
        own.button("Set password", own.dialog).click()
        expect(own.dialog.get_by_role("alert")).to_have_text("The passwords do not match.")
        own.enter({"Confirm password": OTHER_PASSWORD})
        own.confirm("Set password")
        expect(own.page.get_by_text("The password was changed.")).to_be_visible()
        own.page.reload()
        own.button("Token for scripts").click()
        own.enter({"Password": PASSWORD})
        own.button("Issue a token", own.dialog).click()
        expect(own.dialog.get_by_role("alert")).to_have_text("Incorrect username or password.")
        own.enter({"Password": OTHER_PASSWORD})
        node = desk.cluster.nodes[0].address
        listing = f"musterctl member list --node {node}"
        assert node in own.run(f"{own.line('musterctl')} && {listing}",
                               {"PASSWORD": OTHER_PASSWORD, "MUSTER_TOKEN": ""})
        own.confirm("Issue a token")
        token = reveal(own)
        advice = own.dialog.locator("code").inner_text()
        assert node in own.run(f'{{ {advice}; }} <<< "$PASTED"; {listing}',
                               {"PASTED": token, "MUSTER_TOKEN": ""})


def reveal(desk: Desk) -> str:
    """The dialog's secret, which was nowhere in the document before."""
    show = desk.button("Show secret", desk.dialog)
    expect(show).to_be_visible()
    before = desk.page.content()
    show.click()
    code = desk.dialog.locator("[data-secret]")
    expect(code).not_to_be_empty()
    secret = code.inner_text()
    desk.button("Hide secret", desk.dialog).click()
    expect(show).to_be_visible()
    assert secret not in before + desk.page.content()
    return secret


@with_accounts
def test_consuls_tokens_and_policies(desk: Desk) -> None:
    policy, description = desk.name("auditors"), desk.name(HOSTILE)
    consul = desk.cluster.nodes[0].ports.api.but(token=CONSUL_TOKEN)
    desk.open("accounts/policies")
    expect(desk.row("global-management").get_by_role("button")).to_have_text(["Rules"])
    desk.perform("New policy", "Save policy", {"Name": policy, "Rules": 'acl = "deny"'})
    desk.button("Edit", desk.row(policy)).click()
    desk.expect_text(desk.field("Rules", desk.dialog), 'acl = "deny"')
    desk.enter({"Rules": 'acl = "read"\n'})
    assert json.loads(desk.run(desk.line("musterctl")))["Rules"] == 'acl = "read"\n'
    with desk.asked_to_discard():
        desk.button("Cancel", desk.dialog).click()
    desk.link("Consul tokens").click()
    for stays in ("Anonymous", "Initial Management"):
        expect(desk.row(stays).locator("button")).to_have_text(["Details", "Edit"])
    assert CONSUL_TOKEN not in desk.page.content()
    desk.button("New token").click()
    desk.enter({"Description": description})
    desk.field("Expires", desk.dialog).select_option("1h")
    desk.dialog.get_by_label(policy).check()
    desk.confirm("Issue a token")
    secret = reveal(desk)
    desk.inspect()
    made = consul.but(token=secret).get("/v1/acl/token/self")
    assert made["ExpirationTime"] and [one["Name"] for one in made["Policies"]] == [policy], made
    with desk.other("nacos") as reader:
        reader.open("accounts/tokens")
        expect(reader.main).to_contain_text(
            "This page requires a Consul token with permission to read ACLs.")
        reader.field("Consul token").fill(secret)
        reader.button("Use this token").click()
        reader.button("Details", reader.row(description)).click()
        expect(reader.dialog).to_contain_text(made["AccessorID"])
        reader.settle()
        for label in ("Show secret", "New token", "Delete"):
            expect(reader.page.get_by_role("button", name=label)).to_have_count(0)
    desk.button("Close", desk.dialog).click()
    desk.perform("Delete", "Delete", row=description)
    assert consul.but(token=secret).call("GET", "/v1/acl/token/self").status == 403
    desk.link("Consul policies").click()
    desk.button("Delete", desk.row(policy)).click()
    desk.run(desk.line("curl"))
    assert policy not in [one["Name"] for one in consul.get("/v1/acl/policies")]


@with_accounts
def test_a_consul_role_passes_a_policy_to_a_token(desk: Desk) -> None:
    consul, name = desk.cluster.consul, desk.name("deployers")
    policy, role, description = f"{name}-policy", f"{name}-role", f"{name}-token"
    identities = [{"ServiceName": "web"}]
    consul.put("/v1/acl/policy", {"Name": policy, "Rules": 'acl = "read"'})
    token = consul.put("/v1/acl/token",
                       {"Description": description, "ServiceIdentities": identities})
    desk.open("kv")
    desk.link("Consul ACL").click()
    desk.link("Consul roles").click()
    desk.button("New role").click()
    desk.enter({"Name": role})
    desk.dialog.get_by_label(policy).check()
    desk.inspect()
    desk.confirm("Save")
    expect(desk.row(role)).to_contain_text(f"{policy}Unused")
    desk.link("Consul tokens").click()
    desk.button("Edit", desk.row(description)).click()
    desk.dialog.get_by_label(role).check()
    assert token["SecretID"] not in desk.page.content()
    desk.confirm("Save")
    now = consul.but(token=token["SecretID"]).get(f"/v1/acl/token/{token['AccessorID']}")
    assert now["ServiceIdentities"] == identities, now
    desk.link("Consul policies").click()
    expect(desk.row(policy).get_by_role("link")).to_have_text(["Tokens: 1", "Roles: 1"])
    desk.link("Tokens: 1", desk.row(policy)).click()
    expect(desk.main.locator("td:first-child")).to_have_text([description])
    desk.link("Consul roles").click()
    desk.button("Delete", desk.row(role).filter(has_text="Tokens: 1")).click()
    desk.confirm("Delete")
    assert role not in [one["Name"] for one in consul.get("/v1/acl/roles")]


@without_accounts
def test_disabled_consul_acls_are_explained(desk: Desk) -> None:
    desk.open("accounts/tokens")
    expect(desk.main).to_contain_text("set consul.acl.enabled=true")
