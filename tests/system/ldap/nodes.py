"""Logins to a cluster of two nodes, whose users are in a real directory."""

import json
import urllib.request
from contextlib import ExitStack
from functools import cached_property
from pathlib import Path

from harness.support.cluster import Cluster
from harness.support.connection import Connection
from harness.support.grpc_connection import GrpcConnection
from harness.support.server import Server, wait_until
from system.cluster.network import Loopback
from system.ldap.slapd import BASE, MAX_WAIT_S, SERVICE, SERVICE_PASSWORD, Slapd

TEAM = f"cn=Ops Team,{BASE}"
ANN = {"username": "ann", "password": "secret"}
WRONG = {"username": "ann", "password": "Secret"}
WITHOUT_ROLE = {"username": "Jörg Müller", "password": "Schlüssel"}
ADMIN = {"username": "nacos", "password": "Of-this-server1"}
CONFIG = {"dataId": "a", "group": "g"}
NO_CONFIG = 300
AUTH = {"core.auth.enabled": "true", "core.auth.system.type": "ldap"}


class Nodes:
    """The checks. Each is a method without arguments that raises AssertionError."""

    def __init__(self, folder: Path, at_the_end: ExitStack, entries: str) -> None:
        self._folder = folder
        self._at_the_end = at_the_end
        self._entries = entries

    @cached_property
    def _directory(self) -> Slapd:
        out = Slapd(self._folder / "of-nodes")
        self._at_the_end.callback(out.stop)
        out.add(self._entries)
        return out

    @cached_property
    def _nodes(self) -> list[Server]:
        network = Loopback(2)
        self._at_the_end.callback(network.close)
        cluster = Cluster.on_network(network, "ldap")
        self._at_the_end.callback(cluster.close)
        settings = {**AUTH, "core.auth.ldap.url": self._directory.plain,
                    "core.auth.ldap.basedc": f"ou=people,{BASE}",
                    "core.auth.ldap.userDn": SERVICE,
                    "core.auth.ldap.password": SERVICE_PASSWORD,
                    "core.auth.ldap.role-mapping": f"{TEAM}:ROLE_ADMIN"}
        for node in cluster.nodes:
            node.args += [f"--{name}={value}" for name, value in settings.items()]
        cluster.start()
        status, text = self._call(cluster.nodes[0], "POST", "/v3/auth/user/admin",
                                  password=ADMIN["password"])
        assert status == 200, f"{status}: {text}"
        return cluster.nodes

    @staticmethod
    def _call(node: Server, verb: str, path: str, **parameters: str) -> tuple[int, str]:
        connection = Connection(node.address, MAX_WAIT_S)
        try:
            status, text = connection.call(verb, f"/nacos{path}", **parameters)
            return status, text
        finally:
            connection.close()

    def _log_in(self, node: Server, who: dict[str, str]) -> tuple[int, str]:
        return self._call(node, "POST", "/v3/auth/user/login", **who)

    def _read(self, node: Server, who: dict[str, str]) -> tuple[int, str]:
        """A config that is not there."""
        return self._call(node, "GET", "/v1/cs/configs", **CONFIG, **who)

    def _is_admin(self, node: Server) -> bool:
        status, text = self._log_in(node, ANN)
        assert status == 200, f"{status}: {text}"
        return bool(json.loads(text)["globalAdmin"])

    # -- checks -------------------------------------------------------------------

    def first_log_in(self) -> None:
        """It makes the user, whom the other node knows as well."""
        first, second = self._nodes
        status, text = self._log_in(first, WRONG)
        assert status == 403 and "User not found" in text, f"{status}: {text}"
        status, text = self._log_in(first, ANN)
        assert status == 200, f"{status}: {text}"
        ann = json.loads(text)
        assert ann["username"] == "LDAP_ann", ann

        def is_known() -> bool:
            status, text = self._call(second, "GET", "/v3/auth/user/search",
                                      username="LDAP_", accessToken=ann["accessToken"])
            return status == 200 and json.loads(text)["data"] == ["LDAP_ann"]
        wait_until(is_known, MAX_WAIT_S, "the other node knows the user")

    def roles(self) -> None:
        """Those of the groups, as they are at each login."""
        first, second = self._nodes
        assert self._is_admin(first), "a member of the group is no administrator"
        for member, expected in (("locked", False), ("ann", True)):
            self._directory.add(f"dn: {TEAM}\nchangetype: modify\nreplace: member\n"
                                f"member: uid={member},ou=people,{BASE}\n\n")
            for node in (second, first):
                assert self._is_admin(node) == expected, f"with {member} in the group"

    def requests(self) -> None:
        """User and password with each request, over both protocols."""
        node = self._nodes[1]
        for who, expected in ((ANN, 404), (WRONG, 403), (ADMIN, 404)):
            status, text = self._read(node, who)
            assert status == expected, f"{who['username']}: {status}, {text}"
        sdk = GrpcConnection(node.host, node.sdk_port, MAX_WAIT_S)
        try:
            for who, expected in ((ANN, NO_CONFIG), (WRONG, 403), (ADMIN, NO_CONFIG)):
                sdk.shown = who
                answer = sdk.call("ConfigQueryRequest", {**CONFIG, "tenant": ""})[1]
                assert answer["errorCode"] == expected, f"{who['username']}: {answer}"
        finally:
            sdk.close()

    def directory_away(self) -> None:
        """Recent logins and local users still work; the log
        says it once."""
        node = self._nodes[0]
        assert self._read(node, WITHOUT_ROLE)[0] == 403
        self._directory.halt()
        assert self._read(node, WITHOUT_ROLE)[0] == 403
        for who in (ANN, WRONG, {"username": "twin", "password": "secret"}):
            status, text = self._log_in(node, who)
            assert status == 503 and "directory" in text, f"{status}: {text}"
            assert "127.0.0.1" not in text, f"the response reveals an address: {text}"
        assert self._log_in(node, ADMIN)[0] == 200
        log = node.log_text()
        assert log.count("LDAP logins are failing") == 1, log
        assert "Connection refused" in log, log
        self._directory.start()
        assert self._log_in(node, ANN)[0] == 200
        log = node.log_text()
        assert "LDAP logins work again" in log, log
        assert SERVICE_PASSWORD not in log, "the log shows a password"

    def only_an_outage_opens_the_breaker(self) -> None:
        """Wrong passwords do not, and the node stays ready."""
        node = self._nodes[1]

        def state() -> object:
            with urllib.request.urlopen(node.url("/health", ""), timeout=MAX_WAIT_S) as answer:
                return json.load(answer)["breakers"]["ldap"]
        for number in range(5):
            assert self._log_in(node, {"username": f"none{number}", "password": "x"})[0] != 503
            assert state() == "closed"
        self._directory.halt()
        for number in range(5):
            assert self._log_in(node, {"username": f"away{number}", "password": "x"})[0] == 503
        assert state() == "open"
        self._directory.start()
        wait_until(lambda: self._log_in(node, ANN)[0] == 200, MAX_WAIT_S, "logins work again")

    def wrong_settings(self) -> None:
        """A node that could let nobody in does not start."""
        with ExitStack() as at_the_end:
            node = Server(name="ldap-without-password", settings=AUTH)
            at_the_end.callback(node.close)
            node.start(wait=False)
            assert node.process.wait(MAX_WAIT_S) == 2, node.log_tail()
            assert "core.auth.ldap.password" in node.log_tail(), node.log_tail()
