"""FetchConfig, PublishConfig and RollbackConfig."""

import hashlib
from typing import Any

from apis.conflux.grpc_calls import call
from apis.conflux.shared import Config, create, fresh, guarded, ok, single, user_of
from harness.support.grpc_stubs import code_of


def test_grpc_publishes_fetches_and_rolls_back(config: Config) -> None:
    assert call(config, "Publish", content="n = 2\n").version == 2
    canary: dict[str, Any] = {"content": "n = 3\n", "metadata": [("x-idempotency-key", fresh())],
                              "canary_labels": {"zone": "a", "ring": "1", "os": "bsd"}}
    assert [call(config, "Publish", **canary).version for _ in range(3)] == [3, 3, 3]
    got = call(config, "Fetch")
    assert (got.content, got.format, got.version, got.config_id, got.hash) == (
        b"n = 2\n", "toml", 2, config.id, hashlib.sha256(b"n = 2\n").hexdigest()), got
    labelled: dict[str, Any] = {
        "metadata": [("x-client-label-zone", "a"), ("x-client-label-ring", "2")],
        "labels": {"Ring": "1", "os": "bsd"}}
    assert call(config, "Fetch", **labelled).version == 3
    assert call(config, "Fetch", labels=labelled["labels"]).version == 2

    assert call(config, "Rollback", version=1).version == 1
    assert (config.fetch().text, call(config, "Fetch", **labelled).version) == ("n = 1\n", 3)
    call(config, "Rollback", version=1, emergency=True)
    assert call(config, "Fetch", **labelled).version == 1
    assert call(config, "Publish", version=2).version == 2

    assert code_of(call, config, "Publish", content="n = = 4") == "INVALID_ARGUMENT"
    assert code_of(call, config, "Publish") == "INVALID_ARGUMENT"
    assert code_of(call, config, "Rollback") == "INVALID_ARGUMENT"
    assert code_of(call, config, "Rollback", version=9) != "OK"
    assert code_of(call, config, "Fetch", key=f"{config.path}x") == "NOT_FOUND"
    assert config.fetch().text == "n = 2\n"


def test_grpc_reports_a_proposal_as_such() -> None:
    config = create(single(), approval_settings={"required": True})
    answer = call(config, "Publish", content="n = 2\n")
    assert answer.WhichOneof("outcome") == "proposal_id", answer
    assert ok(config.node.ask("GET", f"/proposals/{answer.proposal_id}"))["status"] == "PENDING"
    assert config.fetch().text == "n = 1\n"


def test_grpc_checks_permissions() -> None:
    node, root = guarded()
    config, other = create(node, token=root), create(node, token=root)
    viewer = user_of(node, root, config.tenant, "viewer")

    def codes(of: Config, token: str) -> list[str]:
        return [code_of(call, of, "Fetch", token=token),
                code_of(call, of, "Publish", token=token, content="n = 2\n"),
                code_of(call, of, "Rollback", token=token, version=1)]

    assert codes(config, "") == codes(config, f"{viewer}x") == ["UNAUTHENTICATED"] * 3
    assert codes(config, viewer) == ["OK", "PERMISSION_DENIED", "PERMISSION_DENIED"]
    assert codes(other, viewer) == ["NOT_FOUND", "PERMISSION_DENIED", "PERMISSION_DENIED"]
    assert ok(config.ask("GET"))["latest_version_id"] == 1
    assert codes(config, root) == ["OK"] * 3
