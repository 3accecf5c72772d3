"""Batata's routes: its console aliases, imports and exports, and other APIs on the main port."""

import base64
import contextlib
import dataclasses
import subprocess
import time
from collections.abc import Iterator, Mapping
from typing import Any

from apis.apollo import nacos_http
from apis.apollo.clients import signature
from apis.apollo.shared import ADMIN_TOKEN, USER, Portal, path_of
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.archives import unzipped
from harness.support.consul_api import Api, ConsulPorts
from harness.support.http_client import receive
from harness.support.server import CLUSTER_OFFSET, wait_until
from harness.support.stopping import stop_cleanly

MANAGEMENT = "7b1e4c90-2f6d-4a83-9c15-e0d8a3b6f724"
APOLLO = {"apollo.enabled": "true", "apollo.admin-token": ADMIN_TOKEN}
EXPORT, IMPORT = "/v1/kv/export", "/v1/kv/import"
FORM = {"Content-Type": "application/x-www-form-urlencoded"}


@dataclasses.dataclass(frozen=True)
class Ports:
    node: Node
    main: Api
    consul: Api
    console: Api


@contextlib.contextmanager
def started(settings: Mapping[str, object]) -> Iterator[Ports]:
    with contextlib.closing(ConsulPorts()) as ports:
        console = Api(ports.api.port + CLUSTER_OFFSET)
        own = {**ports.settings, "storage.partitions": 2, "console.port": console.port, **settings}
        with nodes(1, own, name="batata") as (node,):
            node.server.wait_for_log("data in")
            yield Ports(node, Api(node.server.port), ports.api, console)
            stop_cleanly([node.server])


def entry(key: str, value: str, flags: int = 0) -> dict[str, Any]:
    return {"Key": key, "Flags": flags, "Value": base64.b64encode(value.encode()).decode()}


def refused(api: Api, method: str, target: str, body: Any, status: int, words: str) -> None:
    answer = api.call(method, target, body)
    assert answer.status == status and words in answer.text, f"{method} {target}: {answer}"


def console_routes(at: Ports) -> None:
    at.main.ok("POST", "/nacos/v3/console/namespace?customNamespaceId=dev&namespaceName=Dev")
    nacos_http.Config(at.node, "dev", "G", "zipped").publish("in the archive")
    for api, base in ((at.main, "/nacos/v3/console"), (at.console, "/v3/console")):
        assert [one["namespace"] for one in api.get(f"{base}/namespace/list")["data"]] == [
            "public", "dev"]
        assert api.get(f"{base}/core/cluster/health")["data"] == {
            "isHealthy": True, "standalone": True, "summary": {
                "total": 1, "up": 1, "down": 0, "suspicious": 0, "starting": 0, "isolation": 0}}
        archive = api.ok("GET", f"{base}/cs/config/export?namespaceId=dev").body
        assert unzipped(archive)["G/zipped"] == "in the archive"


def configs_are_imported_and_exported(at: Ports) -> None:
    result = at.main.put(f"{IMPORT}?namespaceId=dev", [
        entry("a.yml", "a: 1"), {"key": "G/b", "value": "plain text"}, entry("public/H/c", "3")])
    assert result == {"successCount": 3, "skipCount": 0, "failCount": 0, "failData": []}, result
    assert nacos_http.Config(at.node, "dev", "DEFAULT_GROUP", "a.yml").content() == "a: 1"
    exported = [entry("dev/DEFAULT_GROUP/a.yml", "a: 1"), entry("dev/G/b", "plain text"),
                entry("dev/G/zipped", "in the archive")]
    for api in (at.main, at.consul):
        assert api.get(f"{EXPORT}?namespaceId=dev") == exported
    assert at.main.get(f"{EXPORT}?namespaceId=dev&prefix=dev/G/z") == exported[2:]
    assert at.main.get(EXPORT) == [entry("public/H/c", "3")]
    for bad, words in (
            (entry("cipher-x", "1"), "Encrypted configs"), (entry("none/G/x", "1"), "namespace"),
            (entry("x", " "), "non-blank"), (entry("x", "1", 7), "flags"),
            (entry("dev/G/x/y", "1"), "Invalid config key"), (entry("dev//x", "1"), "form"),
            (entry("dev/DEFAULT_GROUP/first", "2"), "same key"), ({"Value": "x"}, "Key is missing"),
            ({"Key": "x", "Vlaue": "1"}, "unknown field"), ({"Key": "x", "Value": 1}, "a string"),
            (entry("x", "v" * (512 * 1024 + 1)), "Value"), (7, "entry 2: it must be an object")):
        refused(at.main, "PUT", f"{IMPORT}?namespaceId=dev", [entry("first", "1"), bad], 400, words)
    for body in ("", "{}", "[{"):
        refused(at.main, "PUT", IMPORT, body, 400, "Nothing was imported")
    refused(at.main, "GET", f"{EXPORT}?target=keys", None, 400, "use config or kv")
    assert at.main.get(f"{EXPORT}?namespaceId=dev") == exported
    # More than one wave of writes, in a body above the default limit.
    many = [entry(f"dev/M{number % 3}/{number:03}", "v" * 4000) for number in range(300)]
    assert at.main.put(IMPORT, many)["successCount"] == len(many)
    assert at.main.get(f"{EXPORT}?namespaceId=dev&prefix=dev/M") == sorted(
        many, key=lambda one: one["Key"])


