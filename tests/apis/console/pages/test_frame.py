"""Logging in and out, language, colours, and getting about by keyboard."""

import contextlib
import subprocess
from pathlib import Path

from playwright.sync_api import Browser, expect

from apis.conformance.endpoints import PROGRAM as SAMPLE_SERVER
from apis.console.cluster import GUARDED as WITH_ACCOUNTS
from apis.console.cluster import PASSWORD, Cluster, Node
from apis.console.desk import Desk, Look
from apis.console.variants import with_accounts, without_accounts
from harness.support.commands import run, spawned
from system.ldap.certificates import Authority
from system.oidc.provider import SECRET, provider_program


@with_accounts
def test_log_in_and_out_by_keyboard(desk: Desk) -> None:
    with desk.other("") as guest:
        guest.open("services")
        guest.inspect()
        keys = guest.page.keyboard
        guest.field("User").fill(" nacos ")
        keys.press("Tab")
        keys.type("wrong\n")
        expect(guest.main.get_by_role("alert").last).to_have_text("Incorrect username or password.")
        guest.field("Password").fill(PASSWORD)
        keys.press("Enter")
        expect(guest.page.get_by_role("heading", level=1)).to_have_text("Services")
        (cookie,) = guest.context.cookies()
        assert (cookie["httpOnly"], cookie["sameSite"], cookie["path"]) == (
            True, "Strict", "/ui/api"), cookie
        kept = guest.page.evaluate("JSON.stringify([localStorage, sessionStorage])")
        assert cookie["value"] not in kept
        guest.open("configs", node=1)
        guest.button("Log out", guest.page.get_by_role("banner")).click()
        expect(guest.field("Password")).to_be_visible()
        assert not guest.context.cookies()


@with_accounts
def test_permissions_change_without_a_reload(desk: Desk) -> None:
    cluster, user = desk.cluster, desk.name("newcomer")
    cluster.add_user(user, {})
    with desk.other(user) as own:
        own.open()
        expect(own.page.get_by_role("heading", level=1)).to_have_text("Configs")
        own.settle()
        areas = own.page.get_by_role("navigation", name="Main navigation").get_by_role("link")
        expect(areas).to_have_text(["Configs", "Changes", "Services", "MCP and agents", "Accounts"])
        right = {"role": user, "resource": "nacos/metrics", "action": "r"}
        cluster.api("POST", "/nacos/v3/auth/permission", right)
        expect(areas).to_have_text(
            ["Overview", "Configs", "Changes", "Services", "MCP and agents", "Accounts"])
        areas.first.click()
        expect(own.row(cluster.nodes[0].address)).to_be_visible()
        cluster.api("PUT", "/nacos/v3/auth/user", {"username": user, "newPassword": PASSWORD + "2"})
        expect(own.field("Password")).to_be_visible()
        expect(own.main).to_contain_text("Your login has expired.")
        expect(own.page.get_by_role("table")).to_have_count(0)


@without_accounts
def test_language_and_colours_are_kept(desk: Desk) -> None:
    desk.open()
    banner, root = desk.page.get_by_role("banner"), desk.page.locator("html")
    desk.page.keyboard.press("Tab")
    expect(desk.button("Skip to content", banner)).to_be_focused()
    desk.page.keyboard.press("Enter")
    expect(desk.main).to_be_focused()
    desk.button("Dark", banner).click()
    banner.get_by_role("button", name="中文").click()
    expect(desk.page.get_by_role("heading", level=1)).to_have_text("概览")
    expect(root).to_have_attribute("lang", "zh-CN")
    expect(root).to_have_attribute("data-theme", "dark")
    desk.page.get_by_role("link", name="服务", exact=True).press("Enter")
    expect(desk.page.get_by_role("heading", name="服务", level=1)).to_be_focused()
    desk.open("nowhere")
    expect(desk.page.get_by_role("heading", level=1)).to_have_text("页面不存在")


@without_accounts
def test_the_menu_fits_a_phone(desk: Desk) -> None:
    desk.page.set_viewport_size({"width": 390, "height": 800})
    desk.open("cluster")
    nav = desk.page.get_by_role("navigation", name="Main navigation")
    security = nav.get_by_role("group", name="Security")
    expect(desk.link("Cluster", nav)).to_be_in_viewport()
    expect(desk.link("Configs", nav)).not_to_be_in_viewport()
    menu = desk.button("Menu", nav)
    menu.click()
    for link in nav.get_by_role("link").all():
        expect(link).to_be_in_viewport(ratio=1)
    desk.inspect()
    desk.link("Exposure report", security).click()
    expect(desk.page.get_by_role("heading", level=1)).to_have_text("Exposure report")
    expect(menu).to_have_attribute("aria-expanded", "false")


