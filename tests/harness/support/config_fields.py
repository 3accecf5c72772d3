"""Fills every field of a config's metadata, so that a test can find a path that loses one."""

import re
from collections.abc import Mapping
from pathlib import Path

from harness.support.http_client import fetch

TABLE = Path(__file__).parents[3] / "actors/core/model/config/fields.hpp"
NACOS_NAMES = re.findall(r'^ +MUSTER_CONFIG_FIELD\(\w+, "(\w+)"', TABLE.read_text(), re.MULTILINE)


def filled(version: str = "1") -> dict[str, str]:
    assert NACOS_NAMES, f"{TABLE} declares no fields"
    return {name: f"{name}-{version}" for name in NACOS_NAMES}


def as_form(fields: Mapping[str, str]) -> dict[str, str]:
    """The v1 API has another name for the tags when they are published."""
    return {name.replace("configTags", "config_tags"): value for name, value in fields.items()}


def stored_fields(address: str, token: str = "", **key: str) -> dict[str, object] | None:
    response = fetch("GET", f"http://{address}/nacos/v1/cs/configs", token=token,
                     query={"show": "all", **key})
    if response.status == 404 or not response.ok().text:
        return None
    return {name: response.json.get(name) for name in NACOS_NAMES}
