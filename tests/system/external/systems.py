"""The external systems whose credentials are settings. Each demands the right credential."""

import contextlib
import dataclasses
import json
import subprocess
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path

from apis.bridge import support as bridge
from apis.changes.support import Policy
from apis.conflux.outside import Transit, listening
from apis.conflux.shared import CONFIGS, fresh
from apis.memquorum.kafka import broker
from apis.memquorum.kafka.rdkafka import Topic
from clients.rollouts.test_prometheus import PASSWORD, PASSWORD_HASH
from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.commands import spawned
from harness.support.http_client import fetch
from harness.support.server import free_port, is_listening, wait_until
from system.database import servers
from system.database.nodes import publish
from system.external import moto
from system.ldap.certificates import Authority
from system.ldap.entries import ENTRIES, PEOPLE
from system.ldap.slapd import SERVICE, SERVICE_PASSWORD, Slapd
from system.monitoring.scraping import PROGRAMS
from system.oidc import github, provider
from system.oidc.browser import Browser
from system.traces import scripted
from system.traces.callers import ON_DEMAND, one_span

ADMIN_PASSWORD = "Of-this-server1"
ACCOUNTS = {"core.auth.enabled": "true", "security.initial-admin-password": ADMIN_PASSWORD}
WRONG = "an-expired-secret"
AWS_FOR_CONFLUX = {"conflux.enabled": "true", "conflux.kms.aws.enabled": "true"}


@dataclasses.dataclass(frozen=True)
class System:
    settings: Mapping[str, object]
    # The variable that names the file of the credential, and that file's two contents.
    variable: str
    right: str
    # Makes the node call the system, and returns whether that has worked.
    use: Callable[[Node], bool]
    # The warning's code, and a part of its message.
    warning: tuple[str, str]
    wrong: str = WRONG
    # For a system that must accept the wrong credential until the node has started.
    expire: Callable[[], object] = lambda: None
    # For a credential that the cluster stores, and that therefore has no variable.
    store: Callable[[Node, str], object] = lambda _node, _credential: None


def failing(title: str) -> tuple[str, str]:
    return "external_system_failing", f"cannot use {title}: "


def encrypts(node: Node, key: str = "shop") -> bool:
    return node.ask("POST", CONFIGS, {
        "namespace": {"tenant": fresh(), "app": "shop", "env": "prod"}, "name": "app.toml",
        "content": "n = 1\n", "encryption": {"enabled": True, "kek_id": key}}).status == 201


@contextlib.contextmanager
def vault(_: Path) -> Iterator[System]:
    with listening(Transit("shop")) as kms:
        yield System({"conflux.enabled": "true", "conflux.kms.url": kms.url},
                     "MUSTER_CONFLUX_KMS_TOKEN_FILE", Transit.TOKEN, encrypts, failing("the KMS"))


@contextlib.contextmanager
def aws_kms(_: Path) -> Iterator[System]:
    with moto.running() as aws:
        arn, user = aws.create_key(), aws.create_user()
        yield System({**AWS_FOR_CONFLUX, **aws.settings}, "AWS_SHARED_CREDENTIALS_FILE",
                     user.profile(), lambda node: encrypts(node, arn), failing("AWS KMS"),
                     wrong=dataclasses.replace(user, secret=WRONG).profile())


@contextlib.contextmanager
def ldap(folder: Path) -> Iterator[System]:
    def logs_in(node: Node) -> bool:
        return fetch("POST", node.server.url("/v3/auth/user/login"),
                     form={"username": "ann", "password": "secret"}).status == 200

    with contextlib.ExitStack() as stack:
        directory = Slapd(folder / "directory")
        stack.callback(directory.stop)
        directory.add(ENTRIES)
        yield System({**ACCOUNTS, "core.auth.system.type": "ldap",
                      "core.auth.ldap.url": directory.plain, "core.auth.ldap.basedc": PEOPLE,
                      "core.auth.ldap.userDn": SERVICE},
                     "MUSTER_CORE_AUTH_LDAP_PASSWORD_FILE", SERVICE_PASSWORD, logs_in,
                     failing("LDAP"))


def oidc_settings(issuer: str, callback: str) -> dict[str, object]:
    own = {"issuer-uri": issuer, "name": "corp", "client-id": "muster", "redirect-uri": callback}
    return {**ACCOUNTS, **{f"core.auth.plugin.oidc.{name}": value for name, value in own.items()}}


