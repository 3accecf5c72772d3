"""The OpenAPI description is valid, and agrees with real requests and responses."""

import contextlib
import json
import urllib.parse
from pathlib import Path
from typing import Any

import pytest
from jsonschema import Draft202012Validator
from openapi_spec_validator import validate

from harness.interfaces import openapi
from harness.interfaces.probes import CLOSED
from harness.interfaces.reference import OPENAPI_FILE
from harness.support.assertions import wait_equal
from harness.support.cluster import Cluster
from harness.support.http_client import fetch, log_in
from harness.support.mock_http import MockHandler, MockServer
from harness.support.server import CLUSTER_OFFSET, SDK_OFFSET, PortFamily, Server

PASSWORD = "Open-api-31"
SCOPE: openapi.Json = {"api": "nacos", "scope": "reviewed"}
CONFIG = {**SCOPE, "config": "G/app.yml"}


def forbid_other_fields(value: Any) -> openapi.Json:
    """Clients must allow new fields, but this test must notice them."""
    return {**value, "additionalProperties": False} if "properties" in value else value


DOCUMENT = json.loads(OPENAPI_FILE.read_text(), object_hook=forbid_other_fields)
OPERATIONS = {operation["operationId"]: (method.upper(), path, operation)
              for path, methods in DOCUMENT["paths"].items()
              for method, operation in methods.items()}


def check(value: Any, schema: openapi.Json) -> None:
    Draft202012Validator({**schema, "components": DOCUMENT["components"]},
                         format_checker=Draft202012Validator.FORMAT_CHECKER).validate(value)


class Client:
    """Builds its requests from the description, and checks both directions against it."""

    def __init__(self, server: Server, called: set[str], user: str = "nacos") -> None:
        self.server, self.called = server, called
        self.token = log_in(server, user, PASSWORD)

    def __call__(self, operation_id: str, body: Any = None, *, status: int = 200,
                 **arguments: Any) -> Any:
        method, path, operation = OPERATIONS[operation_id]
        declared = {parameter["name"]: parameter for parameter in operation.get("parameters", [])}
        check(arguments, {"properties": {name: declared[name]["schema"] for name in arguments},
                          "required": [name for name in declared if declared[name]["required"]]})
        query = urllib.parse.urlencode(
            {name: json.dumps(value) if isinstance(value, bool) else value
             for name, value in arguments.items() if declared[name]["in"] == "query"}, doseq=True)
        form = None
        if body is not None:
            ((media_type, media),) = operation["requestBody"]["content"].items()
            check(body, media.get("schema", {}))
            form = body if media_type.endswith("urlencoded") else None
        url = self.server.url(f"{path.format(**arguments)}?{query}", openapi.PREFIX)
        response = fetch(method, url, body, form=form, token=self.token)
        assert response.status == status, (operation_id, response)
        expected = (operation["responses"][str(status)] if status < 400
                    else DOCUMENT["components"]["responses"]["Failure"])
        self.called.add(operation_id)
        if media := expected["content"][response.headers.get_content_type()]:
            check(response.json, media["schema"])
            return response.json
        return response.body

    def nacos(self, path: str, **form: object) -> None:
        fetch("POST", self.server.url(path), form=form, token=self.token).ok()

    def publish(self, namespace: str, content: str) -> None:
        self.nacos("/v1/cs/configs", tenant=namespace, group="G", dataId="app.yml", content=content)


def start_datacenter(stack: contextlib.ExitStack, name: str, folder: Path) -> Server:
    ports, more_ports = PortFamily(), PortFamily()
    stack.callback(ports.release)
    stack.callback(more_ports.release)
    settings = {
        **{f"{feature}.enabled": "true"
           for feature in ("core.auth", "conflux", "xds", "federation", "bridge", "k8s.sync")},
        "security.initial-admin-password": PASSWORD, "storage.partitions": 1,
        "shared.http-port": ports.port, "shared.grpc-port": ports.port + SDK_OFFSET,
        "xds.port": ports.port + CLUSTER_OFFSET, "federation.port": more_ports.port,
        "muster.datacenter": name, "k8s.sync.service-account-dir": folder}
    server = Server(name=name, settings=settings, ready_s=60,
                    env={"KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": "9"})
    stack.enter_context(Cluster([server]))
    return server