def keys_are_imported_and_exported(at: Ports) -> None:
    keys = [{name.lower(): value for name, value in entry(f"k/{n:03}", "v" * n, n).items()}
            for n in range(300)]
    refused(at.consul, "PUT", f"{IMPORT}?target=kv", [*keys, entry("nacos/public/G/x", "1")],
            400, "target=config")
    assert at.consul.get(f"{EXPORT}?target=kv") == []
    assert at.consul.put(f"{IMPORT}?target=kv", keys)["successCount"] == len(keys)
    assert at.main.get(f"{EXPORT}?target=kv") == keys
    assert at.main.get(f"{EXPORT}?target=kv&prefix=k/29") == keys[290:]
    for path in (EXPORT, IMPORT):  # still ordinary keys
        assert at.consul.call("GET", path).status == 404
        assert at.consul.put(path, "[]") is True
        assert [one["Key"] for one in at.consul.get(path)] == [path.removeprefix("/v1/kv/")]
        assert at.main.ok("GET", f"{path}?raw").text == "[]"
        at.main.ok("DELETE", path)
        assert at.consul.call("GET", path).status == 404
    check_value_encodings(at)


def check_value_encodings(at: Ports) -> None:
    content = bytes(range(200))
    wrapped, checksums = base64.encodebytes(content).decode(), ("0a" * 32 + "\n") * 2
    for encoding, value, stored in (
            *(("auto", wrapped.strip().replace("\n", end), content) for end in ("\n", "\r\n", " ")),
            ("auto", wrapped, content), ("auto", "YTogMQ==\n", b"a: 1"),
            *(("auto", text, text.encode())
              for text in ("true\n", "key=\n", "host\nport", "some text", "\n", checksums)),
            ("text", "true", b"true"), ("base64", " YT\nogMQ", b"a: 1")):
        at.consul.put(f"{IMPORT}?target=kv&encoding={encoding}", [{"key": "k/e", "value": value}])
        assert at.consul.ok("GET", "/v1/kv/k/e?raw").body == stored, (encoding, value)
    for encoding, words in (("base64", "not valid Base64"), ("hex", "use auto, base64 or text")):
        refused(at.consul, "PUT", f"{IMPORT}?target=kv&encoding={encoding}",
                [{"key": "k/e", "value": "a: 1"}], 400, words)


def consul_keeps_its_rules(at: Ports) -> None:
    value = "a&" * 20_000  # as a form, it would have too many parameters
    assert at.main.call("PUT", "/v1/kv/a%2Fb", value, FORM).json is True
    assert at.main.call("POST", "/nacos/v1/cs/configs", value, FORM).status == 400
    by_http2 = subprocess.check_output(
        ["curl", "-s", "--http2-prior-knowledge", "-XPUT", "-d", value,
         f"http://{at.main.address}/v1/kv/a/b"], text=True, timeout=MAX_WAIT_S)
    assert by_http2 == "true", by_http2
    waiting = at.main.send("GET", f"/v1/kv/a/b?raw&index={at.main.ok('GET', '/v1/kv/a/b').index}")
    at.consul.put("/v1/kv/a/b", "changed")
    assert receive(waiting).text == "changed"
    for request in ("GET /v1/kv", "GET /v1/kv/x//y", "GET /v1/agent/none", "POST /v1/kv/x",
                    "HEAD /v1/status/leader", "GET /v1/catalog/services"):
        method, target = request.split()
        main, own = at.main.call(method, target), at.consul.call(method, target)
        assert (main.status, main.body) == (own.status, own.body), f"{request}: {main}, not {own}"
    metrics = at.main.ok("GET", "/nacos/actuator/prometheus").text.splitlines()
    assert [line for line in metrics if line.startswith("muster_http_request_seconds_count")
            and '"/v1/catalog/services"' in line and "listener=" not in line]


