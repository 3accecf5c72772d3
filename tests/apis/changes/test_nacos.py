"""Every way to write a Nacos config, with a policy and with the format check."""

import base64
import contextlib
import hashlib
from collections.abc import Callable
from http.client import HTTPMessage
from typing import Any

import pytest

from apis.changes.support import API_TOKENS, PORT_SCHEMA, Namespace, rejected
from apis.cross_api.full_node import full_node
from harness.support.archives import zipped
from harness.support.assertions import in_parallel
from harness.support.consul_api import Api
from harness.support.grpc_connection import GrpcConnection
from harness.support.http_client import Response, fetch, metric
from harness.support.nacos_payload import field

GOOD, NEWER, WRONG_PORT, MALFORMED = '{"port": 1}', '{"port": 2}', '{"port": "a"}', "{bad"
NAME = "app.json"
Write = Callable[[Namespace, Api, str], Response]


def over_grpc(space: Namespace, _: Api, content: str) -> Response:
    server = space.server
    with contextlib.closing(GrpcConnection(server.host, server.sdk_port)) as client:
        body = client.call("ConfigPublishRequest", {
            "tenant": space.name, "group": "G", "dataId": NAME, "content": content})[1]
    return Response(body["errorCode"] or 200, HTTPMessage(), body.get("message", "").encode())


def by_revision(space: Namespace, _: Api, content: str) -> Response:
    stored = space.call("GET", "/v3/admin/cs/config", NAME, withRevision="true").ok().json
    return space.publish(NAME, content, type="json", ifRevision=stored["data"]["revision"])


def by_archive(space: Namespace, _: Api, content: str) -> Response:
    return fetch("POST", space.server.url("/v3/admin/cs/config/import"),
                 zipped({f"G/{NAME}": content}), headers={"Content-Type": "application/zip"},
                 query={"namespaceId": space.name, "policy": "OVERWRITE"})


def by_clone(space: Namespace, _: Api, content: str) -> Response:
    source = Namespace(space.server)
    source.publish("original", content).ok()
    stored = source.call("GET", "/v3/admin/cs/config", "original").ok().json["data"]
    return fetch("POST", space.server.url("/v3/admin/cs/config/clone"),
                 [{"configId": stored["id"], "targetDataId": NAME, "targetGroupName": "G"}],
                 query={"namespaceId": space.name, "policy": "OVERWRITE"})


def import_keys(space: Namespace, consul: Api, contents: dict[str, str]) -> Response:
    return consul.call("PUT", f"/v1/kv/import?namespaceId={space.name}&encoding=base64", [
        {"Key": f"G/{name}", "Value": base64.b64encode(content.encode()).decode()}
        for name, content in contents.items()])


def by_migration(space: Namespace, _: Api, content: str, name: str = NAME) -> Response:
    """An ImportBatch with one config that overwrites. A refusal is part of its verdict."""
    key = field(1, space.name.encode()) + field(2, b"G") + field(3, name.encode())
    md5 = hashlib.md5(content.encode()).hexdigest()
    config = (field(2, content.encode()) + field(3, md5.encode())
              + field(4, name.rpartition(".")[2].encode()))
    response = fetch("POST", space.server.url("/muster/v1/import", ""),
                     field(1, field(1, key) + b"\x18\x01" + field(10, config)),
                     token=space.token, headers=API_TOKENS).ok()
    is_refused = b"the policy of" in response.body
    return Response(400 if is_refused else 200, response.headers, response.body)


WRITES: dict[str, Write] = {
    "v1": lambda space, _, content: space.call("POST", "/v1/cs/configs", NAME, content=content),
    "v2": lambda space, _, content: space.call("POST", "/v2/cs/config", NAME, content=content),
    "v3": lambda space, _, content: space.publish(NAME, content),
    "another type": lambda space, _, content: space.publish(NAME, content, type="text"),
    "a data key": lambda space, _, content: space.publish(NAME, content, encryptedDataKey="k"),
    "console": lambda space, _, content: space.call(
        "POST", "/v3/console/cs/config", NAME, content=content),
    "gRPC": over_grpc,
    "revision": by_revision,
    "part": lambda space, _, content: space.call(
        "POST", "/v1/cs/datum", NAME, datumId="a", content=content),
    "archive": by_archive,
    "clone": by_clone,
    "key": lambda space, consul, content: consul.call(
        "PUT", f"/v1/kv/nacos/{space.name}/G/{NAME}", content.encode()),
    "key import": lambda space, consul, content: import_keys(space, consul, {NAME: content}),
    "migration": by_migration,
}
GRAYS: dict[str, tuple[Write, dict[str, Any]]] = {
    "tag": (lambda space, _, content: space.publish(NAME, content, tag="blue"), {"tag": "blue"}),
    "beta": (lambda space, _, content: space.publish(
        NAME, content, headers={"betaIps": "127.0.0.1"}), {}),
    "labels": (lambda space, _, content: space.call(
        "POST", "/v3/admin/cs/config/gray", NAME, content=content, grayName="a",
        grayRuleExp="zone=a"), {"headers": {"Client-Labels": "zone=a"}}),
}
PATHS = {**{name: (write, {}) for name, write in WRITES.items()}, **GRAYS}


