"""The production mark and the chosen namespace. configs.py creates and deletes namespaces."""

import re

from playwright.sync_api import expect

from apis.console.desk import Desk
from apis.console.variants import daily_task, without_accounts

NAMESPACE = "/nacos/v3/console/core/namespace"


@daily_task(language_with_accounts="zh")
def test_mark_a_namespace_as_production(desk: Desk) -> None:
    space = desk.name("live")
    desk.open("namespaces")
    desk.button("New namespace").click()
    desk.enter({"Namespace ID": space, "Name": "Shop", "Description": "orders"})
    desk.field("Production namespace", desk.dialog).check()
    command = desk.dialog.locator("[data-tool=musterctl]")
    expect(command).to_be_hidden()
    desk.dialog.get_by_text(desk.t("Equivalent commands")).click()
    expect(command).to_be_visible()
    expect(command).to_contain_text("'[production] orders'")
    desk.confirm("Create")
    expect(desk.row(space)).to_contain_text(desk.t("Production"))
    # Another browser knows the mark only from the server.
    with desk.other("nacos") as other:
        other.open("namespaces")
        other.button("Edit", other.row(space)).click()
        place = other.dialog.locator(".place")
        expect(place).to_have_text(f"{desk.t('Namespace')} Shop ({space}) {desk.t('Production')}")
        expect(other.field("Description", other.dialog)).to_have_value("orders")
        other.inspect()
        other.field("Production namespace", other.dialog).uncheck()
        other.confirm("Save")
    expect(desk.row(space)).not_to_contain_text(desk.t("Production"))
    stored = desk.cluster.api("GET", NAMESPACE, {"namespaceId": space})
    assert stored["namespaceDesc"] == "orders", stored
    desk.cluster.api("DELETE", NAMESPACE, {"namespaceId": space})


@without_accounts
def test_the_chosen_namespace_persists(desk: Desk) -> None:
    first, second = desk.name("first"), desk.name("second")
    for space in (first, second):
        desk.cluster.api("POST", NAMESPACE, {"customNamespaceId": space, "namespaceName": space})
    nav = desk.page.get_by_role("navigation", name="Main navigation")
    desk.open(f"configs?namespace={first}")
    desk.link("Services", nav).click()
    expect(desk.field("Namespace")).to_have_value(first)
    desk.field("Namespace").select_option(second)
    expect(desk.page).to_have_url(re.compile(f"namespace={second}"))
    # A new tab starts with the last choice, and then keeps its own.
    tab = desk.context.new_page()
    tab.goto(f"{desk.cluster.nodes[0].console}/#/services")
    expect(tab.get_by_label("Namespace", exact=True)).to_have_value(second)
    tab.goto(f"{desk.cluster.nodes[0].console}/#/services?namespace={first}")
    expect(tab.get_by_label("Namespace", exact=True)).to_have_value(first)
    tab.close()
    desk.open("namespaces")
    desk.page.reload()
    desk.link("Configs", nav).click()
    expect(desk.page).to_have_url(re.compile(rf"#/configs\?.*namespace={second}"))
    desk.open("namespaces")
    for space in (first, second):
        desk.perform("Delete", "Delete", row=space)
    desk.link("Services", nav).click()
    expect(desk.field("Namespace")).to_have_value("public")
