"""Reads and writes the items of Apollo namespaces."""

from typing import Any

from apis.apollo.shared import USER, Portal

BY = f"operator={USER}"


def item(key: str, value: Any, **more: Any) -> dict[str, Any]:
    return {"key": key, "value": value, "dataChangeCreatedBy": USER,
            "dataChangeLastModifiedBy": USER, **more}


def lines(portal: Portal, namespace: str) -> list[tuple[str, str, str]]:
    page = portal.do("GET", f"{namespace}/items?size=30000")
    return [(one["key"], one["value"], one["comment"]) for one in page["content"]]


def values(portal: Portal, namespace: str) -> dict[str, str]:
    return {key: value for key, value, _ in lines(portal, namespace) if key}


def write(portal: Portal, namespace: str, text: str) -> None:
    portal.do("PUT", f"{namespace}/items?{BY}", {"configText": text})