@pytest.mark.parametrize("path", PATHS)
def test_no_path_bypasses_the_policy(space: Namespace, consul: Api, path: str) -> None:
    write, client = PATHS[path]
    space.publish(NAME, GOOD, type="json").ok()
    space.publish(NAME, GOOD, tag="blue").ok()
    space.policy.set({"G/*.json": PORT_SCHEMA})
    rejected(write(space, consul, MALFORMED), f"G/{NAME}", "not valid json: line 1")
    rejected(write(space, consul, WRONG_PORT), f"G/{NAME}", "/port")
    assert space.read(NAME, **client) == GOOD
    assert space.call("GET", "/v1/cs/datum", NAME).ok().json == []
    write(space, consul, NEWER).ok()
    assert space.read(NAME, **client) == NEWER


def test_format_check_uses_the_stored_type() -> None:
    with full_node({"core.config.plugin.fileformatcheck.enabled": "true"}) as (node, ports):
        for path in ("v1", "gRPC", "part", "key", "key import", *GRAYS):
            space = Namespace(node.server)
            space.create()
            write, client = PATHS[path]
            space.publish(NAME, GOOD, type="json").ok()
            space.publish(NAME, GOOD, tag="blue").ok()
            response = write(space, ports.api, MALFORMED)
            assert (response.status, "line 1" in response.text) == (400, True), (path, response)
            assert space.read(NAME, **client) == GOOD, path
            write(space, ports.api, NEWER).ok()
            assert space.read(NAME, **client) == NEWER, path
        # Without a policy, a publish can still change the type.
        space.publish(NAME, MALFORMED, type="text").ok()


def test_other_namespaces_and_removed_policies_do_not_matter(space: Namespace) -> None:
    space.policy.set()
    Namespace(space.server).publish(NAME, MALFORMED).ok()
    rejected(space.publish(NAME, MALFORMED))
    space.policy.remove()
    space.publish(NAME, MALFORMED).ok()
    assert space.policy.call("GET").status == space.policy.call("DELETE").status == 404


def test_bulk_imports_write_all_or_nothing(space: Namespace, consul: Api) -> None:
    space.policy.set()
    contents = {"a.json": GOOD, "b.json": MALFORMED}
    rejected(import_keys(space, consul, contents), "G/b.json")
    rejected(fetch("POST", space.server.url("/v3/admin/cs/config/import"),
                   zipped({f"G/{name}": text for name, text in contents.items()}),
                   headers={"Content-Type": "application/zip"},
                   query={"namespaceId": space.name}), "G/b.json")
    assert space.read("a.json") is None


def test_older_invalid_configs_stay_but_cannot_return(space: Namespace) -> None:
    space.publish(NAME, MALFORMED).ok()
    space.publish("fine.json", GOOD).ok()
    space.publish("fine.json", MALFORMED, tag="blue").ok()
    space.policy.set()
    assert space.policy.report() == [f"G/{NAME}", "G/fine.json (gray version tag_blue)"]
    space.call("PUT", "/v3/admin/cs/config/metadata", NAME, desc="to be fixed").ok()
    space.publish(NAME, GOOD).ok()
    first = space.call("GET", "/v3/admin/cs/history/list", NAME, pageNo=1, pageSize=10).ok()
    rejected(space.call("POST", "/v3/admin/cs/history/rollback", NAME,
                        nid=first.json["data"]["pageItems"][-1]["id"]))
    space.call("DELETE", "/v3/admin/cs/config/gray", "fine.json", grayName="tag_blue").ok()
    assert space.policy.report() == []
    space.call("DELETE", "/v3/admin/cs/config", NAME).ok()


def test_request_cannot_choose_the_format(space: Namespace) -> None:
    space.policy.set(formats=[{"pattern": "*.conf", "format": "YML"},
                              {"pattern": "raw.json", "format": "text"}])
    space.publish("typed", GOOD, type="json").ok()
    rejected(space.publish("typed", GOOD, type="yaml"), "its type is json and cannot change")
    # This is what an SDK sends for a publish without a type.
    space.publish("typed", NEWER, type="text").ok()
    rejected(space.publish("typed", MALFORMED, type="text"), "not valid json")
    space.publish("untyped", MALFORMED).ok()
    rejected(space.publish("untyped", MALFORMED, type="json"), "not valid json")
    rejected(space.publish("a.conf", "a: 1\na: 2", type="text"), "line 2", "duplicate key")
    space.publish("raw.json", MALFORMED).ok()


