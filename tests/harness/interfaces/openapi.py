"""The OpenAPI description of /muster/v1, from `musterd --list-permissions` and openapi_parts.

Those files use a short notation for types:

    string, int, number, bool   JSON's types; SCALARS has a few more
    UP|DOWN                     one of these strings
    Member                      a schema of schemas.toml
    [Member]                    an array
    {name port?:int ...Member}  an object with a string, an optional integer and Member's fields
"""

import json
import re
import tomllib
from collections import deque
from pathlib import Path
from typing import Any

Json = dict[str, Any]

PREFIX = "/muster/v1"
PARTS = Path(__file__).with_name("openapi_parts")
SCHEMAS = tomllib.loads((PARTS / "schemas.toml").read_text())
GROUPS = tomllib.loads((PARTS / "operations.toml").read_text())
SCALARS: dict[str, Json] = {
    "string": {"type": "string"}, "int": {"type": "integer"}, "number": {"type": "number"},
    "bool": {"type": "boolean"}, "string_or_null": {"type": ["string", "null"]},
    "object_or_null": {"type": ["object", "null"]},
    "digits": {"type": "string", "pattern": "^[0-9]+$"},
    "time": {"type": "string", "format": "date-time"},
    "unix_ms": {"type": "integer", "format": "int64", "description": "Milliseconds since 1970."},
    "long": {"type": "integer", "format": "int64"},
    "base64": {"type": "string", "contentEncoding": "base64"},
    "string_map": {"type": "object", "additionalProperties": {"type": "string"}}}
SECURITY_SCHEMES = {
    "login": {"type": "http", "scheme": "bearer",
              "description": "The accessToken from POST /nacos/v3/auth/user/login."},
    "consulToken": {"type": "apiKey", "in": "header", "name": "X-Consul-Token",
                    "description": "With Consul ACLs, the credentials for a backup include a "
                                   "token with acl:write."}}


def read_object(tokens: deque[str]) -> Json:
    properties: Json = {}
    required = []
    while (name := tokens.popleft()) != "}":
        if name.startswith("..."):
            included = schema(SCHEMAS[name[3:]]["type"])
            properties |= included["properties"]
            required += included.get("required", [])
            continue
        properties[name.rstrip("?:")] = (
            read_type(tokens) if name.endswith(":") else SCALARS["string"])
        if "?" not in name:
            required.append(name.rstrip(":"))
    return {"type": "object", "properties": properties} | (
        {"required": required} if required else {})


def read_type(tokens: deque[str]) -> Json:
    token = tokens.popleft()
    if token == "{":
        return read_object(tokens)
    if token == "[":
        items = read_type(tokens)
        assert tokens.popleft() == "]", "an array has one item type"
        return {"type": "array", "items": items}
    if "|" in token:
        return {"type": "string", "enum": token.split("|")}
    assert token in SCALARS or token in SCHEMAS, f"unknown type {token}"
    return SCALARS.get(token) or {"$ref": f"#/components/schemas/{token}"}


def schema(notation: str) -> Json:
    tokens = deque(re.findall(r"[\w.|?]+:?|\S", notation))
    parsed = read_type(tokens)
    assert not tokens, f"there is text after the type: {notation}"
    return parsed


def content(notation: str) -> Json:
    """Takes a type, or the media type of a binary body."""
    return {notation: {}} if "/" in notation else {"application/json": {"schema": schema(notation)}}


def unwrapped(text: str) -> str:
    return " ".join(text.split())


def operation(path: str, tag: str, entry: Json) -> Json:
    summary, _, details = unwrapped(entry["about"]).partition(". ")
    result: Json = {"operationId": entry["id"], "tags": [tag], "summary": summary.rstrip(".")}
    if details:
        result["description"] = details
    meanings = GROUPS[tag]["parameters"]
    for place, fields in (("path", " ".join(re.findall(r"\{(\w+)\}", path))),
                          ("query", entry.get("query", ""))):
        declared = schema(f"{{{fields}}}")
        for name, value in declared["properties"].items():
            result.setdefault("parameters", []).append({
                "name": name, "in": place, "description": meanings[name],
                "required": name in declared.get("required", []), "schema": value})
    if "form" in entry:
        form = schema(f"{{{entry['form']}}}")
        form["properties"] = {name: {**value, "description": meanings[name]}
                              for name, value in form["properties"].items()}
        result["requestBody"] = {
            "required": True, "content": {"application/x-www-form-urlencoded": {"schema": form}}}
    if body := entry.get("body"):
        result["requestBody"] = {"required": not body.endswith("?"),
                                 "content": content(body.rstrip("?"))}
    returned = content(entry.get("returns", "Message"))
    result["responses"] = {"200": {"description": "Success.", "content": returned}}
    if entry.get("can_stay_open"):
        result["responses"]["202"] = {"description": "The change is open.", "content": returned}
    result["responses"]["default"] = {"$ref": "#/components/responses/Failure"}
    return result


def document(permissions: str) -> str:
    """Takes the output of `musterd --list-permissions`."""
    rows = [line.split("\t") for line in permissions.splitlines()]
    actions = {f"{method} {path.removeprefix(PREFIX)}": action
               for _, _, method, path, _, action, *_ in rows if path.startswith(f"{PREFIX}/")}
    entries = {route: (tag, entry) for tag, group in GROUPS.items()
               for route, entry in group.items() if " /" in route}
    assert actions.keys() == entries.keys(), (
        f"operations.toml lacks the routes {sorted(actions.keys() - entries.keys())}, "
        f"and musterd lacks {sorted(entries.keys() - actions.keys())}")
    paths: Json = {}
    for route, (tag, entry) in entries.items():
        method, path = route.split()
        paths.setdefault(path, {})[method.lower()] = {
            **operation(path, tag, entry), "x-muster-action": actions[route]}
    return json.dumps({
        "openapi": "3.1.0",
        "info": {"title": "Muster admin API", "version": "1",
                 "description": "The API of musterctl and the console. Later versions of Muster "
                                "can add fields to any response."},
        "servers": [{"url": f"{{scheme}}://{{node}}{PREFIX}", "variables": {
            "scheme": {"default": "http", "enum": ["http", "https"]},
            "node": {"default": "127.0.0.1:8848"}}}],
        "security": [{"login": [], "consulToken": []}, {"login": []}, {"consulToken": []}, {}],
        "tags": [{"name": tag, "description": unwrapped(group["about"])}
                 for tag, group in GROUPS.items()],
        "paths": paths,
        "components": {
            "securitySchemes": SECURITY_SCHEMES,
            "responses": {"Failure": {"description": "An error.", "content": content("Error")}},
            "schemas": {name: {"description": unwrapped(entry["about"]), **schema(entry["type"])}
                        for name, entry in SCHEMAS.items()}}}, indent=1) + "\n"
