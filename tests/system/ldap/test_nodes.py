"""Logins to a cluster of two nodes, whose users are in a real directory."""

import json
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path

import pytest

from harness.support.cluster import Cluster
from harness.support.connection import Connection
from harness.support.grpc_connection import GrpcConnection
from harness.support.http_client import fetch
from harness.support.server import Server, wait_until
from system.cluster.network import Loopback
from system.ldap.entries import ENTRIES
from system.ldap.slapd import BASE, MAX_WAIT_S, SERVICE, SERVICE_PASSWORD, Slapd

TEAM = f"cn=Ops Team,{BASE}"
ANN = {"username": "ann", "password": "secret"}
WRONG = {"username": "ann", "password": "Secret"}
WITHOUT_ROLE = {"username": "Jörg Müller", "password": "Schlüssel"}
ADMIN = {"username": "nacos", "password": "Of-this-server1"}
CONFIG = {"dataId": "a", "group": "g"}
NO_CONFIG = 300
AUTH = {"core.auth.enabled": "true", "core.auth.system.type": "ldap"}


@pytest.fixture(scope="module")
def directory(folder: Path) -> Iterator[Slapd]:
    with ExitStack() as stack:
        server = Slapd(folder / "of-nodes")
        stack.callback(server.stop)
        server.add(ENTRIES)
        yield server


@pytest.fixture(scope="module")
def nodes(directory: Slapd) -> Iterator[list[Server]]:
    settings = {**AUTH, "core.auth.ldap.url": directory.plain,
                "core.auth.ldap.basedc": f"ou=people,{BASE}",
                "core.auth.ldap.userDn": SERVICE,
                "core.auth.ldap.password": SERVICE_PASSWORD,
                "core.auth.ldap.role-mapping": f"{TEAM}:ROLE_ADMIN"}
    with closing(Loopback(2)) as network, closing(Cluster.on_network(network, "ldap")) as cluster:
        for node in cluster.nodes:
            node.args += [f"--{name}={value}" for name, value in settings.items()]
        cluster.start()
        fetch("POST", cluster.nodes[0].url("/v3/auth/user/admin"),
              form={"password": ADMIN["password"]}).ok()
        yield cluster.nodes


def call(node: Server, verb: str, path: str, **parameters: str) -> tuple[int, str]:
    with closing(Connection(node.address, MAX_WAIT_S)) as connection:
        return connection.call(verb, f"/nacos{path}", **parameters)


def log_in(node: Server, who: dict[str, str]) -> tuple[int, str]:
    return call(node, "POST", "/v3/auth/user/login", **who)


def read(node: Server, who: dict[str, str]) -> tuple[int, str]:
    """A config that is not there."""
    return call(node, "GET", "/v1/cs/configs", **CONFIG, **who)


def is_admin(node: Server) -> bool:
    status, text = log_in(node, ANN)
    assert status == 200, f"{status}: {text}"
    return bool(json.loads(text)["globalAdmin"])


def test_first_login_creates_the_user(nodes: list[Server]) -> None:
    """It makes the user, whom the other node knows as well."""
    first, second = nodes
    status, text = log_in(first, WRONG)
    assert status == 403 and "User not found" in text, f"{status}: {text}"
    status, text = log_in(first, ANN)
    assert status == 200, f"{status}: {text}"
    ann = json.loads(text)
    assert ann["username"] == "LDAP_ann", ann

    def is_known() -> bool:
        status, text = call(second, "GET", "/v3/auth/user/search",
                            username="LDAP_", accessToken=ann["accessToken"])
        return status == 200 and json.loads(text)["data"] == ["LDAP_ann"]
    wait_until(is_known, MAX_WAIT_S, "the other node knows the user")


def test_roles_follow_group_changes(nodes: list[Server], directory: Slapd) -> None:
    """Those of the groups, as they are at each login."""
    first, second = nodes
    assert is_admin(first), "a member of the group is no administrator"
    for member, expected in (("locked", False), ("ann", True)):
        directory.add(f"dn: {TEAM}\nchangetype: modify\nreplace: member\n"
                      f"member: uid={member},ou=people,{BASE}\n\n")
        for node in (second, first):
            assert is_admin(node) == expected, f"with {member} in the group"


def test_credentials_in_requests(nodes: list[Server]) -> None:
    """User and password with each request, over both protocols."""
    node = nodes[1]
    for who, expected in ((ANN, 404), (WRONG, 403), (ADMIN, 404)):
        status, text = read(node, who)
        assert status == expected, f"{who['username']}: {status}, {text}"
    with closing(GrpcConnection(node.host, node.sdk_port, MAX_WAIT_S)) as sdk:
        for who, expected in ((ANN, NO_CONFIG), (WRONG, 403), (ADMIN, NO_CONFIG)):
            sdk.shown = who
            answer = sdk.call("ConfigQueryRequest", {**CONFIG, "tenant": ""})[1]
            assert answer["errorCode"] == expected, f"{who['username']}: {answer}"


def test_directory_outage(nodes: list[Server], directory: Slapd) -> None:
    """Recent logins and local users still work; the log
    says it once."""
    node = nodes[0]
    assert read(node, WITHOUT_ROLE)[0] == 403
    directory.stop()
    assert read(node, WITHOUT_ROLE)[0] == 403
    for who in (ANN, WRONG, {"username": "twin", "password": "secret"}):
        status, text = log_in(node, who)
        assert status == 503 and "directory" in text, f"{status}: {text}"
        assert "127.0.0.1" not in text, f"the response reveals an address: {text}"
    assert log_in(node, ADMIN)[0] == 200
    log = node.log_text()
    assert log.count("LDAP logins are failing") == 1, log
    assert "Connection refused" in log, log
    directory.start()
    assert log_in(node, ANN)[0] == 200
    log = node.log_text()
    assert "LDAP logins work again" in log, log
    assert SERVICE_PASSWORD not in log, "the log shows a password"


def test_only_an_outage_opens_the_breaker(nodes: list[Server], directory: Slapd) -> None:
    """Wrong passwords do not, and the node stays ready."""
    node = nodes[1]

    def state() -> object:
        return fetch("GET", node.url("/health", "")).ok().json["breakers"]["ldap"]
    for number in range(5):
        assert log_in(node, {"username": f"none{number}", "password": "x"})[0] != 503
        assert state() == "closed"
    directory.stop()
    for number in range(5):
        assert log_in(node, {"username": f"away{number}", "password": "x"})[0] == 503
    assert state() == "open"
    directory.start()
    wait_until(lambda: log_in(node, ANN)[0] == 200, MAX_WAIT_S, "logins work again")


def test_invalid_settings_stop_the_start() -> None:
    """A node that could let nobody in does not start."""
    with closing(Server(name="ldap-without-password", settings=AUTH)) as node:
        node.start(wait=False)
        assert node.process.wait(MAX_WAIT_S) == 2, node.log_tail()
        assert "core.auth.ldap.password" in node.log_tail(), node.log_tail()