def test_concurrent_parts_are_all_stored(space: Namespace) -> None:
    """Each part changes the content that the other writers have just validated."""
    space.policy.set()
    lines = [f"key{number:02}=1" for number in range(60)]
    in_parallel(lambda line: space.call("POST", "/v1/cs/datum", "all.properties", content=line,
                                        datumId=line[:5]).ok(), lines, 20)
    assert space.read("all.properties") == "\r\n".join(lines)


def test_patterns_and_exemptions(space: Namespace) -> None:
    space.policy.set({"*.yml": PORT_SCHEMA, "shop/*": {"required": ["owner"]}},
                     exemptions=["generated/*"])
    rejected(space.publish("a.yml", "port: 1", group="shop"), "owner", "schema for shop/*")
    rejected(space.publish("a.yml", "owner: a", group="shop"), "port")
    space.publish("a.yml", "\ufeffport: 1\r\nowner: a\r\n", group="shop").ok()
    rejected(space.publish("a.yml", "port: 1\n---\nport: a"), "document 2")
    rejected(space.publish("notes", "text", group="shop"), "it is plain text")
    space.publish("a.yml", "[", group="generated").ok()


def test_ciphertext_is_refused_only_under_a_schema(space: Namespace) -> None:
    space.policy.set({"*-db.json": PORT_SCHEMA})
    space.publish("cipher-aes-app.json", "c2VjcmV0", encryptedDataKey="k").ok()
    rejected(space.publish("cipher-aes-db.json", "c2VjcmV0", encryptedDataKey="k"), "encrypted")
    rejected(space.publish("cipher-aes-app.json", "c2VjcmV0"), "not valid json")


def test_refused_creation_frees_its_quota(space: Namespace) -> None:
    fetch("POST", space.server.url("/v3/admin/cs/capacity"),
          form={"namespaceId": space.name, "quota": 1}).ok()
    space.policy.set()
    rejected(space.publish("a.json", MALFORMED))
    space.publish("b.json", GOOD).ok()


def test_policy_outlives_its_namespace(space: Namespace) -> None:
    space.policy.set()
    fetch("DELETE", space.server.url("/v3/admin/core/namespace"),
          query={"namespaceId": space.name}).ok()
    space.create()
    rejected(space.publish(NAME, MALFORMED))


def test_new_policy_validates_the_same_content_again(space: Namespace) -> None:
    series = 'muster_policy_validations_total{result="invalid"}'
    before = metric(space.server, series)
    space.policy.set({"*": PORT_SCHEMA})
    for _ in range(2):
        rejected(space.publish(NAME, WRONG_PORT))
    assert metric(space.server, series) == before + 1
    space.policy.set()
    space.publish(NAME, WRONG_PORT).ok()


def test_check_reads_every_page(space: Namespace) -> None:
    fetch("POST", space.server.url("/v3/admin/cs/capacity"),
          form={"namespaceId": space.name, "quota": 1000}).ok()
    names = [f"G/{number:03}.json" for number in range(450)]
    fetch("POST", space.server.url("/v3/admin/cs/config/import"),
          zipped(dict.fromkeys(names, MALFORMED)), headers={"Content-Type": "application/zip"},
          query={"namespaceId": space.name}).ok()
    space.policy.set()
    assert space.policy.report() == names


@pytest.mark.parametrize(("body", "words"), [
    ({"schemas": [{"pattern": "*", "schema": "{"}]}, "not valid JSON"),
    ({"schemas": [{"pattern": "*", "schema": '{"requried": []}'}]}, "requried"),
    ({"schemas": [{"pattern": "*", "schema": " "}]}, "the schema is empty"),
    ({"formats": [{"pattern": "*", "format": "hcl"}]}, "must be json"),
    ({"exemptions": ["*.{json,yml}"]}, "only * is special"),
    ({"exemptions": [""]}, "a pattern must have"),
    ({"exemptions": ["a"] * 101}, "at most 100 rules"),
    ({"trustedSources": ["nacos"]}, "can trust only"),
    ({"schema": []}, "unknown fields")])
def test_invalid_policy_changes_nothing(space: Namespace, body: object, words: str) -> None:
    space.policy.set(exemptions=["kept"])
    response = space.policy.call("PUT", body=body)
    assert (response.status, words in response.text) == (400, True), response
    assert space.policy.call("GET").ok().json["exemptions"] == ["kept"]
