"""The page of bridges, and their copies on the pages of services and configs."""

import contextlib

from playwright.sync_api import Browser, expect

from apis.console.cluster import Cluster, running
from apis.console.crowd import FOR_AN_HOUR
from apis.console.desk import Desk, Look
from apis.console.pages.configs import CONFIG, editor, key_of, visit


def register(cluster: Cluster, service: str, port: int) -> None:
    cluster.api("POST", "/nacos/v3/admin/ns/instance", {
        "serviceName": service, "ip": "127.0.0.1", "port": port, "metadata": FOR_AN_HOUR})


def bridge(desk: Desk, words: str) -> None:
    desk.run(f"musterctl bridge {words} --node {desk.cluster.nodes[0].address}")


def check_progress(desk: Desk) -> None:
    expect(desk.main).to_contain_text("StateRunning")
    expect(desk.main.get_by_role("status")).to_contain_text("The bridge cannot be removed yet:")
    expect(desk.row("publicRemote")).to_be_visible()
    expect(desk.row("cipher-db")).to_contain_text("encrypted")
    expect(desk.row("billing").get_by_role("cell")).to_contain_text(["billing", "2", "0", "1"])
    desk.inspect()
    desk.field("Filter services").fill("mail")
    expect(desk.row("billing")).to_have_count(0)
    expect(desk.row("mail")).to_be_visible()
    with Desk(desk.browser, desk.cluster, Look("zh", 375, "dark")) as phone:
        phone.open("bridges")
        expect(phone.main).to_contain_text(phone.t("Running"))
        phone.inspect()


def check_copies(desk: Desk) -> None:
    desk.open("services")
    expect(desk.row("mail")).to_contain_text("Bridge")
    desk.link("mail").click()
    desk.link("127.0.0.1:3").click()
    expect(desk.main).to_contain_text("A bridge copies it and its health")
    expect(desk.main).not_to_contain_text("Kubernetes")

    visit(desk, "edit", key_of("public", "app.yml", "shop"))
    expect(desk.main.locator(".config-source")).to_contain_text("copies this namespace from Nacos")
    expect(editor(desk)).not_to_be_editable()
    desk.link("Bridges").click()
    bridge(desk, "cutover old")
    expect(desk.row("publicMuster")).to_be_visible()
    desk.page.go_back()
    expect(editor(desk)).to_be_editable()


def test_a_migration_is_shown(browser: Browser, stack: contextlib.ExitStack) -> None:
    cluster = stack.enter_context(running(True, 1, {"bridge.enabled": "true"}))
    desk = stack.enter_context(Desk(browser, cluster, Look()))
    cluster.add_user("guest", {})
    with desk.other("guest") as guest:
        guest.open("bridges")
        expect(guest.main).to_contain_text("You do not have permission to do this.")
    desk.open()
    desk.link("Bridges", desk.page.get_by_role("navigation")).click()
    expect(desk.main).to_contain_text("There are no bridges.")

    with running(False, 1) as remote:
        for port, service in enumerate(("billing", "billing", "mail"), 1):
            register(remote, service, port)
        register(cluster, "billing", 4)
        for name in ("app.yml", "cipher-db"):
            remote.api("POST", CONFIG, {**key_of("public", name, "shop"), "content": "a: 1"})
        bridge(desk, f"add old --nacos {remote.nodes[0].url('')}")
        check_progress(desk)
        check_copies(desk)
        desk.open("bridges")
        remote.api("POST", CONFIG, {**key_of("public", "app.yml", "shop"), "content": "a: 2"})
        expect(desk.main.get_by_role("status")).to_contain_text("musterctl bridge conflicts old")
    expect(desk.main).to_contain_text("StateFailing")
    expect(desk.main.locator(".notice.bad")).to_be_visible()
