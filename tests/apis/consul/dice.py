"""Random requests. Names are few, so that requests meet; nothing in them ends by time.

What each server chooses for itself is a mark: `<session-N>` is the id of the Nth latest session,
`<index:N>` the Nth key's ModifyIndex, `<seen:N>` what that was when it was last looked up.
"""

import base64
import dataclasses
import random
from collections.abc import Callable
from typing import Any
from urllib.parse import quote, urlencode

from apis.consul.real import NODE, Version

Json = dict[str, Any]
KEYS = ["a", "a/b", "a/b/c"] * 4 + [
    "a/", "a/c", "ab", "a-b", "A", "b/c/", "a b", "a+b", "a%2Fb", "a?b#c", "ä/日本", 'a/"&\\', ".a"]
PREFIXES = ["", "a", "a/", "a/b", "a/b/", "b", "ä", "none"]
VALUES = [b"", b"one", b"one", b"two", b'{"a": 1}\n', b"\0\xff\x80"]
NODES = ["n1", "n2", "n-3"]
SERVICES = ["web", "db", "web-api"]
IDS = ["web", "web-1", "db", "x:1"]
CHECKS = ["c1", "c2", "service:web"]
TAGS = ["v1", "v2", "a=b"]
STATES = ["passing", "passing", "warning", "critical"]
OF_NODES = ['Node == "n1"', 'Node matches "^n[0-9]"', 'Address != "127.0.9.1"']
OF_CHECKS = ['Status == "passing"', 'ServiceName != "web"', '"v1" in ServiceTags',
             "ServiceTags is empty", 'CheckID matches "^c"', 'Name contains "u"']
# With @ for what stands before a service's fields.
OF_SERVICES = ["@Port == 80", '"v1" in @Tags', '@Tags not contains "v2"', "@Tags is not empty",
               '"env" in @Meta', '@Meta.env == "prod"', '@Meta["env"] != "test"',
               '@ID not matches "^web"', "@Weights.Passing == 1"]


@dataclasses.dataclass(frozen=True)
class Request:
    method: str
    target: str
    body: Any = None


def _request(method: str, path: str, query: Json | None = None, body: Any = None) -> Request:
    words = urlencode(query or {}, doseq=True, safe="<>:/", quote_via=quote)
    return Request(method, f"/v1/{quote(path, safe='<>:/')}?{words}".removesuffix("?"), body)


