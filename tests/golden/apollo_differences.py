"""What is answered otherwise than by Apollo 2.4.0, on purpose, and what is answered instead.

Each line that the recording marks with `defect` has to be here. Three differences are in many
lines, and are made by `_everywhere`."""

import dataclasses
import re
from collections.abc import Iterator, Sequence
from typing import Any

from golden.apollo_compare import SOME_TEXT, TIME, Expected, recorded
from golden.consul_compare import Line

JSON = "application/json;charset=UTF-8"
EMPTY = Expected(200, None, "")
NOW = "2026-11-21T14:00:00.000+0000"  # stands for any time
BY_APOLLO = {"dataChangeCreatedBy": "apollo", "dataChangeLastModifiedBy": "apollo",
             "dataChangeCreatedTime": NOW, "dataChangeLastModifiedTime": NOW}
APPLICATION = "/envs/DEV/apps/golden-app/clusters/default/namespaces/application"
BRANCH = "20261121140049-3fabfdd62577b866"
FIRST = {"golden.key": "one-b", "golden.typed": "12",
         "golden.unicode": "grün 中文 😀 <a href=\"x\">&'=", "golden.upsert": "u2", "k>>>": "plus"}

CLIENTS_MISTAKE = "the client's mistake is no 500"
LATER = "as later versions of Apollo"


@dataclasses.dataclass(frozen=True)
class Instead:
    sequence: str
    steps: Sequence[int]
    reason: str
    answer: Expected


def ok(body: Any) -> Expected:
    return Expected(200, JSON, body)


def _holding(words: str) -> re.Pattern[str]:
    return re.compile(f".*{re.escape(words)}.*", re.DOTALL)


def refusal(status: int, words: str) -> Expected:
    """Apollo's own error object."""
    return Expected(status, JSON, {"status": status, "message": _holding(words),
                                   "exception": SOME_TEXT, "timestamp": re.compile(TIME)})


def turned_away(status: int, error: str, words: str) -> Expected:
    """Spring's."""
    return Expected(status, JSON, {"status": status, "error": error, "message": _holding(words),
                                   "path": SOME_TEXT, "timestamp": NOW})


def service(name: str) -> dict[str, str]:
    return {"appName": f"apollo-{name}service", "instanceId": "http://127.0.0.1:8080/",
            "homepageUrl": "http://127.0.0.1:8080/"}


def definition(name: str, form: str, public: bool = False) -> dict[str, Any]:
    comment = "default app namespace" if name == "application" else "golden"
    return {"name": name, "appId": "golden-app", "format": form, "isPublic": public,
            "appendNamespacePrefix": True, "comment": comment, **BY_APOLLO}


def release(number: int, name: str, value: str) -> dict[str, Any]:
    return {"id": number, "appId": "golden-app", "clusterName": "default",
            "namespaceName": "application", "name": name, "comment": f"golden {name}",
            "configurations": FIRST | {"golden.key": value}, **BY_APOLLO}


