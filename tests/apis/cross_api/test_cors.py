"""Which web pages may call the HTTP APIs."""

import contextlib
import subprocess
from collections.abc import Iterator, Mapping

from apis.cross_api.full_node import full_node
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.consul_api import Api
from harness.support.http_client import Response
from harness.support.server import CLUSTER_OFFSET, Server

SHOP, OTHER = "https://shop.example", "https://shop.example.other.test"
CORS = "server.http.cors."
ALLOWED, CREDENTIALS = "Access-Control-Allow-Origin", "Access-Control-Allow-Credentials"
CONFIG = "/nacos/v1/cs/configs?dataId=a&group=g"
MEMORY_KEY = "/api/v1/memory/set"
MEMORY_VALUE = {"userId": "u", "key": "k", "value": "v"}
Ports = dict[str, Api]


@contextlib.contextmanager
def serving(settings: Mapping[str, object]) -> Iterator[tuple[Server, Ports]]:
    enabled = {f"{name}.enabled": "true" for name in ("apollo", "conflux", "memquorum")}
    with full_node({**settings, **enabled}) as (node, consul):
        yield node.server, {"main": Api(node.server.port), "shared": Api(node.http_port),
                            "consul": consul.api, "console": Api(consul.api.port + CLUSTER_OFFSET)}


def preflight(api: Api, target: str, origin: str = SHOP, method: str = "GET",
              headers: str = "authorization") -> Response:
    return api.call("OPTIONS", target, headers={
        "Origin": origin, "Access-Control-Request-Method": method,
        "Access-Control-Request-Headers": headers})


def varies(response: Response) -> bool:
    return any(value.startswith("Origin") for value in response.headers.get_all("Vary", []))


def test_every_api_allows_only_listed_origins() -> None:
    with serving({"core.auth.enabled": "true", CORS + "allow-credentials": "true",
                  "nacos.console.cors.allowed-origins": f"http://a.test:81, {SHOP}/",
                  CORS + "allowed-methods": "GET,POST", CORS + "max-age": 60,
                  CORS + "allowed-headers": "Authorization,Content-Type"}) as (server, ports):
        for port, target in (("main", CONFIG), ("main", "/v1/kv/a"), ("main", "/health/ready"),
                             ("console", "/v3/console/cs/config"), ("consul", "/v1/kv/a"),
                             ("shared", "/configs/a/default/application"),
                             ("shared", "/api/v1/tenants"), ("shared", "/api/v1/memory/health")):
            api = ports[port]
            allowed = preflight(api, target)
            assert (allowed.status, allowed.body) == (200, b""), (target, allowed)
            assert [allowed.headers.get_all(f"Access-Control-{name}") for name in (
                "Allow-Origin", "Allow-Credentials", "Allow-Methods", "Allow-Headers", "Max-Age")
                    ] == [[SHOP], ["true"], ["GET"], ["authorization"], ["60"]], target
            response = api.call("GET", target, headers={"Origin": SHOP})
            assert response.headers.get_all(ALLOWED) == [SHOP] and varies(response), target
            for refused in (preflight(api, target, OTHER), preflight(api, target, "null"),
                            preflight(api, target, method="DELETE"),
                            preflight(api, target, headers="authorization, x-other"),
                            api.call("GET", target, headers={"Origin": OTHER}),
                            api.call("GET", target)):
                assert ALLOWED not in refused.headers and varies(refused), target
        assert ports["main"].call("GET", CONFIG, headers={"Origin": SHOP}).status == 403
        assert "X-Consul-Index" in ports["consul"].call(
            "GET", "/v1/kv/a", headers={"Origin": SHOP}).headers["Access-Control-Expose-Headers"]
        assert f"CORS lets web pages from http://a.test:81, {SHOP}" in server.log_text()


def test_listed_origins_can_write_but_not_use_the_console() -> None:
    with serving({CORS + "allowed-origins": f"{SHOP},*",
                  CORS + "allow-credentials": "true"}) as (server, ports):
        def post(port: str, target: str, body: object, origin: str) -> Response:
            return ports[port].call("POST", target, body, {
                "Origin": origin, "Sec-Fetch-Site": "cross-site",
                "Content-Type": "application/json"})

        assert post("shared", MEMORY_KEY, MEMORY_VALUE, SHOP).status == 200
        assert post("shared", MEMORY_KEY, MEMORY_VALUE, OTHER).status == 403
        assert post("shared", "/api/v1/admin/shutdown", {}, SHOP).status == 403
        for origin in (SHOP, OTHER):
            call = post("console", "/ui/api/call", {"method": "GET", "target": CONFIG}, origin)
            assert call.status == 403 and "cross-origin" in call.text, call
            for response in (call, preflight(ports["console"], "/ui/api/call", origin, "POST"),
                             ports["console"].call("GET", "/ui/api/session",
                                                   headers={"Origin": origin})):
                assert ALLOWED not in response.headers

        publish = f"{CONFIG}&content=x"
        assert preflight(ports["main"], publish, method="POST").status == 200
        assert ports["main"].call("GET", CONFIG).status == 404
        assert ports["main"].call("POST", publish).status == 200
        named, anyone = (ports["main"].call("GET", CONFIG, headers={"Origin": origin}).headers
                         for origin in (SHOP, OTHER))
        assert "Content-MD5" in named["Access-Control-Expose-Headers"].split(", ")
        assert (named[ALLOWED], named[CREDENTIALS]) == (SHOP, "true")
        assert (anyone[ALLOWED], anyone[CREDENTIALS]) == ("*", None)

        def check_config(*flags: str) -> subprocess.CompletedProcess[str]:
            return subprocess.run([server.binary, "--check-config", *flags], cwd=server.data,
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                  timeout=MAX_WAIT_S, check=False)

        strict = check_config("--security.mode=strict", f"--{CORS}allowed-origins=*")
        assert strict.returncode == 2 and "every web page" in strict.stdout, strict.stdout
        mistyped = check_config(f"--{CORS}allowed-origins=*,shop.example").stdout
        assert "ignored" in mistyped and "CORS lets" not in mistyped, mistyped


def test_by_default_pages_get_nothing_and_reads_write_nothing() -> None:
    with serving({}) as (_, ports):
        for api in ports.values():
            for response in (preflight(api, "/v1/kv/a"), preflight(api, CONFIG),
                             api.call("GET", CONFIG, headers={"Origin": SHOP})):
                assert ALLOWED not in response.headers and not varies(response)
        roots = ports["consul"].ok("GET", "/v1/connect/ca/roots")
        assert roots.index == roots.json["Roots"][0]["CreateIndex"] == 1, roots.index
        assert ports["consul"].get("/v1/agent/connect/ca/roots") == roots.json
