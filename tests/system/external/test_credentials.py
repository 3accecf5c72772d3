"""Every external system warns while it fails, takes new credentials, and keeps them to itself."""

import contextlib
import json
import signal
import urllib.parse
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from apis.conflux.outside import Transit, listening
from apis.conflux.webhooks import guarded_config, hook, propose
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.assertions import becomes, same
from harness.support.commands import spawned
from harness.support.http_client import fetch
from harness.support.mock_http import MockHandler, MockServer
from harness.support.server import ROOT, answers, free_port, wait_until
from system.external import systems, webhooks
from system.external.systems import ADMIN_PASSWORD, WRONG, System, encrypts
from system.ldap.certificates import Authority
from system.oidc.browser import Browser
from system.traces.callers import ON_DEMAND, one_span

SystemMaker = Callable[[Path], contextlib.AbstractContextManager[System]]


def warnings_of(node: Node, code: str = "external_system_failing") -> list[str]:
    token = ""
    if "--core.auth.enabled=true" in node.server.args:
        token = fetch("POST", node.server.url("/v3/auth/user/login"), form={
            "username": "nacos", "password": ADMIN_PASSWORD}).ok().json["accessToken"]
    status = fetch("GET", node.server.url("/muster/v1/cluster/status", ""), token=token).ok().json
    return [warning["message"] for member in status["figures"]
            for warning in member.get("warnings", []) if warning["code"] == code]


@contextlib.contextmanager
def one_node(settings: Mapping[str, object], **variables: object) -> Iterator[Node]:
    environment = {name: str(value) for name, value in variables.items()}
    with nodes(1, {"storage.partitions": 1, **settings}, environment, name="external") as (node,):
        yield node
        same(node.server.stop(MAX_WAIT_S), 0)


def reload(node: Node) -> None:
    before = node.server.log_text().count("reloaded settings")
    node.server.process.send_signal(signal.SIGHUP)
    becomes(lambda: node.server.log_text().count("reloaded settings"), before + 1)


@pytest.mark.parametrize(("make_system", "is_signaled"), [
    (systems.vault, False), (systems.aws_kms, False), (systems.ldap, True), (systems.oidc, True),
    (systems.github_login, True), (systems.prometheus, True), (systems.nacos, True),
    (systems.collector_over_http, True), (systems.collector_over_grpc, True),
    (webhooks.of_conflux, False), (webhooks.of_changes, False),
    pytest.param(systems.sql, False, marks=pytest.mark.long),
    pytest.param(systems.kafka, False, marks=pytest.mark.long)])
def test_failure_warns_until_the_credential_is_replaced(
        folder: Path, make_system: SystemMaker, is_signaled: bool) -> None:
    file = folder / "credential"
    with make_system(folder) as system:
        code, text = system.warning
        file.write_text(system.wrong)
        variables = {system.variable: file} if system.variable else {}
        with one_node(system.settings, **variables) as node:
            system.store(node, system.wrong)
            system.expire()
            assert not system.use(node)
            becomes(lambda: [text in message for message in warnings_of(node, code)], [True])
            assert WRONG not in warnings_of(node, code)[0]
            file.write_text(system.right)
            system.store(node, system.right)
            if is_signaled:
                reload(node)
            becomes(lambda: system.use(node), True, pause_s=0.5)
            becomes(lambda: warnings_of(node, code), [])
            log = node.server.log_text()
            assert "only after a restart" not in log
            assert WRONG not in log and system.right not in log


@pytest.mark.long
def test_kafka_warns_although_the_consumer_keeps_rejoining(folder: Path) -> None:
    file = folder / "kafka.properties"
    file.write_text("")

    def count_rejoins() -> int:
        return node.server.log_text().count("reloaded the properties")

    def warnings_during_changes() -> list[bool]:
        # A file is reloaded only once it has stopped changing.
        if (wanted := f"client.id=revision-{count_rejoins()}\n") != file.read_text():
            file.write_text(wanted)
        return ["Kafka" in message for message in warnings_of(node)]

    with one_node({"memquorum.enabled": "true", "memquorum.kafka.enabled": "true",
                   "memquorum.kafka.bootstrap-servers": "127.0.0.1:9",
                   "memquorum.kafka.properties-file": file}) as node:
        becomes(warnings_during_changes, [True], pause_s=0.5)
        assert count_rejoins() > 0