class Dice:
    def __init__(self, seed: str, version: Version) -> None:
        self._random = random.Random(seed)
        self._version = version

    def one(self, *choices: Any) -> Any:
        return self._random.choice(choices)

    def _some(self, share: float = 0.5, **members: Any) -> Json:
        return {name: value for name, value in members.items() if self._random.random() < share}

    def _tags(self) -> list[str]:
        return self._random.sample(TAGS, self.one(0, 1, 1, 2))

    def _meta(self) -> Json:
        return self._some(env=self.one("prod", "test"), rack="r1")

    def _session(self) -> str:
        return f"<session-{self.one(1, 1, 1, 2, 2, 3, 5)}>"

    def _index(self, key: str) -> int | str:
        return self.one(0, 1, f"<index:{KEYS.index(key)}>", f"<index:{KEYS.index(key)}>",
                        f"<seen:{KEYS.index(key)}>")

    def _filter(self, terms: list[str], prefix: str = "") -> Json:
        form = self.one("{}", "{}", "not {}", "{} and {}", "{} or {} and {}", "not ({} or {})")
        text = form.format(*self._random.choices(terms, k=3))
        return self._some(filter=text.replace("@", prefix))

    def write_key(self) -> Request:
        key = self.one(*KEYS)
        how = self.one({}, {"cas": self._index(key)}, {"acquire": self._session()},
                       {"release": self._session()})
        flags = self._some(0.3, flags=self.one(0, 7, 2**64 - 1))
        return _request("PUT", f"kv/{key}", how | flags, self.one(*VALUES))

    def delete_key(self) -> Request:
        key = self.one(*KEYS)
        path, query = self.one(*[(key, {}), (key, {"cas": self._index(key)})] * 4,
                               (self.one(*PREFIXES), {"recurse": ""}))
        return _request("DELETE", f"kv/{path}", query)

    def read_key(self) -> Request:
        return _request("GET", f"kv/{self.one(*KEYS)}", self._some(0.2, raw="", consistent=""))

    def list_keys(self) -> Request:
        return _request("GET", f"kv/{self.one(*PREFIXES)}", self.one(
            {"recurse": ""}, {"keys": "", **self._some(0.8, separator=self.one("/", "b", "/b"))}))

    def create_session(self, **more: Any) -> Request:
        return _request("PUT", "session/create", body={"LockDelay": "0s", **more, **self._some(
            Name="mine", TTL=self.one("1h", "3600s", "90m", "1s"),
            Behavior=self.one("release", "delete"))})

    def bind_session(self) -> Request:
        return self.create_session(Node=self.one(*NODES),
                                   NodeChecks=self.one([], [self.one(*CHECKS)]))

    def use_session(self) -> Request:
        return _request(*self.one(
            ("PUT", f"session/destroy/{self._session()}"), ("GET", "session/list"),
            ("PUT", f"session/renew/{self._session()}"), ("GET", f"session/info/{self._session()}"),
            ("GET", f"session/node/{self.one(NODE, *NODES)}")))

    def _key_operation(self) -> Json:
        key = self.one(*KEYS)
        value = self._some(Value=base64.b64encode(self.one(*VALUES)).decode(), Flags=3)
        index, session = {"Index": self._index(key)}, {"Session": self._session()}
        verb, more = self.one(
            *[("set", value)] * 5, ("cas", value | index), ("lock", value | session),
            ("unlock", value | session), ("get", {}), ("get-tree", {}), ("check-index", index),
            ("check-session", session), ("check-not-exists", {}), ("delete", {}),
            ("delete-tree", {}), ("delete-cas", index))
        return {"KV": {"Verb": verb, "Key": key, **more}}

    def transact_keys(self) -> Request:
        return _request("PUT", "txn", body=[self._key_operation()
                                            for _ in range(self.one(1, 2, 2, 4))])

    def _node(self) -> Json:
        return {"Node": self.one(*NODES), "Address": self.one("127.0.9.1", "127.0.9.2"),
                **self._some(0.2, TaggedAddresses={"wan": "127.0.9.9"})}

    def _service(self, name_field: str) -> Json:
        return {name_field: self.one(*SERVICES), "ID": self.one(*IDS), **self._some(
            Port=self.one(80, 8080), Address="127.0.8.1", Tags=self._tags(), Meta=self._meta(),
            Weights={"Passing": self.one(1, 5), "Warning": self.one(0, 1)})}

    def _check(self) -> Json:
        return {"CheckID": self.one(*CHECKS), "Name": "up",
                **self._some(0.9, Status=self.one(*STATES)),
                **self._some(ServiceID=self.one(*IDS), Notes="noted", Output="told")}

    def _catalog_operation(self) -> Json:
        verb, node = self.one("set", "set", "get", "get", "delete"), self.one(*NODES)
        # Older versions keep quiet when the set of a service fails.
        of_service = "get" if verb == "set" and self._version < (1, 14) else verb
        return self.one(
            {"Node": {"Verb": verb, "Node": self._node()}},
            {"Service": {"Verb": of_service, "Node": node, "Service": self._service("Service")}},
            {"Check": {"Verb": verb, "Check": {"Node": node, **self._check()}}})

    def transact_catalog(self) -> Request:
        return _request("PUT", "txn", body=[self._catalog_operation()
                                            for _ in range(self.one(1, 1, 2))])

    def register(self) -> Request:
        return _request("PUT", "catalog/register", body={
            **self._node(), **self._some(0.3, NodeMeta=self._meta(), SkipNodeUpdate=True),
            **self._some(0.7, Service=self._service("Service"), Check=self._check())})

    def deregister(self) -> Request:
        part = self.one({}, *[{"ServiceID": self.one(*IDS)}, {"CheckID": self.one(*CHECKS)}] * 2)
        return _request("PUT", "catalog/deregister", body={"Node": self.one(*NODES), **part})

    def _by_meta(self) -> Json:
        return self.one(*[{}] * 5, {"node-meta": self.one("env:prod", "rack:r1")})

    def read_catalog(self) -> Request:
        return _request("GET", *self.one(
            ("catalog/nodes", self._by_meta() | self._filter(OF_NODES)),
            ("catalog/services", self._by_meta()),
            (f"catalog/service/{self.one(*SERVICES)}", self._by_meta()
             | self._some(0.3, tag=self._tags()) | self._filter(OF_SERVICES + OF_NODES, "Service")),
            (f"catalog/{self.one('node', 'node-services')}/{self.one(*NODES)}",
             self._filter(OF_SERVICES))))

    def read_health(self) -> Request:
        terms = [*OF_SERVICES, 'Node.Node == "n1"', 'Checks.Status == "warning"']
        return _request("GET", *self.one(
            (f"health/service/{self.one(*SERVICES)}", self._by_meta()
             | self._some(0.3, passing="", tag=self._tags()) | self._filter(terms, "Service.")),
            (f"health/node/{self.one(NODE, *NODES)}", self._filter(OF_CHECKS)),
            (f"health/state/{self.one('any', *STATES)}", self._filter(OF_CHECKS))))

    def read_checks(self) -> Request:
        return _request("GET", f"health/checks/{self.one(*SERVICES)}",
                        self._by_meta() | self._filter(OF_CHECKS))

    def _ttl(self) -> Json:
        return {"TTL": "1h", **self._some(Status=self.one(*STATES), Notes="noted")}

    def add_service(self) -> Request:
        checks = self.one({}, {"Check": self._ttl()}, {"Checks": [self._ttl(), self._ttl()]})
        replace = self.one({}, {"replace-existing-checks": "true"})
        return _request("PUT", "agent/service/register", replace, self._service("Name") | checks)

    def add_check(self) -> Request:
        return _request("PUT", "agent/check/register", body={
            "ID": self.one(*CHECKS), "Name": "up", **self._ttl(),
            **self._some(ServiceID=self.one(*IDS))})

    def write_agent(self) -> Request:
        check = self.one(*CHECKS, "service:db", "service:web:1")
        switch = {"enable": self.one("true", "false", "false"), **self._some(reason="repairs")}
        return _request("PUT", *self.one(
            (f"agent/check/{self.one('pass', 'warn', 'fail')}/{check}", self._some(note="a b")),
            (f"agent/check/update/{check}", {}, {"Status": self.one(*STATES), "Output": "told"}),
            (f"agent/check/deregister/{check}",), (f"agent/service/deregister/{self.one(*IDS)}",),
            (f"agent/service/maintenance/{self.one(*IDS)}", switch), ("agent/maintenance", switch)))

    def read_agent(self) -> Request:
        return _request("GET", *self.one(
            ("agent/services", self._filter(OF_SERVICES)),
            ("agent/checks", self._filter(OF_CHECKS)), (f"agent/service/{self.one(*IDS)}",),
            (f"agent/health/service/id/{self.one(*IDS)}", self._some(format="text")),
            (f"agent/health/service/name/{self.one(*SERVICES)}", self._some(format="text"))))


THEMES: dict[str, list[Callable[[Dice], Request]]] = {
    "keys": [Dice.delete_key, Dice.create_session, Dice.use_session, Dice.use_session,
             *[Dice.write_key, Dice.write_key, Dice.read_key, Dice.list_keys,
               Dice.transact_keys] * 3],
    "catalog": [Dice.deregister, Dice.transact_catalog,
                *[Dice.register, Dice.read_catalog, Dice.read_health, Dice.read_checks] * 3],
    "locks": [Dice.register, Dice.deregister, Dice.bind_session, Dice.use_session,
              Dice.write_key, Dice.write_key, Dice.list_keys],
    "agent": [Dice.add_service, Dice.add_check, Dice.read_catalog, Dice.read_checks,
              *[Dice.write_agent, Dice.read_agent, Dice.read_health] * 2],
}
