"""What the stored data of a released version holds: how it was written, and how it is read.

Everything goes through the HTTP API, so that it is told the same by every version.
"""

import hashlib
import http.client
import itertools
import json
from dataclasses import dataclass, field
from typing import Any

from harness.support.http_client import fetch

# Times of this moment, not of the data.
VOLATILE = {"lastRefTime", "lastHeartBeat", "lastHeartBeatTime"}
HEADERS = ("Content-Type", "Content-MD5", "Last-Modified", "tag")
# Longer answers are kept as length and checksum.
SHOWN_MAX = 400

Answer = dict[str, Any]


@dataclass(frozen=True)
class Request:
    method: str
    path: str
    parameters: dict[str, str]
    headers: dict[str, str] = field(default_factory=dict)

    def name(self) -> str:
        words = [f"{key}={value}" for key, value in (self.parameters | self.headers).items()]
        return " ".join([self.path, *words])


def ask(address: str, request: Request) -> tuple[int, http.client.HTTPMessage, bytes]:
    """Status, headers and body; parameters travel in the form or in the query."""
    in_query = request.method in ("GET", "DELETE")
    query, form = (request.parameters, {}) if in_query else ({}, request.parameters)
    answer = fetch(request.method, f"http://{address}/nacos{request.path}", query=query, form=form,
                   headers=request.headers, timeout_s=20)
    return answer.status, answer.headers, answer.body


# -- configs --------------------------------------------------------------------

LONG_NAME = "l" * 255
CONFIGS: list[dict[str, str]] = [
    {"dataId": "plain", "group": "DEFAULT_GROUP", "content": "a=1"},
    {"dataId": "plain", "group": "DEFAULT_GROUP", "content": "a=2"},
    {"dataId": "plain", "group": "DEFAULT_GROUP", "content": "a=3"},
    {"dataId": "plain", "group": "DEFAULT_GROUP", "tenant": "stage", "content": "a=stage"},
    {"dataId": "com.example:shop-orders_1.0.yaml", "group": "g:._-", "type": "yaml",
     "content": "orders:\n  limit: 10\n", "appName": "shop", "config_tags": "blue,green",
     "desc": "orders; \"limits\" & more", "use": "both", "effect": "at once", "schema": "{}"},
    {"dataId": LONG_NAME, "group": "G" * 128, "content": "long names"},
    {"dataId": "text.json", "group": "kinds", "type": "json", "content": '{"a":[1,2.50]}'},
    {"dataId": "text.xml", "group": "kinds", "type": "xml", "content": "<a b='c'>&amp;</a>"},
    {"dataId": "text.html", "group": "kinds", "type": "html", "content": "<p>x</p>"},
    {"dataId": "text.toml", "group": "kinds", "type": "toml", "content": "a = 1"},
    {"dataId": "text.properties", "group": "kinds", "type": "properties",
     "content": "greeting=h\\u00e4llo\nempty=\n"},
    {"dataId": "line-ends", "group": "bytes", "content": "one\r\ntwo\nthree\rfour\n\n"},
    {"dataId": "blanks", "group": "bytes", "content": "  begins and ends with blanks \t "},
    {"dataId": "scripts", "group": "bytes",
     "content": "\u4f60\u597d, \u043c\u0438\u0440, \u05e9\u05dc\u05d5\u05dd, \U0001f600 \ufffd"},
    {"dataId": "controls", "group": "bytes", "content": "nul \0, bell \a, separators \1 \2"},
    {"dataId": "signs", "group": "bytes", "content": "100 % & a+b=c; ?x#y"},
    {"dataId": "long", "group": "bytes", "content": "0123456789abcdef" * 6000},
    {"dataId": "secret", "group": "bytes", "content": "c2VjcmV0",
     "encryptedDataKey": "key-1"},
    {"dataId": "deleted", "group": "history", "content": "was here"},
    {"dataId": "again", "group": "history", "content": "first life"},
]
GRAYS: list[tuple[dict[str, str], dict[str, str]]] = [
    ({"dataId": "plain", "group": "DEFAULT_GROUP", "content": "a=beta"},
     {"betaIps": "10.1.1.1,10.1.1.2"}),
    ({"dataId": "plain", "group": "DEFAULT_GROUP", "content": "a=blue", "tag": "blue"}, {}),
    ({"dataId": "plain", "group": "DEFAULT_GROUP", "content": "a=green", "tag": "green"}, {}),
    ({"dataId": "text.json", "group": "kinds", "type": "json", "content": "{}", "tag": "t"}, {}),
]
REMOVED = ("deleted", "again")


