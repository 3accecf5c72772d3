"""The page of xDS clients."""

import base64
import contextlib
import json
import struct

from playwright.sync_api import Browser, expect

from apis.console.cluster import MAX_WAIT_S, PASSWORD, running
from apis.console.desk import HOSTILE, Desk, Look
from apis.console.pages.configs import edit, key_of, put, stored
from harness.support.grpc_connection import (
    DATA,
    END_HEADERS,
    END_STREAM,
    HEADERS,
    GrpcConnection,
    literal,
    request_headers,
)
from harness.support.nacos_payload import field, fields
from harness.support.server import free_port

ADS = "/envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources"
CLUSTERS = b"type.googleapis.com/envoy.config.cluster.v3.Cluster"
# The field numbers of DiscoveryRequest. A response has the same ones for its version and nonce.
VERSION, NODE, TYPE_URL, NONCE, ERROR_DETAIL = 1, 2, 4, 5, 6


class Proxy(GrpcConnection):
    """An ADS stream that has received its clusters, and has not replied yet."""

    def __init__(self, port: int, name: str) -> None:
        self._name = name
        super().__init__("127.0.0.1", port, MAX_WAIT_S)

    def _register(self) -> None:
        # Replaces the handshake of Nacos.
        credentials = base64.b64encode(f"nacos:{PASSWORD}".encode()).decode()
        headers = request_headers(ADS) + literal("authorization", f"Basic {credentials}")
        self._socket.sendall(self._frame(HEADERS, END_HEADERS, 1, headers))
        self._request(field(NODE, field(1, self._name.encode()) + field(6, b"envoy")))
        received = b""
        while len(received) < 5 + int.from_bytes(received[1:5], "big"):
            kind, flags, _, payload = self._read_frame()
            assert not (kind == HEADERS and flags & END_STREAM), f"the stream ended: {payload!r}"
            if kind == DATA:
                received += payload
        self._response = dict(fields(received[5:]))
        self.version = self._response[VERSION].decode()

    def _request(self, message: bytes) -> None:
        message += field(TYPE_URL, CLUSTERS)
        self._socket.sendall(self._frame(DATA, 0, 1, struct.pack("!BI", 0, len(message)) + message))

    def ack(self) -> None:
        self._request(field(VERSION, self._response[VERSION]) + field(NONCE, self._response[NONCE]))

    def nack(self, reason: str) -> None:
        self._request(field(NONCE, self._response[NONCE])
                      + field(ERROR_DETAIL, field(2, reason.encode())))


def reports_an_invalid_rule(desk: Desk) -> None:
    valid = "apiVersion: networking.istio.io/v1\nkind: DestinationRule\nspec: {host: web}\n"
    key = put(desk, key_of("public", "web.yaml", "ISTIO"), valid)
    edit(desk, key, valid.replace("host", "hots"))
    desk.button("Review and publish").click()
    desk.expect_refusal("Publish", "spec.hots: this field is not")
    assert stored(desk, key)["content"] == valid
    desk.button("Publish", desk.dialog).click()
    expect(desk.dialog).to_have_count(0)
    desk.open("xds")
    expect(desk.row("web.yaml")).to_contain_text("the last valid version stays in force")


def test_a_rejecting_client_is_shown_until_it_leaves(browser: Browser,
                                                     stack: contextlib.ExitStack) -> None:
    port = free_port()
    settings = {"xds.enabled": "true", "xds.port": port}
    cluster = stack.enter_context(running(True, 1, settings))
    desk = stack.enter_context(Desk(browser, cluster, Look()))
    desk.open()
    desk.link("xDS clients", desk.page.get_by_role("navigation")).click()
    empty = desk.main.get_by_role("heading", name="No xDS clients are connected")
    expect(empty).to_be_visible()
    command = desk.main.locator("[data-tool=grpc]").inner_text()
    bootstrap = json.loads(desk.run(f"{command} && cat xds.json"))
    assert bootstrap["xds_servers"][0]["server_uri"].endswith(f":{port}"), bootstrap

    good, bad = (stack.enter_context(contextlib.closing(Proxy(port, name)))
                 for name in ("edge-1", f"edge-2 {HOSTILE}"))
    expect(desk.row("edge-2")).to_contain_text("CDS Pending")
    expect(empty).to_be_hidden()
    good.ack()
    bad.nack(f"invalid cluster {HOSTILE}")
    # The rejecting client comes first, although its ID sorts last.
    rows = desk.row("edge-")
    expect(rows).to_contain_text(["CDS Rejected", "CDS Synced"])
    for shown in (f"edge-2 {HOSTILE}", "envoy", "User nacos", cluster.nodes[0].address,
                  f"Sent {bad.version}", "Acked –", f"invalid cluster {HOSTILE}"):
        expect(rows.first).to_contain_text(shown)
    expect(rows.last).to_contain_text(f"Acked {good.version}")
    rejecting = desk.main.locator("dt:text-is('Clients rejecting') + dd")
    expect(rejecting).to_have_text("1")
    desk.inspect()

    desk.field("Client ID").fill("edge-1")
    expect(rows).to_have_count(1)
    desk.page.reload()
    expect(desk.field("Client ID")).to_have_value("edge-1")
    expect(rows).to_contain_text(["CDS Synced"])
    desk.field("Client ID").fill("")
    expect(rows).to_have_count(2)

    bad.close()
    expect(desk.row("edge-2")).to_have_count(0)
    expect(rejecting).to_have_text("0")
    good.close()
    expect(empty).to_be_visible()

    reports_an_invalid_rule(desk)
    cluster.add_user("guest", {})
    with desk.other("guest") as guest:
        guest.open("xds")
        expect(guest.main).to_contain_text("You do not have permission to do this.")
        guest.settle()
        expect(guest.link("xDS clients", guest.page.get_by_role("navigation"))).to_be_hidden()
