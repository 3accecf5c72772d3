"""Writes that Consul never refuses because of each other."""

from collections.abc import Callable
from functools import partial

from harness.support.consul_api import Api
from harness.support.consul_tally import at_once, same

CLIENTS, ROUNDS = 16, 5
NAMES = sorted(f"busy-{client}-{turn}" for client in range(CLIENTS) for turn in range(ROUNDS))


def concurrent_writes(*apis: Api) -> None:
    """The clients are spread over `apis`, which need a management token."""
    def for_all_names(write: Callable[[Api, str], object]) -> None:
        def client(number: int) -> None:
            for name in NAMES[number::CLIENTS]:
                write(apis[number % len(apis)], name)

        at_once([partial(client, number) for number in range(CLIENTS)])

    sidecar = {"SidecarService": {"Check": {"TTL": "1h"}}}
    for_all_names(lambda api, name: api.put("/v1/agent/service/register",
                                            {"Name": name, "Port": 80, "Connect": sidecar}))
    proxies = [apis[0].get(f"/v1/health/connect/{name}")[0]["Service"] for name in NAMES]
    same(len({each["TaggedAddresses"]["consul-virtual"]["Address"] for each in proxies}),
         len(NAMES))
    # Instances of one service need no new virtual IP, so only their ports can collide.
    for_all_names(lambda api, name: api.put(
        "/v1/agent/service/register",
        {"Name": "busy", "ID": f"one-{name}", "Port": 80, "Connect": sidecar}))
    proxies += [each["Service"] for each in apis[0].get("/v1/health/connect/busy")]
    same(len({each["Port"] for each in proxies}), 2 * len(NAMES))

    for_all_names(lambda api, name: api.put("/v1/acl/policy", {"Name": name}))
    same(sorted(at_once([lambda: apis[0].call("PUT", "/v1/acl/role", {"Name": "busy"}).status]
                        * CLIENTS)), [200] + [500] * (CLIENTS - 1))

    for_all_names(lambda api, name: api.put(
        f"/v1/connect/intentions/exact?source={name}&destination=busy", {"Action": "allow"}))
    sources = apis[0].get("/v1/config/service-intentions/busy")["Sources"]
    same(sorted(each["Name"] for each in sources), NAMES)

    def write_token_or_delete_method(api: Api, name: str) -> None:
        if name not in NAMES[::CLIENTS]:
            api.put("/v1/acl/token", {"Description": name})
            return
        api.put("/v1/acl/auth-method",
                {"Name": name, "Type": "jwt", "Config": {"JWKSURL": "https://127.0.0.1:1/keys"}})
        api.ok("DELETE", f"/v1/acl/auth-method/{name}")

    for_all_names(write_token_or_delete_method)