def call_changes(east: Client) -> None:
    east.publish("reviewed", "port: 1")
    east.nacos("/v3/auth/user", username="ann", password=PASSWORD)
    east.nacos("/v3/auth/role", username="ann", role="reviewers")
    ann = Client(east.server, east.called, "ann")
    policy = {"approval": {"role": "reviewers", "count": 1}, "masks": ["port"],
              "formats": [{"pattern": "*", "format": "yaml"}]}
    east("setPolicy", policy, **SCOPE)
    east("getPolicy", **SCOPE)
    east("listPolicies")
    east("addAdministrator", username="ann")
    east("removeAdministrator", username="ann")
    ann("listPolicies", status=403)
    schemas = [{"pattern": "*", "schema": '{"required": ["host"]}'}]
    assert east("checkPolicy", {"schemas": schemas}, **SCOPE)["violations"]
    assert east("maskTexts", {"texts": ["port: 1"]}, **CONFIG)["isMasked"]
    east("recordReveal", **CONFIG)

    def request(**more: object) -> str:
        return east("createChange", {"content": "port: 2", **more}, status=202, **CONFIG)["id"]

    assert east("createChange", {"content": "port: 1", "type": "text"}, dryRun=True, **CONFIG)
    east("cancelChange", id=request())
    ann("rejectChange", {"note": "not today"}, id=request())
    east("revertChange", id=ann("approveChange", id=request())["id"])
    staged = request(rollout={"timedOnly": True, "stages": [
        {"percent": percent, "bakeSeconds": 600} for percent in (50, 100)]})
    for step in ("approveChange", "pauseChange", "resumeChange"):
        ann(step, id=staged, status=202)
    assert east("getChange", id=staged)["rollout"]
    ann("pauseChange", id=staged, status=202)
    ann("promoteChange", id=staged, status=409)
    assert east("explainConfig", ip="127.0.0.2", **CONFIG)["clients"]
    assert east("explainConfig", **{**CONFIG, "config": "G/app.yaml"})["nearMatches"]
    east("revealChange", id=staged)
    east("abortChange", id=staged)
    assert len(east("listChanges", all=True, limit=4, **SCOPE)["changes"]) == 4
    east("purgeChange", id=staged)
    east("purgeChanges", olderThanDays=0, **SCOPE)
    east("removePolicy", **SCOPE)


class Receiver(MockHandler):
    def do_POST(self) -> None:
        self.read_body()
        self.respond(200)


def call_webhooks(east: Client) -> None:
    with MockServer(Receiver) as receiver:
        east("addWebhook", {"name": "ops", "url": f"http://{receiver.address}/"}, **SCOPE)
        east("testWebhook", name="ops")
    east("listWebhooks")
    east("removeWebhook", name="ops")


def call_bridges(east: Client, west: Client) -> None:
    west.nacos("/v1/ns/instance", serviceName="web", ip="127.0.0.1", port=9)
    west.publish("public", "side: west")
    east.publish("public", "side: east")
    connection = {"urls": [west.server.address], "user": "nacos", "secret": PASSWORD}
    east("addBridge", {"system": "NACOS", "connection": connection,
                       "scopes": [{"name": "public"}]}, name="old")
    wait_equal(lambda: east("listBridgeConflicts", name="old")["conflictCount"], 1)
    wait_equal(lambda: east("getBridgeStatus")["bridges"][0]["serviceCount"], 1)
    conflict = east("listBridgeConflicts", name="old")["conflicts"][0]["id"]
    east("listBridgeConflicts", name="old", id=conflict)
    east("discardBridgeConflicts", name="old", id=conflict)
    east("applyBridgeConflicts", name="old", all=True)
    east("verifyBridge", name="old")
    east("confirmBridgeChanges", name="old")
    east("cutOverBridge", name="old", scope=["public"], force=True)
    east("updateBridge", connection, name="old")
    east("removeBridge", name="old", force=True)