def config_writes() -> list[Request]:
    publish = "/v1/cs/configs"
    out = [Request("POST", publish, each) for each in CONFIGS]
    out += [Request("POST", publish, form, headers) for form, headers in GRAYS]
    out += [Request("DELETE", publish, {"dataId": each, "group": "history"}) for each in REMOVED]
    out.append(Request("POST", publish, {"dataId": "again", "group": "history",
                                         "content": "second life"}))
    return out


def config_reads() -> list[Request]:
    keys = sorted({(each.get("tenant", ""), each["group"], each["dataId"]) for each in CONFIGS})
    out = []
    for tenant, group, data_id in keys:
        key = {"dataId": data_id, "group": group, "tenant": tenant}
        out.append(Request("GET", "/v1/cs/configs", key))
        out.append(Request("GET", "/v3/client/cs/config", {
            "dataId": data_id, "groupName": group, "namespaceId": tenant}))
    for form, headers in GRAYS:
        key = {"dataId": form["dataId"], "group": form["group"]}
        if headers:
            out.append(Request("GET", "/v1/cs/configs", key | {"beta": "true"}))
            out.append(Request("GET", "/v1/cs/configs", key, {"X-Real-IP": "10.1.1.2"}))
        else:
            out.append(Request("GET", "/v1/cs/configs", key | {"tag": form["tag"]}))
    return out


# -- namespaces, services, instances ------------------------------------------------

NAMESPACES = [
    {"customNamespaceId": "stage", "namespaceName": "Stage \u4e00", "namespaceDesc": "before"},
    {"customNamespaceId": "nothing-in-it", "namespaceName": "n", "namespaceDesc": ""},
    {"customNamespaceId": "gone", "namespaceName": "n", "namespaceDesc": "to be removed"},
]
SERVICES = [
    {"serviceName": "orders", "groupName": "DEFAULT_GROUP", "protectThreshold": "0.5",
     "metadata": '{"owner":"team a","note":"a=b,c"}', "selector": '{"type":"none"}'},
    {"serviceName": "com.example.Orders:1.0:", "groupName": "rpc", "protectThreshold": "0",
     "metadata": "k=v"},
    {"serviceName": "orders", "groupName": "DEFAULT_GROUP", "namespaceId": "stage"},
]
INSTANCES = [
    {"serviceName": "orders", "ip": "10.2.0.1", "port": "8080", "weight": "2.5",
     "metadata": '{"version":"1.10","zone":"\u4e1c"}'},
    {"serviceName": "orders", "ip": "10.2.0.2", "port": "65535", "clusterName": "second",
     "enabled": "false"},
    {"serviceName": "orders", "ip": "2001:db8::1", "port": "1", "weight": "0"},
    {"serviceName": "orders", "ip": "orders.example.com", "port": "443"},
    {"serviceName": "orders", "ip": "10.2.0.9", "port": "80", "namespaceId": "stage"},
    {"serviceName": "made-by-instance", "groupName": "g", "ip": "10.2.0.3", "port": "80"},
    {"serviceName": "orders", "ip": "10.2.0.4", "port": "80"},
]


