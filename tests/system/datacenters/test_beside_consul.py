"""The same requests to two datacenters of the real Consul and of Muster."""

import contextlib
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest

from apis.consul import real
from harness.support.checks import SkipError, from_conda
from harness.support.commands import spawned
from harness.support.consul_api import Api
from system.datacenters.world import becomes, datacenters, dig

pytestmark = pytest.mark.usefixtures("network_namespaces")

HOSTS = ("127.0.7.1", "127.0.7.2")
READS = ["/v1/catalog/datacenters", "/v1/catalog/service/web?dc=dc2", "/v1/catalog/service/web",
         "/v1/catalog/service/web?dc=dc2&tag=v2", "/v1/catalog/service/web?dc=dc2&consistent",
         "/v1/catalog/service/nothing?dc=dc2", "/v1/catalog/service/web?dc=nowhere",
         "/v1/catalog/node/h1?dc=dc2", "/v1/catalog/node/nothing?dc=dc2",
         "/v1/health/service/web?dc=dc2", "/v1/health/service/web?dc=dc2&passing",
         "/v1/health/service/web?dc=dc2&filter=Node.Datacenter==dc2",
         "/v1/health/checks/web?dc=dc2",
         "/v1/health/node/h2?dc=dc2", "/v1/health/state/critical?dc=dc2", "/v1/kv/a?dc=dc2",
         "/v1/kv/a", "/v1/kv/?keys&dc=dc2", "/v1/kv/nothing?dc=dc2", "/v1/query/near/execute",
         "/v1/query/named/execute", "/v1/query/none/execute", "/v1/query/empty/execute"]
NAMES = [("web.service.dc2.consul", "A"), ("v1.web.service.dc2.consul", "SRV"),
         ("_web._tcp.service.dc2.consul", "SRV"), ("h1.node.dc2.consul", "A"),
         ("web.service.consul", "A"), ("web.service.nowhere.consul", "A"),
         ("near.query.consul", "A"), ("near.query.consul", "SRV")]
# The other fields depend on Consul's version, or are indexes.
FIELDS = {"Node", "Nodes", "Address", "Datacenter", "Service", "Services", "ServiceID", "Tags",
          "ServiceName", "ServiceTags", "ServicePort", "Port", "Checks", "CheckID", "Status", "Key",
          "Value", "Failovers", "web"}


@contextlib.contextmanager
def real_datacenters() -> Iterator[None]:
    program = real.find()
    if not program:
        raise SkipError(from_conda("Consul"))
    with contextlib.ExitStack() as stack:
        for number, host in enumerate(HOSTS, 1):
            stack.enter_context(spawned(
                [program.path, "agent", "-dev", f"-node=n{number}", f"-datacenter=dc{number}",
                 f"-bind={host}", f"-client={host}", "-hcl=disable_update_check=true",
                 f"-retry-join-wan={HOSTS[0]}", "-retry-interval-wan=1s"],
                stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL))
            becomes(Api(8500, host=host).has_leader, True)
        yield


def fill(first: Api) -> None:
    """Everything for dc2 is written through dc1."""
    becomes(lambda: first.call("PUT", "/v1/kv/a?dc=dc2", "of dc2").status, 200)
    for number, status in ((1, "passing"), (2, "critical")):
        first.put("/v1/catalog/register", {
            "Datacenter": "dc2", "Node": f"h{number}", "Address": f"127.0.2.{number}",
            "Service": {"Service": "web", "Port": 80, "Tags": [f"v{number}"]},
            "Check": {"CheckID": "up", "Name": "up", "ServiceID": "web", "Status": status}})
    for name, service, failover in (("near", "web", {"NearestN": 3}), ("none", "web", {}),
                                    ("named", "web", {"Datacenters": ["nowhere", "dc2"]}),
                                    ("empty", "nothing", {"NearestN": 1, "Datacenters": ["dc2"]})):
        first.ok("POST", "/v1/query",
                 {"Name": name, "Service": {"Service": service, "Failover": failover}})


def essence(value: Any) -> Any:
    if isinstance(value, list):
        return [essence(each) for each in value]
    if isinstance(value, dict):
        return {key: essence(each) for key, each in value.items() if key in FIELDS and each}
    return value


def read(api: Api, path: str) -> object:
    answer = api.call("GET", path)
    return (answer.status, "X-Consul-Index" in answer.headers and answer.status == 200,
            essence(answer.json) if answer.status == 200 else answer.text)


def test_responses_equal_those_of_consul() -> None:
    with real_datacenters(), datacenters({"dc1": 1, "dc2": 1}) as world:
        world.link_all()
        for node in (world["dc1"], world["dc2"]):
            node.federation("export", "--services", "public", "--requests")
        theirs, ours = Api(8500, host=HOSTS[0]), world["dc1"]
        for api in (theirs, ours.consul):
            fill(api)
        assert len(theirs.get("/v1/query/near/execute")["Nodes"]) == 1
        for path in READS:
            becomes(lambda path=path: (path, read(ours.consul, path)), (path, read(theirs, path)))
        for name, kind in NAMES:
            assert ours.dig(name, kind) == dig(HOSTS[0], name, kind), (name, ours.dig(name, kind))
