"""Receivers of webhooks, whose secrets the cluster stores. Each demands the right signature."""

import base64
import contextlib
from collections.abc import Callable, Iterator
from pathlib import Path

from standardwebhooks.webhooks import Webhook, WebhookVerificationError

from apis.changes.support import Namespace, fresh
from apis.conflux.outside import Call, Listener, listening, signature
from apis.conflux.shared import ok
from apis.conflux.webhooks import HOOKS, SECRET, guarded_config, propose
from harness.support.api_nodes import Node
from harness.support.http_client import fetch
from system.external.systems import WRONG, System, failing


def store_conflux_webhook(node: Node, url: str, secret: str) -> None:
    for old in ok(node.ask("GET", HOOKS))["webhooks"]:
        node.ask("DELETE", f"{HOOKS}/{old['id']}").ok()
    ok(node.ask("POST", HOOKS, {"target_url": url, "secret_token": secret}), 201)


def store_change_webhook(node: Node, url: str, secret: str) -> None:
    fetch("POST", node.server.url("/muster/v1/webhooks", ""),
          {"name": "desk", "url": url, "secret": secret, "events": ["config.*"]},
          query={"replace": "true"}).ok()


def notify_conflux_webhook(node: Node) -> None:
    propose(guarded_config(node))


def notify_change_webhook(node: Node) -> None:
    Namespace(node.server, "public").publish(fresh(), "content").ok()


def standard_secret(key: str) -> str:
    return "whsec_" + base64.b64encode(key.encode().ljust(32)).decode()


def _delivers(receiver: Listener, notify: Callable[[Node], None],
              is_signed: Callable[[Call], bool]) -> Callable[[Node], bool]:
    def use(node: Node) -> bool:
        calls_before = len(receiver.calls)
        notify(node)
        return is_signed(receiver.await_calls("/in", calls_before + 1)[-1])

    return use


@contextlib.contextmanager
def of_conflux(_: Path) -> Iterator[System]:
    def is_signed(call: Call) -> bool:
        return call.headers["X-Conflux-Signature-256"] == signature(SECRET, call.body)

    with listening(lambda call: (200 if is_signed(call) else 401, {})) as receiver:
        yield System({"conflux.enabled": "true"}, "", SECRET,
                     _delivers(receiver, notify_conflux_webhook, is_signed),
                     failing("the Conflux webhook 1"),
                     store=lambda node, secret: store_conflux_webhook(
                         node, f"{receiver.url}/in", secret))


@contextlib.contextmanager
def of_changes(_: Path) -> Iterator[System]:
    right = standard_secret(SECRET)

    def is_signed(call: Call) -> bool:
        try:
            Webhook(right).verify(call.body, dict(call.headers))
        except WebhookVerificationError:
            return False
        return True

    with listening(lambda call: (200 if is_signed(call) else 401, {})) as receiver:
        yield System({}, "", right, _delivers(receiver, notify_change_webhook, is_signed),
                     ("webhook_failing", "the webhook desk"), wrong=standard_secret(WRONG),
                     store=lambda node, secret: store_change_webhook(
                         node, f"{receiver.url}/in", secret))