def test_credential_for_a_new_address_is_not_sent_to_the_old_one(folder: Path) -> None:
    file = folder / "muster.yml"

    def configure(url: str, token: str) -> None:
        file.write_text(f"conflux.kms.url: {url}\nconflux.kms.token: {token}\n")

    with listening(Transit("shop")) as old:
        configure(old.url, Transit.TOKEN)
        with one_node({"conflux.enabled": "true", "config": file}) as node:
            # This server cannot look tokens up, which is no failure.
            node.server.wait_for_log("is not renewed: the KMS returned HTTP 501")
            same(warnings_of(node), [])
            configure("http://127.0.0.1:9", "token-of-the-new-server")
            reload(node)
            node.server.wait_for_log("after a restart: muster.conflux.kms.token")
            assert encrypts(node)


class Redirecting(MockHandler):
    """Sends each request on to `target`, except for the discovery of an OpenID provider."""

    target = ""

    def do_GET(self) -> None:
        if not self.path.endswith("/openid-configuration"):
            self.do_POST()
            return
        issuer = f"http://{self.headers['Host']}"
        endpoints = {name: f"{issuer}/{name}"
                     for name in ("authorization_endpoint", "token_endpoint", "jwks_uri")}
        self.respond(200, json.dumps({
            "issuer": issuer, **endpoints,
            "token_endpoint_auth_methods_supported": ["client_secret_post"]}).encode())

    def do_POST(self) -> None:
        self.read_body()
        self.respond(307, Location=self.target + self.path)


@pytest.fixture
def redirect() -> Iterator[str]:
    """The URL of a server that redirects to another host, which must get no request."""
    received: list[str] = []

    class OtherHost(MockHandler):
        def do_POST(self) -> None:
            received.append(self.path)
            self.respond(500)

        def do_GET(self) -> None:
            self.do_POST()

    with MockServer(OtherHost, "127.0.0.2") as other:
        handler = type("Handler", (Redirecting,), {"target": f"http://{other.address}"})
        with MockServer(handler) as first:
            yield f"http://{first.address}"
    same(received, [])


def test_no_secret_follows_a_redirect_to_another_host(redirect: str) -> None:
    with one_node({**ON_DEMAND, "conflux.enabled": "true", "conflux.kms.url": redirect,
                   "conflux.kms.token": "secret", "rollouts.prometheus.url": redirect,
                   "rollouts.prometheus.token": "secret", "otel.exporter.otlp.endpoint": redirect,
                   "otel.exporter.otlp.protocol": "http/protobuf",
                   "otel.exporter.otlp.headers": "api-key=secret", **systems.AWS_FOR_CONFLUX,
                   "kms.aws.url": redirect, "kms.aws.region": "eu-west-1",
                   "memquorum.enabled": "true", "memquorum.nacos.address": redirect,
                   "memquorum.nacos.user": "muster", "memquorum.nacos.password": "secret"},
                  AWS_ACCESS_KEY_ID="id", AWS_SECRET_ACCESS_KEY="secret") as node:
        assert not encrypts(node) and not encrypts(node, "aws:alias/shop")
        assert not systems.queries(node)
        one_span(node.server)
        becomes(lambda: len(warnings_of(node)), 5)


