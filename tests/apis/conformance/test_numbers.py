"""The numbers in responses fit the types in which clients keep them."""

import contextlib
import json
import re
from collections.abc import Iterator

from apis.conformance.endpoints import (
    CONSUL_ACLS,
    PASSWORD,
    QUERY,
    Endpoint,
    Node,
    all_endpoints,
    assert_none,
    node_with,
)
from apis.conformance.test_changes import CHANGES, Change, make
from harness.support.http_client import log_in

# Lua prints 14 digits. JavaScript and jq keep 15.
LIMIT = 10**14
# By product and field, or header.
OTHER_LIMITS = {
    # The C, C++ and Rust clients have 32 bits.
    ("apollo", "notificationId"): 2**31,
    ("apollo", "a+default+application"): 2**31,
    # Consul's own have 64 bits too.
    ("consul", "Hash"): 2**64,
    # Released IDs. A rounded one is accepted (apis/conflux/test_members.py).
    **{("conflux", name): 2**64 for name in ("node_id", "leader_id", "members")},
}
NAMES = ("&serviceName=a&dataId=a&group=G&groupName=G&search=accurate&pageNo=1&pageSize=9"
         "&page=0&size=9&userId=a")
MORE_DATA = [
    Change(r"nacos POST /nacos/v1/cs/configs", "", "?dataId=a&group=G&content=text"),
    Change(r"nacos POST /nacos/v1/ns/instance", "", "?serviceName=a&ip=127.0.0.2&port=80"),
    Change(r"nacos POST /nacos/v1/ns/instance", "", "?serviceName=G@@a&ip=127.0.0.2&port=80"),
    Change(r"consul PUT /v1/session/create", ""),
    Change(r"apollo POST /openapi/v1/envs/.*/\{namespaceName\}/releases", "",
           body={"releaseTitle": "a", "releasedBy": "nacos"}),
]
# These would need other systems, or lock the clients out.
SKIPPED_CHANGES = re.compile("DELETE|gRPC|accesskeys|^(k8s|bridge|federation|changes) ")
# Streams never end. Consul's report of the host has nanoseconds and the sizes of disks.
SKIPPED_READS = re.compile("/(events|stream|watch|monitor|debug|agent/host)|subscribe")
# Without them in the responses, the test would pass on empty lists.
EXPECTED = {("apollo", "notificationId"), ("apollo", "a+default+application"), ("apollo", "id"),
            ("consul", "X-Consul-Index"), ("consul", "ModifyIndex"), ("nacos", "id"),
            ("nacos", "lastRefTime"), ("conflux", "node_id"), ("conflux", "id")}


class NamedEndpoint(Endpoint):
    """Its target names the Apollo namespace that exists."""

    @property
    def target(self) -> str:
        path = self.path.replace("{clusterName}", "default")
        path = path.replace("{namespaceName}", "application")
        return Endpoint(**vars(self) | {"path": path}).target


def limit_of(endpoint: Endpoint, name: str) -> int:
    # The stored IDs of audit records and of Apollo's instances fit JavaScript, but not Lua.
    if name == "id" and re.search("/(audit|instances)", endpoint.path):
        return 2**53
    return OTHER_LIMITS.get((endpoint.product, name), LIMIT)


def numbers_in(value: object, name: str = "") -> Iterator[tuple[str, int]]:
    if isinstance(value, dict):
        for key, member in value.items():
            yield from numbers_in(member, key)
    elif isinstance(value, list):
        for item in value:
            yield from numbers_in(item, name)
    elif isinstance(value, int):
        yield name, value


def numbers_of(node: Node, endpoint: Endpoint, token: str) -> Iterator[tuple[str, int]]:
    headers = {"authorization": f"Bearer {token}",
               "x-consul-token": CONSUL_ACLS["consul.acl.tokens.initial-management"]}
    with contextlib.closing(node.send(endpoint, headers, QUERY + NAMES)) as link:
        response = link.getresponse()
        body = response.read()
    for name, text in response.getheaders():
        if text.isdigit():
            yield name, int(text)
    with contextlib.suppress(ValueError):
        yield from numbers_in(json.loads(body))


def test_numbers_fit_the_clients() -> None:
    endpoints = [NamedEndpoint(**vars(each)) for each in all_endpoints() if each.is_http]
    with node_with({"core.auth.enabled": "true", "security.initial-admin-password": PASSWORD,
                    **CONSUL_ACLS}) as node:
        token = log_in(node.server, "nacos", PASSWORD)
        for change in CHANGES + MORE_DATA:
            for each in endpoints:
                if (re.fullmatch(change.pattern, str(each))
                        and not SKIPPED_CHANGES.search(str(each))):
                    make(node, each, change, token)
        found = [(each, name, number) for each in endpoints
                 if each.method == "GET" and not SKIPPED_READS.search(each.path)
                 for name, number in numbers_of(node, each, token)]
    assert_none([f"{each}: {name} is {number}" for each, name, number in found
                 if abs(number) >= limit_of(each, name)])
    assert not EXPECTED - {(each.product, name) for each, name, _ in found}
    # A Nacos instance gives the catalog an index that is not from the log.
    assert any(name == "X-Consul-Index" and number > 10**12 for _, name, number in found)