def call_federation(east: Client, west: Client) -> None:
    east.publish("shop", "home: east")
    west.publish("shop", "home: west")
    east("addExports", configs=["shop"], services=["shop"], requests=True)
    west("addLink", {"link": east("createLinkToken")["token"]})
    wait_equal(lambda: bool(west("getFederationStatus")["links"][0]["problems"]), True)
    west("followNamespace", namespace="shop", home="east")
    wait_equal(lambda: west("getFederationStatus")["conflicts"], 1)
    conflict = west("listFederationConflicts")["conflicts"][0]["id"]
    west("listFederationConflicts", id=conflict)
    wait_equal(lambda: bool(west("getStatus")["figures"][0]["warnings"]), True)
    west("applyFederationConflicts", id=conflict)
    west("discardFederationConflicts", all=True)
    west("confirmDatacenter", datacenter="north", status=404)
    east("promoteNamespace", namespace="shop", force=True)
    east("removeExports", configs=["shop"])
    west("removeLink", datacenter="east")
    west("unfollowNamespace", namespace="shop")


def call_node(node: Client) -> None:
    for operation_id in ("getExposure", "resumeIntegrations", "getConfluxAddress", "getXdsStatus",
                         "listKnownMembers", "getDebugStatus", "getBackupPositions", "getDiskUse"):
        node(operation_id)
    assert node("getKubernetesStatus")["clusters"]
    node("pruneKubernetesImports", cluster="unknown", status=404)
    node("checkXdsRules", {"dataId": "web.yaml", "content": "kind: Unknown"})
    node.nacos("/v1/ns/instance", serviceName="orders", ip="127.0.0.1", port=9)
    wait_equal(lambda: len(node("explainXdsRequest", {"url": "http://orders/"})["destinations"]), 1)
    assert node("explainInstance", service="orders", ip="127.0.0.1")["instances"]
    assert node("explainInstance", service="order", ip="127.0.0.1")["nearMatches"]
    node("recordDebugArchive", seconds=1)
    node("importRecords", b"\x0a\x00")  # A batch with one empty record, which is refused.
    node("holdWrites", ms=0)
    node("pinPartitions", backup=7, partitions="0,1")
    node("renewPins", backup=7)
    node("readPinnedRows", backup=7, partition=0, part=0)
    node("releasePins", backup=7)
    node("recordBackup")


def call_database_and_members(node: Client) -> None:
    # Only a first start waits for the database.
    node.server.args.append(f"--db.url=jdbc:postgresql://{CLOSED}/muster")
    node.server.restart()
    for operation_id in ("verifyDatabase", "claimDatabase", "getDatabaseProgress"):
        node(operation_id, id="task")
    with contextlib.closing(Server()) as absent:
        for operation_id in ("addMember", "drainMember", "removeMember"):
            node(operation_id, address=absent.address)
    node("listMembers")


def test_the_description_is_valid() -> None:
    validate(json.loads(OPENAPI_FILE.read_text()))


def test_a_route_without_a_description_fails() -> None:
    with pytest.raises(AssertionError, match=r"lacks the routes \['GET /new'\]"):
        openapi.document("main\tmuster\tGET\t/muster/v1/new\tadmin\tread\t")


def test_every_operation_responds_as_described(stack: contextlib.ExitStack, tmp_path: Path) -> None:
    called: set[str] = set()
    east, west = (Client(start_datacenter(stack, name, tmp_path), called)
                  for name in ("east", "west"))
    call_changes(east)
    call_webhooks(east)
    call_bridges(east, west)
    call_federation(east, west)
    call_node(east)
    call_database_and_members(west)
    assert called == OPERATIONS.keys()