def apollo_keeps_its_rules(at: Ports) -> None:
    portal = Portal(dataclasses.replace(at.node, http_port=at.main.port))
    dataclasses.replace(portal, token="").refused(401, "", "GET", "/apps")
    app = portal.new_app()
    portal.release(path_of(app), {"color": "blue"})
    target, keys = f"/configs/{app}/default/application", f"/apps/{app}/envs/DEV/accesskeys"
    assert at.main.get(f"/envs/DEV{target}/")["configurations"] == {"color": "blue"}
    assert [one["homepageUrl"] for one in at.main.get("/services/config")] == [
        f"http://{at.main.address}/"]
    key = portal.do("POST", f"{keys}?operator={USER}")
    portal.do("PUT", f"{keys}/{key['id']}/activation?mode=0&operator={USER}")
    assert at.main.call("GET", target).status == 401
    stamp = int(time.time() * 1000)
    assert at.main.call("GET", target, None, {
        "Timestamp": str(stamp),
        "Authorization": f"Apollo {app}:{signature(stamp, target, key['secret'])}"}).status == 200


def other_paths_are_unchanged(at: Ports) -> None:
    assert "<h1>Muster</h1>" in at.main.ok("GET", "/").text
    for api, target in ((at.main, "/health/"), (at.main, "/v1/none"), (at.main, "/nacos/v1/kv/k"),
                        (at.main, "/nacos/openapi/v1/apps"), (at.console, "/v1/catalog/services"),
                        (at.console, "/openapi/v1/apps"), (at.console, "/services/config")):
        unknown, answer = api.call("GET", "/nacos/none"), api.call("GET", target)
        assert answer.status == 404 and answer.json.keys() == unknown.json.keys(), (target, answer)


def test_batatas_routes_work() -> None:
    with started(APOLLO) as at:
        for check in (console_routes, configs_are_imported_and_exported,
                      keys_are_imported_and_exported, consul_keeps_its_rules,
                      apollo_keeps_its_rules, other_paths_are_unchanged):
            check(at)


def test_transfers_follow_acls() -> None:
    with started({"consul.acl.enabled": "true",
                  "consul.acl.tokens.initial-management": MANAGEMENT}) as at:
        manager = at.main.but(token=MANAGEMENT)
        wait_until(lambda: manager.call("GET", "/v1/acl/token/self").status == 200, MAX_WAIT_S,
                   "the management token exists")
        manager.put("/v1/acl/policy", {"Name": "mine", "Rules": """
            key_prefix "" { policy = "deny" }
            key_prefix "nacos/public/G/mine" { policy = "write" }
            key_prefix "public/G/mine" { policy = "write" }"""})
        user = at.main.but(
            token=manager.put("/v1/acl/token", {"Policies": [{"Name": "mine"}]})["SecretID"])
        mine, theirs = entry("public/G/mine", "1"), entry("public/G/theirs", "2")
        for query in ("?target=config", "?target=kv"):
            refused(user, "PUT", IMPORT + query, [mine, theirs], 403, "entry 2")
            assert manager.get(EXPORT + query) == []
            manager.put(IMPORT + query, [theirs])
            user.put(IMPORT + query, [mine])
            assert len(manager.get(EXPORT + query)) == 2
            assert [list(one.values()) for one in user.get(EXPORT + query)] == [list(mine.values())]
        # The default policy allows keys, but never configs.
        assert at.main.get(EXPORT) == []
        refused(at.main, "PUT", IMPORT, [mine], 403, "Permission denied")


def test_transfers_do_not_bypass_accounts() -> None:
    with started({"core.auth.enabled": "true", "apollo.on-main-port": "false", **APOLLO}) as at:
        for api in (at.main, at.consul):
            refused(api, "GET", f"{EXPORT}?target=config", None, 403, "consul.acl.enabled")
            refused(api, "PUT", f"{IMPORT}?target=config", [entry("x", "1")], 403, "accounts")
            refused(api, "PUT", f"{IMPORT}?target=kv", [entry("nacos/x", "1")], 403, "reserved")
        assert "set consul.on-main-port to false" in at.node.server.log_text()
        assert at.main.call("GET", "/services/config").status == 404


def test_local_consul_api_stays_off_the_main_port() -> None:
    with started({"consul.address": "127.0.0.2"}) as at:
        assert at.main.call("GET", "/v1/catalog/services").status == 404
