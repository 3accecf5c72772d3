"""Policies of Conflux tenants, and the copies of their releases in Nacos."""

import dataclasses
from typing import Any

import pytest

from apis.changes.support import PORT_SCHEMA, Namespace, Policy, fresh, rejected
from harness.support.api_nodes import Node
from harness.support.assertions import becomes
from harness.support.http_client import Response

CANARY = {"type": "canary", "canary_labels": {"zone": "a"}}


@dataclasses.dataclass(frozen=True)
class Config:
    node: Node
    tenant: str = dataclasses.field(default_factory=fresh)
    name: str = "app.yml"

    @property
    def policy(self) -> Policy:
        return Policy(self.node.server, self.tenant, "conflux")

    def put(self, content: str, **fields: object) -> Response:
        path = f"/api/v1/tenants/{self.tenant}/apps/shop/envs/prod/configs/{self.name}"
        return self.node.ask("PUT", path, {"content": content, **fields})

    def create(self, content: str, **fields: object) -> None:
        response = self.put(content, **fields)
        assert response.status in (200, 201), response

    def call(self, method: str, path: str, body: Any = None) -> Response:
        return self.node.ask(
            method, f"/api/v1/configs/{self.tenant}/shop/prod/{self.name}{path}", body)

    def served(self, query: str = "") -> str:
        path = f"/api/v1/fetch/config/{self.tenant}/shop/prod/{self.name}{query}"
        return self.node.ask("GET", path).ok().text


@pytest.fixture
def config(full: Node) -> Config:
    return Config(full)


def test_creation_and_new_versions(config: Config) -> None:
    config.policy.set({"shop/prod/*": PORT_SCHEMA})
    rejected(config.put("port: a"), "shop/prod/app.yml", "/port")
    rejected(config.put("[", format="text"), "not valid yaml")
    config.create("port: 1")
    # A writer can remove the config's own schema, but not the policy's.
    config.call("PATCH", "", {"schema": None}).ok()
    for path, fields in (("/versions", {}), ("/publish", {}), ("/publish", {"strategy": CANARY})):
        rejected(config.call("POST", path, {"content": "port: a", **fields}), "/port")
    rejected(config.put("port: a", validate_only=True), "/port")
    config.put("port: 2", validate_only=True).ok()
    rejected(config.put("port: 2", encryption={"enabled": True}), "encrypted")
    assert config.served("?zone=a") == "port: 1"


def test_older_versions_cannot_be_released(config: Config) -> None:
    config.create("port: a")
    config.create("port: 1")
    config.policy.set({"*": PORT_SCHEMA})
    rejected(config.call("POST", "/rollback", {"version_id": 1}), "(version 1)")
    rejected(config.call("POST", "/publish", {"version_id": 1, "strategy": CANARY}))
    rejected(config.call("PUT", "/releases", [{"labels": {}, "version_id": 1, "priority": 0}]))
    assert config.served("?zone=a") == "port: 1"


def test_older_proposal_fails(config: Config, full: Node) -> None:
    config.create("port: 1", approval_settings={"required": True})
    proposal = config.call("POST", "/publish", {"content": "port: a"}).json["proposal_id"]
    config.policy.set({"*": PORT_SCHEMA})
    rejected(config.call("POST", "/publish", {"content": "port: b"}))
    full.ask("POST", f"/api/v1/proposals/{proposal}/approve", {}).ok()
    becomes(lambda: full.ask("GET", f"/api/v1/proposals/{proposal}").json["status"], "FAILED")
    assert "the policy of" in full.ask("GET", f"/api/v1/proposals/{proposal}").text
    assert config.served() == "port: 1"


def test_tenant_cannot_write_into_a_protected_namespace(config: Config, full: Node) -> None:
    space = Namespace(full.server, config.tenant)
    space.policy.set()
    config.create("port: 1")
    becomes(lambda: "--trust conflux" in config.call("GET", "").text, True)
    (held,) = space.policy.report("held")
    group, data_id = held.split("/")
    assert space.read(data_id, group) is None
    space.policy.set({"*": PORT_SCHEMA}, trustedSources=["conflux"])
    becomes(lambda: space.read(data_id, group), "port: 1")
    config.create("port: a")
    becomes(lambda: space.policy.report("held"), [held])
    assert space.read(data_id, group) == "port: 1"
    assert config.call("DELETE", "").status in (200, 204)
    becomes(lambda: (space.read(data_id, group), space.policy.report("held")), (None, []))