def naming_writes() -> list[Request]:
    out = [Request("POST", "/v1/console/namespaces", each) for each in NAMESPACES]
    out.append(Request("PUT", "/v1/console/namespaces", {
        "namespace": "stage", "namespaceShowName": "Stage", "namespaceDesc": "\"after\" & so"}))
    out.append(Request("DELETE", "/v1/console/namespaces", {"namespaceId": "gone"}))
    out += [Request("POST", "/v1/ns/service", {**each, "ephemeral": "false"})
            for each in SERVICES]
    out += [Request("POST", "/v1/ns/instance", {**each, "ephemeral": "false"})
            for each in INSTANCES]
    last = {**INSTANCES[-1], "ephemeral": "false"}
    out.append(Request("DELETE", "/v1/ns/instance", last))
    changed = {**INSTANCES[0], "ephemeral": "false", "weight": "7", "metadata": "version=2"}
    out.append(Request("PUT", "/v1/ns/instance", changed))
    out.append(Request("PUT", "/v1/ns/instance/metadata/batch", {
        "serviceName": "orders", "consistencyType": "persist", "metadata": '{"by":"operator"}',
        "instances": '[{"ip":"orders.example.com","port":443,"clusterName":"DEFAULT"}]'}))
    return out


def naming_reads() -> list[Request]:
    out = [Request("GET", "/v1/console/namespaces", {})]
    for space in ("public", "stage"):
        for group in ("DEFAULT_GROUP", "rpc", "g"):
            out.append(Request("GET", "/v1/ns/service/list", {
                "pageNo": "1", "pageSize": "100", "groupName": group, "namespaceId": space}))
    for group, service, space in (("DEFAULT_GROUP", "orders", "public"),
                                  ("DEFAULT_GROUP", "orders", "stage"),
                                  ("rpc", "com.example.Orders:1.0:", "public"),
                                  ("g", "made-by-instance", "public")):
        key = {"serviceName": service, "groupName": group, "namespaceId": space}
        for path in ("/v1/ns/service", "/v2/ns/service", "/v1/ns/instance/list",
                     "/v2/ns/instance/list"):
            out.append(Request("GET", path, key))
    return out


# -- all of it ----------------------------------------------------------------------

def writes() -> list[Request]:
    """Each kind in its order, the kinds in turn."""
    pairs = itertools.zip_longest(naming_writes(), config_writes())
    return [each for pair in pairs for each in pair if each]


def write(addresses: list[str], requests: list[Request]) -> None:
    """Each request through the next node; AssertionError for one that is refused."""
    for number, request in enumerate(requests):
        status, _, body = ask(addresses[number % len(addresses)], request)
        assert status == 200, f"{request.method} {request.name()[:200]}: {status} {body!r}"


def shown(text: str) -> Any:
    data = text.encode()
    if len(data) <= SHOWN_MAX:
        return text
    return {"bytes": len(data), "md5": hashlib.md5(data).hexdigest()}


def steady(told: Any) -> Any:
    """Without what is of this moment; lists of instances have no order."""
    if isinstance(told, str):
        return shown(told)
    if isinstance(told, dict):
        return {key: steady(value) for key, value in told.items() if key not in VOLATILE}
    if isinstance(told, list):
        return sorted((steady(each) for each in told), key=lambda each: json.dumps(each))
    return told


def read(address: str) -> dict[str, Answer]:
    """What a node tells of everything that was written, by question."""
    told: dict[str, Answer] = {}
    for request in config_reads() + naming_reads():
        status, headers, body = ask(address, request)
        answer: Answer = {"status": status}
        answer |= {each: headers[each] for each in HEADERS if headers[each]}
        # Texts of configs count byte by byte, JSON of the API by value.
        is_text = request.path == "/v1/cs/configs" and "beta" not in request.parameters
        answer["body"] = shown(body.decode()) if is_text else steady(json.loads(body))
        told[request.name()] = answer
    return told


def losses(wanted: Any, told: Any, where: str = "") -> list[str]:
    """What is wanted and not told so. More may be told: later versions know more."""
    if isinstance(wanted, dict) and isinstance(told, dict):
        return [loss for key, value in wanted.items()
                for loss in losses(value, told.get(key), f"{where} {key}")]
    if isinstance(wanted, list) and isinstance(told, list) and len(wanted) == len(told):
        return [loss for number, (one, other) in enumerate(zip(wanted, told, strict=True))
                for loss in losses(one, other, f"{where}[{number}]")]
    return [] if wanted == told else [f"{where}: {told!r} instead of {wanted!r}"]