INSTEAD = [
    Instead("meta-services", [3], "all is on one port", ok([service("admin")])),
    Instead("meta-services", [5], "all is on one port", ok([service("config"), service("admin")])),
    Instead("meta-services", [6], "Spring Boot's usual form", Expected(
        200, "application/vnd.spring-boot.actuator.v3+json;charset=UTF-8", {"status": "UP"})),
    Instead("app-create", [3], "the member is named plainly", refusal(400, "name")),
    Instead("app-create", [4], "the member is named plainly", refusal(400, "AppId")),
    Instead("app-create", [6], "the rule is spelled out", refusal(400, "Only digits, alphabets")),
    Instead("app-create", [8], CLIENTS_MISTAKE, refusal(400, "JSON")),
    Instead("app-read", [6], LATER, ok({
        "name": "golden-app", "appId": "golden-app", "orgId": "TEST1", "orgName": "Test 1",
        "ownerName": "apollo", "ownerEmail": "apollo@acme.com", **BY_APOLLO})),
    Instead("app-read", [7], f"{LATER}: no consumer deletes one", refusal(403, "Access is denied")),
    Instead("configs-bad-appid", [1, 2], LATER, turned_away(400, "Bad Request", "InvalidAppId")),
    Instead("item-create", [8], CLIENTS_MISTAKE, refusal(400, "value")),
    Instead("item-encoded", [6], "both alphabets of Base64 are read", ok({
        "key": "k>>>", "type": 0, "value": "plus", "comment": "", **BY_APOLLO})),
    Instead("item-encoded", [7], "Java's library sends %2F for such a key", EMPTY),
    Instead("item-encoded", [8], CLIENTS_MISTAKE, refusal(400, "Invalid encoded key")),
    Instead("item-paging", [5], "the first mistake is reported, without the name of a Java method",
            refusal(400, "page should be positive or 0")),
    Instead("item-delete", [3], CLIENTS_MISTAKE, refusal(400, "operator")),
    Instead("forbidden", [4], f"{LATER}: it takes the right to release",
            refusal(403, "Access is denied")),
    Instead("forbidden", [8], CLIENTS_MISTAKE, refusal(400, "invalid env format:NOENV")),
    Instead("configs-read", [6], "letter case does not count, as with Apollo on MySQL", ok({
        "appId": "GOLDEN-APP", "cluster": "default", "namespaceName": "application",
        "configurations": FIRST, "releaseKey": "20261121140025-3fabfdd62577b858"})),
    Instead("configfiles", [3], LATER, Expected(200, "text/plain;charset=UTF-8", "".join(
        key + "=" + value.replace("=", r"\=") + "\n" for key, value in FIRST.items()))),
    Instead("notifications-bad", [4], CLIENTS_MISTAKE, refusal(400, "notifications")),
    Instead("notifications-bad", [6], "as /notifications/v2",
            turned_away(400, "Bad Request", "InvalidAppId")),
    Instead("format-json", [7], LATER, ok({"a": 1, "b": "x=y"})),
    Instead("format-json", [8], LATER, refusal(400, "invalid json content")),
    Instead("rollback", [10, 11], "to abandon a release that is not in effect changes nothing",
            refusal(400, "in effect")),
    Instead("rollback", [14], CLIENTS_MISTAKE, refusal(400, "operator")),
    Instead("gray-branch", [2], CLIENTS_MISTAKE, refusal(400, "operator")),
    Instead("gray-branch", [9], "the rules are what is asked for", ok({
        "appId": "golden-app", "clusterName": "default", "namespaceName": "application",
        "branchName": BRANCH, "ruleItems": [{
            "clientAppId": "golden-app", "clientIpList": ["10.0.0.7"],
            "clientLabelList": ["blue"]}]})),
    Instead("keys-filter", [16], f"{LATER}: the old poll needs a signature, too",
            turned_away(401, "Unauthorized", "RequestTimeTooSkewed")),
    Instead("later-operations", [1], LATER, ok(["DEV"])),
    Instead("later-operations", [2], f"{LATER}; none is set", ok([])),
    Instead("later-operations", [3], LATER, ok([
        definition("application", "properties"),
        *(definition(f"golden-{form}.{form}", form) for form in ("json", "yml", "xml", "txt")),
        definition("TEST1.golden-pub", "properties", public=True),
        definition("golden-shared", "properties", public=True)])),
    Instead("later-operations", [4], LATER, ok([])),
    Instead("later-operations", [5], f"{LATER}; by cluster, data centre and address", ok(5)),
    Instead("later-operations", [6], LATER, ok([
        release(17, "merged", "gray"), release(14, "after rollback", "four"),
        release(3, "third", "three"), release(2, "second", "two"), release(1, "first", "one-b")])),
    Instead("later-operations", [7], f"{LATER}; there is no text", refusal(400, "configText")),
    Instead("later-operations", [8], f"{LATER}; nobody is named", refusal(400, "operator")),
]
# Asked again while they differ: who has read is written down a moment later.
AWAITED = {("later-operations", 5)}
# Deleted after that line: Apollo has not made it, so its later answers lack it.
UNDO = {("item-encoded", 7): f"{APPLICATION}/encodedItems/az8_Pw==?operator=apollo"}


def _everywhere(body: Any) -> Any:
    if isinstance(body, list):
        return [_everywhere(each) for each in body]
    if not isinstance(body, dict):
        # A new application is made by the user whom the request names.
        return "apollo" if body == "anonymousUser" else body
    if "timestamp" not in body:
        return {name: _everywhere(value) for name, value in body.items()}
    # Every error names its cause, and its status is no fraction (400.0).
    return {"message": SOME_TEXT, **body, "status": int(body["status"])}


def wanted(line: Line) -> Expected:
    for each in INSTEAD:
        if each.sequence == line["id"] and line["step"] in each.steps:
            return each.answer
    answer = recorded(line)
    return dataclasses.replace(answer, body=_everywhere(answer.body))


def mistakes_in_the_list(lines: list[Line]) -> Iterator[str]:
    listed = [(each.sequence, step) for each in INSTEAD for step in each.steps]
    for line in lines:
        name = line["id"], line["step"]
        if name in listed:
            listed.remove(name)
        elif "defect" in line and not re.search(r'"status":\d+\.0|anonymousUser', line["answer"]):
            yield f"{name} has a defect, and nothing is listed instead"
    for name in listed:
        yield f"{name} is listed twice, or not recorded"
