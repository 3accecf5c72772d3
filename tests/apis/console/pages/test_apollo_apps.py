"""Apollo's applications and releases."""


from playwright.sync_api import Browser, expect

from apis.apollo.shared import Portal, path_of
from apis.console import apollo_tasks
from apis.console.desk import HOSTILE, Desk, Look
from apis.console.pages.apollo_apps import desk_with_apollo


def edit_publish_and_roll_back(desk: Desk, portal: Portal) -> None:
    app = portal.new_app()
    path = path_of(app, env="PRO")
    first = portal.release(path, {"timeout": "100", "odd": HOSTILE})
    desk.open("apollo")
    for name in (app, "PRO · default"):
        desk.main.get_by_role("link", name=name, exact=True).click()
    expect(desk.link("PRO · default")).to_have_attribute("aria-current", "page")
    desk.link("application").click()
    desk.perform("Edit as text", "Save", {"Content": f"timeout = 200\nodd = {HOSTILE}"})
    expect(desk.row("timeout")).to_contain_text("Item changed")
    desk.inspect()

    desk.cluster.add_user("guest", {})
    with desk.other("guest") as guest:
        guest.open(f"apollo/items?app={app}&env=PRO")
        expect(guest.row("timeout")).to_be_visible()
        for label in ("Publish", "Edit", "Add item"):
            expect(guest.button(label)).to_have_count(0)
        guest.open(f"apollo/keys?app={app}&env=PRO")
        expect(guest.main).to_contain_text("Access is denied")

    # What the dialog does not show is not published.
    desk.button("Publish").click()
    portal.put(path, {"timeout": "300"})
    desk.button("Publish", desk.dialog).click()
    expect(desk.dialog).to_contain_text("Someone else has changed this")
    expect(desk.dialog.locator("ins")).to_have_text("timeout = 300")
    place = f"{app} › PRO › default › application Production"
    expect(desk.dialog.locator(".place")).to_have_text(place)
    desk.confirm("Publish")
    latest = portal.do("GET", f"{path}/releases/latest")
    assert latest["configurations"] == {"timeout": "300", "odd": HOSTILE}, latest
    assert latest["dataChangeCreatedBy"] == "nacos", latest
    desk.link("Releases").click()
    expect(desk.row(latest["name"])).to_contain_text("In effect")
    desk.button("Roll back to this", desk.row(first["name"])).click()
    expect(desk.dialog.locator(".place")).to_have_text(place)
    expect(desk.dialog.locator("ins")).to_contain_text("100")
    desk.inspect()
    portal.release(path, {"timeout": "400"})
    desk.expect_refusal("Roll back", "Review the new diff")
    expect(desk.dialog.locator("del")).to_have_text("timeout = 400")
    desk.confirm("Roll back")
    assert portal.do("GET", f"{path}/releases/latest")["id"] == first["id"]

    desk.open(f"configs/edit?namespace=apollo-pro&group={app}:default"
              "&dataId=application.properties")
    desk.link("Open the source").click()
    expect(desk.main.get_by_role("navigation", name="Breadcrumb")).to_contain_text("PRO")
    expect(desk.row("timeout")).to_be_visible()


def test_daily_tasks_with_accounts(browser: Browser) -> None:
    with desk_with_apollo(browser, True, Look()) as (desk, portal):
        edit_publish_and_roll_back(desk, portal)
        apollo_tasks.change_single_items(desk, portal)
        apollo_tasks.edit_text_beside_someone_else(desk, portal)
        apollo_tasks.create_an_app_with_a_file_and_a_key(desk, portal)
        apollo_tasks.inherit_and_override(desk, portal)
        apollo_tasks.compare_and_synchronize(desk, portal)
        apollo_tasks.find_an_item_of_a_branch(desk, portal)


def test_tasks_in_strict_mode(browser: Browser) -> None:
    with desk_with_apollo(browser, True, Look(), is_strict=True) as (desk, portal):
        apollo_tasks.edit_an_inherited_file(desk, portal)
        apollo_tasks.assign_mistyped_roles(desk, portal)
        apollo_tasks.require_a_key_in_strict_mode(desk, portal)


def test_a_gray_branch_without_accounts(browser: Browser) -> None:
    with desk_with_apollo(browser, False, Look("zh", 390, "dark")) as (desk, portal):
        apollo_tasks.release_through_a_gray_branch(desk, portal)

        # The console has no way to tokens, and is none for other sites.
        call = f"{desk.cluster.nodes[0].console}/ui/api/call"
        for target, site, status in (("apps", "same-origin", 200), ("apps", "same-site", 403),
                                     ("consumers", "same-origin", 404)):
            answer = desk.context.request.post(
                call, data={"method": "GET", "target": f"/openapi/v1/{target}"},
                headers={"Sec-Fetch-Site": site})
            assert answer.status == status, (target, site, answer.status)