@contextlib.contextmanager
def oidc(folder: Path) -> Iterator[System]:
    authority = Authority(folder, "authority")
    certificate = authority.signs("provider", "IP:127.0.0.1")
    # The node's port is not known yet, so the browser is sent on to it.
    front = f"http://127.0.0.1:{free_port()}/nacos"
    callback = f"{front}/v3/auth/oauth/callback/corp"

    def logs_in(node: Node) -> bool:
        browser = Browser(authority.file)
        back = browser.log_in(node.server.url("/v3/auth/oauth/login/corp"), "ann", callback)
        return browser.get(node.server.url(back.removeprefix(front))).status == 200

    with spawned(["node", provider.provider_program(), certificate,
                  certificate.with_suffix(".key"), callback],
                 stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as process:
        assert process.stdout
        yield System({**oidc_settings(process.stdout.readline().strip(), callback),
                      "core.auth.plugin.oidc.ca": authority.file},
                     "MUSTER_CORE_AUTH_PLUGIN_OIDC_CLIENT_SECRET_FILE", provider.SECRET, logs_in,
                     failing("the OpenID Connect provider"))


@contextlib.contextmanager
def github_login(_: Path) -> Iterator[System]:
    server = github.GitHub()
    server.accounts["ann"] = github.Account(1, ["acme"])
    with server:
        yield System({**ACCOUNTS, "core.auth.oauth.active-providers": "github",
                      **server.settings("github", {"allowed-organizations": "acme"})},
                     "MUSTER_CORE_AUTH_OAUTH_PROVIDERS_GITHUB_CLIENT_SECRET_FILE", github.SECRET,
                     lambda node: github.log_in(node.server, "github", "ann").status == 200,
                     failing("the login provider github"))


def queries(node: Node) -> bool:
    """Only a server that has accepted the login parses the query."""
    rules = {"rollout": {"stages": [{"percent": 100, "bakeSeconds": 1}],
                         "checks": [{"query": "max(("}]}}
    return "parse error" in Policy(node.server, "public").call("POST", "/check", rules).text


@contextlib.contextmanager
def prometheus(folder: Path) -> Iterator[System]:
    port = free_port()
    (folder / "prometheus.yml").write_text("{}")
    (folder / "web.yml").write_text(json.dumps({"basic_auth_users": {"muster": PASSWORD_HASH}}))
    with spawned([PROGRAMS / "prometheus", "--config.file=prometheus.yml",
                  "--web.config.file=web.yml", "--storage.tsdb.path=data", "--log.level=error",
                  f"--web.listen-address=127.0.0.1:{port}"], cwd=folder):
        wait_until(lambda: is_listening(port), MAX_WAIT_S, "Prometheus listens")
        yield System({"rollouts.prometheus.url": f"http://127.0.0.1:{port}",
                      "rollouts.prometheus.user": "muster"},
                     "MUSTER_ROLLOUTS_PROMETHEUS_PASSWORD_FILE", PASSWORD, queries,
                     failing("Prometheus"))


def _collector(script: scripted.Script, protocol: str, refusal_code: int) -> System:
    def exports(node: Node) -> bool:
        one_span(node.server)
        return bool(script.calls)

    script.demand = ("api-key", "the-new-key", refusal_code)
    return System({**ON_DEMAND, "otel.exporter.otlp.protocol": protocol,
                   "otel.exporter.otlp.endpoint": f"http://127.0.0.1:{script.port}"},
                  "OTEL_EXPORTER_OTLP_HEADERS_FILE", "api-key=the-new-key", exports,
                  failing("the trace collector"), wrong=f"api-key={WRONG}")


@contextlib.contextmanager
def collector_over_http(_: Path) -> Iterator[System]:
    with scripted.by_http() as script:
        yield _collector(script, "http/protobuf", 401)


@contextlib.contextmanager
def collector_over_grpc(_: Path) -> Iterator[System]:
    unauthenticated = 16
    with scripted.by_grpc() as script:
        yield _collector(script, "grpc", unauthenticated)


@contextlib.contextmanager
def sql(_: Path) -> Iterator[System]:
    database = servers.Database(servers.postgres())
    database.sql(f"CREATE ROLE mirror LOGIN SUPERUSER PASSWORD '{WRONG}'")

    def expire() -> None:
        database.sql("ALTER ROLE mirror PASSWORD 'the-new-password'; SELECT "
                     "pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'mirror'")

    def mirrors(node: Node) -> bool:
        publish(node.server, "app", "content")
        tables = database.sql("SELECT tablename FROM pg_tables").split()
        return "config_info" in tables and bool(database.sql("SELECT 1 FROM config_info"))

    yield System({"db.url": database.url, "db.user": "mirror"}, "MUSTER_DB_PASSWORD_FILE",
                 "the-new-password", mirrors, ("sql_mirror_failing", "SQL mirror"), expire=expire)


@contextlib.contextmanager
def nacos(_: Path) -> Iterator[System]:
    with bridge.logged_in(bridge.STRICT) as (server, registry):
        yield System({"memquorum.enabled": "true", "memquorum.nacos.address": server.address,
                      "memquorum.nacos.user": "nacos"},
                     "MUSTER_MEMQUORUM_NACOS_PASSWORD_FILE", bridge.PASSWORD,
                     lambda node: registry.ports("memquorum-cluster") == [node.grpc_port],
                     failing("Nacos"))


@contextlib.contextmanager
def kafka(folder: Path) -> Iterator[System]:
    def properties(password: str) -> str:
        return (f"security.protocol=SASL_SSL\nssl.ca.location={server.certificate}\n"
                f"sasl.mechanism=PLAIN\nsasl.username={broker.USER}\nsasl.password={password}\n")

    def consumes(node: Node) -> bool:
        return node.ask("GET", "/api/v1/memory/users/ann/keys/name").ok().json["found"]

    with contextlib.closing(broker.Broker(folder)) as server:
        server.wait()
        topic = Topic(server.plain, "memquorum-input", 1)
        topic.create()
        topic.produce([(0, b"user:ann:name", b"Ann")])
        yield System({"memquorum.enabled": "true", "memquorum.kafka.enabled": "true",
                      "memquorum.kafka.bootstrap-servers": server.guarded},
                     "MUSTER_MEMQUORUM_KAFKA_PROPERTIES_FILE", properties(broker.PASSWORD),
                     consumes, failing("Kafka"), wrong=properties(WRONG))
