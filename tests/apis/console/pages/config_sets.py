"""Helpers for actions on several configs."""

from playwright.sync_api import Locator, expect

from apis.console.desk import Desk


def box(desk: Desk, name: str) -> Locator:
    return desk.main.get_by_label(desk.t("Select {name}", name=name), exact=True)


def expect_place(desk: Desk, label: str) -> None:
    expect(desk.dialog.locator(".place")).to_contain_text(label)
    expect(desk.dialog.locator(".place")).to_be_in_viewport()