def test_no_webhook_follows_a_redirect(redirect: str) -> None:
    with one_node({"conflux.enabled": "true"}) as node:
        webhooks.store_conflux_webhook(node, f"{redirect}/in?token=hidden", "secret")
        webhooks.store_change_webhook(node, redirect, webhooks.standard_secret("secret"))
        webhooks.notify_conflux_webhook(node)
        webhooks.notify_change_webhook(node)
        becomes(lambda: (len(warnings_of(node)), len(warnings_of(node, "webhook_failing"))), (1, 1))
        [warning] = warnings_of(node)
        assert "HTTP 307" in warning and "hidden" not in warning


def test_conflux_webhooks_warn_separately_and_at_most_ten_times() -> None:
    down = {f"/{number}" for number in range(12)}
    with (listening(lambda call: (500 if call.path in down else 200, {})) as receiver,
          one_node({"conflux.enabled": "true"}) as node):
        config = guarded_config(node)
        for path in down:
            hook(config, receiver.url + path, retry_policy={"max_attempts": 1})
        propose(config)
        becomes(lambda: node.server.log_text().count("giving up"), 12)
        same(len(warnings_of(node)), 10)
        down.intersection_update({"/0"})
        propose(config, "n = 3\n")
        becomes(lambda: node.server.log_text().count("giving up"), 13)
        becomes(lambda: len(warnings_of(node)), 1)


def test_client_secret_does_not_follow_a_redirect(redirect: str, folder: Path) -> None:
    callback = "/v3/auth/oauth/callback/corp"
    with one_node({**systems.oidc_settings(redirect, f"http://127.0.0.1:9/nacos{callback}"),
                   "core.auth.plugin.oidc.client-secret": "secret"}) as node:
        browser = Browser(Authority(folder, "unused").file)
        sent = browser.get(node.server.url("/v3/auth/oauth/login/corp")).headers["Location"]
        state = urllib.parse.parse_qs(urllib.parse.urlsplit(sent).query)["state"][0]
        assert browser.get(node.server.url(f"{callback}?code=any&state={state}")).status != 200
        [warning] = warnings_of(node)
        assert "refused a redirect" in warning


@pytest.mark.long
def test_real_vault_renews_the_token_and_its_revocation_warns(folder: Path) -> None:
    url = f"http://127.0.0.1:{free_port()}"

    def call(path: str, **body: object) -> Any:
        response = fetch("POST", f"{url}/v1/{path}", body, headers={"X-Vault-Token": "root"})
        assert response.status < 300, response
        return response.json if response.status == 200 else None

    def new_token() -> str:
        return call("auth/token/create", policies=["transit"], period="6s")["auth"]["client_token"]

    def is_valid(token: str) -> bool:
        return fetch("GET", f"{url}/v1/auth/token/lookup-self",
                     headers={"X-Vault-Token": token}).status == 200

    with spawned([ROOT / "build/vault/bin/vault", "server", "-dev", "-dev-no-store-token",
                  "-dev-root-token-id=root", f"-dev-listen-address={url.removeprefix('http://')}",
                  "-log-level=error"]):
        wait_until(lambda: answers(f"{url}/v1/sys/health") and is_valid("root"), MAX_WAIT_S,
                   "Vault is unsealed")
        call("sys/mounts/transit", type="transit")
        call("transit/keys/shop")
        call("sys/policies/acl/transit", policy='path "transit/*" { capabilities = ["update"] }')
        file = folder / "token"
        file.write_text(call("auth/token/create", policies=["transit"])["auth"]["client_token"])
        with one_node({"conflux.enabled": "true", "conflux.kms.url": url},
                      MUSTER_CONFLUX_KMS_TOKEN_FILE=file) as node:
            assert encrypts(node)
            file.write_text(token := new_token())
            reload(node)
            # Two tokens that nobody renews expire meanwhile.
            for _ in range(2):
                becomes(partial(is_valid, new_token()), False, pause_s=0.5)
            assert is_valid(token) and encrypts(node) and not encrypts(node, "mistyped")
            same(warnings_of(node), [])
            call("auth/token/revoke", token=token)
            becomes(lambda: ["was revoked" in message for message in warnings_of(node)], [True])