def test_the_first_user_creates_the_administrator(browser: Browser) -> None:
    with (Node(WITH_ACCOUNTS) as node,
          Desk(browser, Cluster([node], WITH_ACCOUNTS), Look(), "") as desk):
        desk.open()
        alert = desk.main.get_by_role("alert").last
        for first, second, said in ((PASSWORD, "other", "do not match"), ("short", "short", "8")):
            desk.field("Password").fill(first)
            desk.field("Confirm password").fill(second)
            desk.button("Create administrator").click()
            expect(alert).to_contain_text(said)
        desk.inspect()
        for label in ("Password", "Confirm password"):
            desk.field(label).fill(PASSWORD)
        desk.button("Create administrator").click()
        expect(desk.row("leader")).to_contain_text(node.address)


def test_strict_mode_offers_no_first_administrator(browser: Browser) -> None:
    settings = {**WITH_ACCOUNTS, "security.mode": "strict"}
    with Node(settings) as node, Desk(browser, Cluster([node], settings), Look(), "") as desk:
        desk.open()
        expect(desk.main).to_contain_text("Set security.initial-admin-password")
        expect(desk.button("Create administrator")).to_have_count(0)
        node.args.append(f"--security.initial-admin-password={PASSWORD}")
        node.restart()
        desk.field("User").fill("nacos")
        desk.field("Password").fill(PASSWORD)
        desk.button("Log in").click()
        expect(desk.main).to_contain_text("Security mode: strict")


def check_external_users(desk: Desk) -> None:
    """The module's user bob is an administrator, so he also sees the user of single sign-on."""
    desk.open("accounts")
    desk.field("User").fill("bob")
    desk.field("Password").fill(PASSWORD)
    desk.button("Log in").click()
    expect(desk.main).to_contain_text("Your password is managed by your organization's")
    desk.settle()
    expect(desk.main.get_by_role("button")).to_have_text(["Token for scripts"])
    desk.perform("Token for scripts", "Issue a token", {"Password": PASSWORD})
    desk.button("Close", desk.dialog).click()
    desk.link("Users").click()
    for user, labels in (("module_sample-login_bob", ["Demote", "Delete"]),
                         ("oauth_oidc_ann", ["Delete"]), ("nacos", ["New password", "Demote"])):
        expect(desk.row(user).locator("button")).to_have_text(labels)


def test_log_in_by_a_provider(browser: Browser, stack: contextlib.ExitStack,
                              tmp_path: Path) -> None:
    authority = Authority(tmp_path, "authority")
    certificate = authority.signs("provider", "IP:127.0.0.1")
    module_users = tmp_path / "users"
    module_users.write_text(f"bob:{run('openssl', 'passwd', '-6', PASSWORD).strip()}:ROLE_ADMIN\n")
    node = stack.enter_context(contextlib.closing(Node({
        **WITH_ACCOUNTS, "sample-login.enabled": "true", "sample-login.file": module_users,
        "sample-login.roles": "ROLE_ADMIN"})))
    node.binary = SAMPLE_SERVER
    back = f"{node.console}/nacos/v3/auth/oauth/callback/oidc"
    provider = stack.enter_context(spawned(
        ["node", provider_program(), certificate, certificate.with_suffix(".key"), back],
        stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True))
    assert provider.stdout
    settings = {"issuer-uri": provider.stdout.readline().strip(), "client-id": "muster",
                "client-secret": SECRET, "redirect-uri": back, "ca": authority.file}
    node.args += [f"--core.auth.plugin.oidc.{key}={value}" for key, value in settings.items()]
    Cluster([node.start()], {}).api("POST", "/nacos/v3/auth/user/admin", {"password": PASSWORD})
    page = stack.enter_context(contextlib.closing(
        browser.new_context(ignore_https_errors=True, locale="en-GB"))).new_page()
    page.goto(node.console)
    page.get_by_role("link", name="Log in with single sign-on").click()
    page.locator("[name=login]").fill("ann")
    page.locator("[name=password]").fill("any")
    page.get_by_role("button", name="Sign-in").click()
    page.get_by_role("button", name="Continue").click()
    expect(page.get_by_role("banner")).to_contain_text("oauth_oidc_ann")
    # With a draft, single sign-on uses another tab.
    page.goto(f"{node.console}/#/configs/new")
    draft = page.get_by_role("textbox", name="Content")
    draft.fill("unsaved")
    page.context.clear_cookies(name="muster_session")
    page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")
    with page.context.expect_page():
        page.get_by_role("link", name="Log in with single sign-on").click()
    expect(page.get_by_role("dialog")).to_have_count(0)
    Desk.expect_text(draft, "unsaved")
    with Desk(browser, Cluster([node], {}), Look()) as desk:
        check_external_users(desk)
