"""Short uses of every API through one node."""

import contextlib
import json
import time
from collections.abc import Callable, Sequence

import dns.exception
import dns.message
import dns.query
import dns.rcode

from harness.support.assertions import same
from harness.support.http_client import Response, fetch
from harness.support.server import Server
from system.cluster.client import GrpcClient, HttpClient
from system.cluster.history import OK, History
from system.cluster.network import APPLICATIONS
from system.gray_failures.hosts import DNS_PORT, REQUEST_TIMEOUT_S, consul

# The name of the config, key and service that `prepare` creates.
KNOWN = "known"


def nacos(node: Server, method: str, path: str, timeout_s: float = REQUEST_TIMEOUT_S,
          **parameters: object) -> Response:
    if method in ("GET", "DELETE"):
        return fetch(method, node.url(path), query=parameters, timeout_s=timeout_s)
    return fetch(method, node.url(path), form=parameters, timeout_s=timeout_s)


def ports_in_dns(node: Server, service: str, timeout_s: float = REQUEST_TIMEOUT_S) -> set[int]:
    """Raises OSError unless the node claims to know the service's instances."""
    query = dns.message.make_query(f"{service}.service.consul", "SRV", use_edns=0, payload=4096)
    try:
        response = dns.query.udp(query, node.host, timeout_s, DNS_PORT)
    except dns.exception.Timeout:
        raise TimeoutError("no DNS response") from None
    if response.rcode() not in (dns.rcode.NOERROR, dns.rcode.NXDOMAIN):
        raise OSError(f"DNS responds with {dns.rcode.to_text(response.rcode())}")
    return {record.port for records in response.answer for record in records}


def prepare(node: Server) -> None:
    nacos(node, "POST", "/v1/cs/configs", 30, dataId=KNOWN, group=KNOWN, content=KNOWN).ok()
    consul(node, 30).put(f"/v1/kv/{KNOWN}", KNOWN)
    consul(node, 30).put("/v1/agent/service/register",
                         {"Name": KNOWN, "Address": APPLICATIONS, "Port": 1})
    consul(node, 30).put("/v1/agent/check/register",
                         {"Name": KNOWN, "TTL": "24h", "Status": "passing"})


class ApiUser:
    """`groups` are those of the configs that it writes, which decide the partitions."""

    def __init__(self, node: Server, groups: Sequence[str],
                 timeout_s: float = REQUEST_TIMEOUT_S) -> None:
        self._node, self._groups, self._timeout_s = node, groups, timeout_s
        self._consul = consul(node, timeout_s)

    def first_failure(self, with_writes: bool = True) -> str:
        """Empty if every API works. Without writes, it uses only what needs no majority."""
        uses: list[Callable[[], None]] = [self.config_read, self.heartbeat, self.stale_read,
                                          self.dns]
        if with_writes:
            uses = [self.consul_keys, self.consul_session, self.consul_check, self.config_writes,
                    *uses]
        for use in uses:
            try:
                use()
            except (AssertionError, OSError) as error:
                return f"{use.__name__} through {self._node.name}: {error}"
        return ""

    def config_read(self) -> None:
        same(nacos(self._node, "GET", "/v1/cs/configs", self._timeout_s, dataId=KNOWN,
                   group=KNOWN).ok().text, KNOWN)

    def config_writes(self) -> None:
        recorder = History().recorder("unchecked")
        with contextlib.ExitStack() as stack:
            clients = [stack.enter_context(kind(self._node, recorder, self._timeout_s))
                       for kind in (HttpClient, GrpcClient)]
            for number, group in enumerate(self._groups):
                outcome = clients[number % 2].publish(f"{group}/used", str(time.monotonic()))
                same(outcome, (OK, None))

    def heartbeat(self) -> None:
        """A heartbeat with the instance's details also registers it."""
        beat = {"ip": APPLICATIONS, "port": 1, "serviceName": f"used-{self._node.name}"}
        names = {"serviceName": beat["serviceName"]}
        nacos(self._node, "PUT", "/v1/ns/instance/beat", self._timeout_s, beat=json.dumps(beat),
              **names).ok()
        listed = nacos(self._node, "GET", "/v1/ns/instance/list", self._timeout_s, **names).ok()
        same(len(listed.json["hosts"]), 1)

    def stale_read(self) -> None:
        same(self._consul.ok("GET", f"/v1/kv/{KNOWN}?raw&stale").text, KNOWN)

    def dns(self) -> None:
        same(ports_in_dns(self._node, KNOWN, self._timeout_s), {1})

    def consul_keys(self) -> None:
        path, value = f"/v1/kv/used-{self._node.name}", str(time.monotonic())
        same(self._consul.put(path, value), True)
        self._consul.ok("GET", f"{path}?consistent")

    def consul_session(self) -> None:
        session = self._consul.put("/v1/session/create", {"TTL": "10m"})["ID"]
        self._consul.put(f"/v1/session/renew/{session}")
        self._consul.put(f"/v1/session/destroy/{session}")

    def consul_check(self) -> None:
        self._consul.put(f"/v1/agent/check/pass/{KNOWN}")
