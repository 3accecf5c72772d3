"""Health checkers, and edits of metadata that overlap with someone else's."""

import json
from typing import Any

from playwright.sync_api import expect

from apis.console.desk import Desk
from apis.console.pages.services import (
    ADMIN,
    CONSOLE,
    await_instance,
    make_service,
    place,
    probed,
    register,
)
from apis.console.variants import without_accounts
from harness.support.mock_http import MockHandler, MockServer


class NeedsHeader(MockHandler):
    def do_GET(self) -> None:
        is_expected = (self.path, self.headers["X-Key"]) == ("/ready", "hush")
        self.send_response_only(204 if is_expected else 503)
        self.end_headers()


def stored(desk: Desk, name: str) -> Any:
    return desk.cluster.api("GET", f"{CONSOLE}/service", {"serviceName": name})


@without_accounts
def test_a_health_checker_is_set(desk: Desk) -> None:
    cluster, name = desk.cluster, desk.name("probed")
    cluster.api("POST", f"{ADMIN}/service", {"serviceName": name})
    desk.open(f"services/service?name={name}")
    desk.button("Edit checker").click()
    desk.field("Check type", desk.dialog).select_option("HTTP")
    with MockServer(NeedsHeader) as target:
        port = target.server_port
        desk.enter(
            {"Port": str(port), "Path": "/ready", "Headers": "hush", "Expected status": "204"}
        )
        desk.expect_refusal("Save", "headers must have the form")
        desk.enter({"Headers": "X-Key:hush"})
        assert "hush" not in desk.line("curl")
        desk.inspect()
        cluster.api(
            "PUT",
            f"{ADMIN}/cluster",
            {
                "serviceName": name,
                "clusterName": "DEFAULT",
                "checkPort": 0,
                "metadata": "rack=7",
                "useInstancePort4Check": "true",
                "healthChecker": '{"type": "HTTP", "path": "/old"}',
            },
        )
        with probed(cluster, name, port):
            await_instance(cluster, name, port, healthy=False)
            desk.expect_refusal("Save", "someone else has changed this")
            desk.confirm("Save")
            await_instance(cluster, name, port, healthy=True)
    expect(desk.row("HTTP /ready")).to_contain_text(str(port))
    desk.button("Edit checker").click()
    desk.field("Check type", desk.dialog).select_option("MYSQL")
    desk.enter({"Port": "", "User": "probe", "Password": "pw"})
    desk.confirm("Save")
    settings = stored(desk, name)["clusterMap"]["DEFAULT"]
    assert settings["healthChecker"] == {"type": "MYSQL", "user": "probe", "pwd": "pw", "cmd": ""}
    assert (settings["metadata"], settings["useInstancePortForCheck"]) == ({"rack": "7"}, True)


@without_accounts
def test_metadata_edits_are_merged(desk: Desk) -> None:
    cluster, name = desk.cluster, desk.name("merged")
    first, merged = {"a": "1", "z": "1"}, {"a": "mine", "z": "theirs"}
    make_service(cluster, name, metadata=json.dumps(first))
    register(cluster, name, 8080, first)
    desk.open(f"services/service?name={name}")
    for label, path, number in (
        ("Edit service", "service", "protectThreshold"),
        ("Edit", "instance/partial", "weight"),
    ):
        desk.button(label).click()
        desk.enter({"Metadata": "a=mine\nz=1\n"})
        expect(desk.dialog.locator(".diff ins")).to_have_text(["a=mine"])
        cluster.api(
            "PUT", f"{ADMIN}/{path}", {**place(name, 8080), "metadata": "a=1,z=theirs", number: 0.5}
        )
        desk.expect_refusal("Save", "merged into your text")
        desk.confirm("Save")
    service = stored(desk, name)
    assert (service["metadata"], service["protectThreshold"]) == (merged, 0.5), service
    await_instance(cluster, name, 8080, metadata=merged, weight=0.5)
