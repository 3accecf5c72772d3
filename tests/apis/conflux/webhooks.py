"""Creates webhooks and the proposals that trigger them."""

from typing import Any

from apis.conflux.shared import Config, create, ok
from harness.support.api_nodes import Node

HOOKS = "/_config/webhooks"
SECRET = "secret-of-the-test"
QUICK = {"initial_delay_ms": 10}


def hook(config: Config, url: str, **more: Any) -> int:
    made = ok(config.node.ask("POST", HOOKS, {
        "tenant": config.tenant, "target_url": url, "secret_token": SECRET, "retry_policy": QUICK,
        **more}, token=config.token), 201)
    return int(made["id"])


def guarded_config(node: Node, token: str = "") -> Config:
    return create(node, token=token, approval_settings={"required": True})


def propose(config: Config, content: str = "n = 2\n") -> str:
    return str(ok(config.ask("POST", "/publish", {"content": content}), 202)["proposal_id"])
