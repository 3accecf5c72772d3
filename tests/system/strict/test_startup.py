"""Settings that contradict strict mode, the exposure report, and the first administrator."""

import os
import tempfile
from collections.abc import Mapping

from harness.support.api_nodes import MAX_WAIT_S, nodes
from harness.support.commands import attempt
from harness.support.consul_api import Api
from harness.support.server import Server, wait_until
from harness.support.stopping import CheckedServer
from system.strict.fixtures import (
    MANAGEMENT,
    NAME,
    PASSWORD,
    STRICT,
    default_node,
    log_in,
    start,
    strict_node,
)

SETTINGS_EXIT_CODE = 2
FIRST_ADMIN = "/nacos/v3/auth/user/admin?password="
REPORT = "/muster/v1/cluster/exposure"
ACCOUNTS = {"core.auth.enabled": "true", "storage.partitions": 1}
CONFIG = f"dataId={NAME}&group=DEFAULT_GROUP&groupName=DEFAULT_GROUP"
# By API and subject of the report: the port, and requests of which one must succeed if it is open.
READS = {
    ("Nacos HTTP", "configs"): ("http", [f"/nacos/{path}?{CONFIG}" for path in (
        "v1/cs/configs", "v3/admin/cs/config", "v3/console/cs/config")]),
    ("Nacos HTTP", "cluster members"): ("http", ["/muster/v1/cluster/members"]),
    ("Nacos HTTP", "accounts"): ("http", ["/nacos/v3/auth/user/list?pageNo=1&pageSize=1"]),
    ("Nacos HTTP", "metrics"): ("http", ["/nacos/actuator/prometheus"]),
    ("Console", "configs"): ("console", [f"/nacos/v3/console/cs/config?{CONFIG}"]),
    ("MCP registry", "MCP servers"): ("mcp", ["/v0/servers"]),
    ("Consul", "keys"): ("consul", [f"/v1/kv/{NAME}"]),
    ("Apollo", "Open API tokens"): ("apollo", ["/openapi/v1/consumers"]),
    ("Consul (main port)", "keys"): ("http", [f"/v1/kv/{NAME}"]),
    ("Apollo (main port)", "Open API tokens"): ("http", ["/openapi/v1/consumers"]),
    ("Conflux HTTP", "configs"): ("conflux", ["/api/v1/mgt/configs"]),
    ("Conflux HTTP", "metrics"): ("conflux", ["/api/v1/metrics"]),
    ("MemQuorum HTTP", "keys"): ("memquorum", [f"/api/v1/memory/users/{NAME}/keys"]),
}


def check_config(*flags: str, env: Mapping[str, str] | None = None) -> tuple[int, str]:
    sanitizers = {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
    with tempfile.TemporaryDirectory() as folder:
        done = attempt(strict_node().server.binary, "--check-config", *flags, cwd=folder,
                       env={**sanitizers, **(env or {})}, timeout_s=MAX_WAIT_S)
    return done.returncode, done.stdout + done.stderr


def warnings_in(server: Server, since: int = 0) -> str:
    return "\n".join(line for line in server.log_text()[since:].splitlines() if "warning" in line)


def test_contradictions_stop_the_start() -> None:
    strict = ("--security.mode=strict", "--consul.enabled=true")
    for setting in ("core.auth.enabled=false", "core.auth.admin.enabled=false",
                    "core.auth.console.enabled=false", "core.auth.metrics.enabled=false",
                    "auth.anonymous.read=public:*:*", "cluster.plaintext=true",
                    "consul.acl.enabled=false", "consul.acl.default-policy=allow",
                    f"consul.acl.tokens.default={MANAGEMENT}"):
        code, text = check_config(*strict, f"--{setting}")
        assert code == SETTINGS_EXIT_CODE and MANAGEMENT not in text, f"{setting}: {text}"
        assert f"{setting.partition('=')[0]}: " in text and "security.mode=strict" in text, text
    code, text = check_config(env={"MUSTER_SECURITY_MODE": "strict", "NACOS_AUTH_ENABLE": "false"})
    assert code == SETTINGS_EXIT_CODE and "core.auth.enabled" in text, text
    for setting in ("security.mode=strikt", "security.initial-admin-password=tiny1"):
        code, text = check_config(f"--{setting}")
        assert code == SETTINGS_EXIT_CODE and "tiny1" not in text, f"{setting}: {text}"
    code, text = check_config(*strict, "--core.auth.enabled=true", "--consul.acl.enabled=true")
    assert code == 0, text


def test_open_addresses_get_a_warning() -> None:
    def warned(*flags: str) -> str:
        code, text = check_config(*flags)
        assert code == 0 and "\n  Nacos HTTP on " in text, text
        return "".join(line for line in text.splitlines() if "without authentication" in line)

    assert "Nacos HTTP on 0.0.0.0:8848, Nacos gRPC on 0.0.0.0:9848, Console on" in warned()
    assert not warned("--bind=127.0.0.1")
    assert not warned("--core.auth.enabled=true")
    for api in ("Consul", "Apollo"):
        enabled = f"--{api.lower()}.enabled=true"
        assert f": {api} on 0.0.0.0" in warned("--core.auth.enabled=true", enabled)
        assert not warned("--security.mode=strict", enabled)
    assert ": Cluster on 0.0.0.0:9849" in warned(
        "--core.auth.enabled=true", "--members=127.0.0.1:8848", "--cluster.plaintext=true")


def test_main_port_adds_no_addresses_by_default() -> None:
    local = ("--consul.address=127.0.0.1", "--shared.address=127.0.0.1")
    socket_only = ("--consul.port=0", "--consul.unix-socket.path=/run/consul.sock")
    for flags, wanted in (
            ((), "Consul Apollo"), (local, ""), (socket_only, "Apollo"),
            (("--bind=127.0.0.1", "--consul.address=0.0.0.0"), "Consul Apollo"),
            (("--bind=::", "--consul.address=0.0.0.0"), "Apollo"),
            (("--consul.on-main-port=false",), "Apollo"),
            ((*local, "--apollo.on-main-port=true"), "Apollo")):
        code, text = check_config("--consul.enabled=true", "--apollo.enabled=true", *flags)
        served = [api for api in ("Consul", "Apollo") if f"\n  {api} (main port) on " in text]
        assert code == 0 and served == wanted.split(), f"{flags}: {text}"
    code, text = check_config("--consul.enabled=true", "--consul.on-main-prot=false")
    assert code == SETTINGS_EXIT_CODE and "consul.on-main-port" in text, text


def test_nacos_3_variables_get_a_warning() -> None:
    image = {"NACOS_AUTH_IDENTITY_KEY": "who", "NACOS_AUTH_IDENTITY_VALUE": "one-of-our-nodes"}
    for more, warns in (({}, True), ({"NACOS_AUTH_ENABLE": "true"}, False),
                        ({"NACOS_AUTH_ADMIN_ENABLE": "false"}, False)):
        code, text = check_config(env={**image, **more})
        assert code == 0 and ("admin API requires no authentication" in text) == warns, text
    assert "Nacos 3" not in check_config()[1]


def test_report_matches_what_anonymous_callers_get() -> None:
    partly = start({"security.initial-admin-password": PASSWORD, "core.auth.admin.enabled": "true",
                    "core.auth.metrics.enabled": "true"})
    for node in (default_node(), partly, strict_node()):
        token = {"Authorization": f"Bearer {log_in(node.server)}"}
        report = node.call("http", f"GET {REPORT}", None, token).json
        apis = {api["name"]: api for api in report["apis"]}
        for (name, subject), (port, targets) in READS.items():
            statuses = {node.call(port, f"GET {target}").status for target in targets}
            assert apis[name]["address"] == f"127.0.0.1:{node.ports[port]}", apis[name]
            assert (subject in apis[name]["anonymousRead"]) == bool(statuses - {401, 403}), (
                f"{subject}: {statuses}, but {apis[name]}")
        log = node.server.log_text()
        for name, api in apis.items():
            tls = "required" if name == "Federation" else "off"
            assert f"{name} on {api['address']}; TLS: {tls}" in log, name
        assert PASSWORD not in log and MANAGEMENT not in log
    assert report["mode"] == "strict" and not report["warnings"], report
    assert [name for name, api in apis.items() if api["anonymousRead"] + api["anonymousWrite"]] == [
        "DNS"]


def test_missing_administrator_gets_a_warning() -> None:
    with CheckedServer(name="no-admin", settings={**ACCOUNTS, "security.mode": "strict"}) as server:
        api = Api(server.port)
        assert "Set security.initial-admin-password" in warnings_in(server)
        refused = api.call("POST", FIRST_ADMIN + PASSWORD)
        assert refused.status == 403 and "set security.initial-admin-password" in refused.text
        server.args.remove("--security.mode=strict")
        server.restart()
        assert "the first anonymous caller can become one" in warnings_in(server)
        api.ok("POST", FIRST_ADMIN + PASSWORD)
        since = len(server.log_text())
        server.args.append("--security.initial-admin-password=Not-used-1")
        server.restart()
        assert "administrator" not in server.log_text()[since:] and log_in(server)


def test_default_password_gets_a_warning() -> None:
    lax = {"auth.password.min-length": 1, "auth.password.classes": 1}
    with CheckedServer(name="default-password", settings={**ACCOUNTS, **lax}) as server:
        api = Api(server.port)
        api.ok("POST", FIRST_ADMIN + "nacos")
        token = {"Authorization": f"Bearer {log_in(server, 'nacos')}"}
        wait_until(lambda: "default password" in api.call("GET", REPORT, None, token).text,
                   MAX_WAIT_S, "the report warns")
        since = len(server.log_text())
        server.restart()
        assert "default password" in warnings_in(server, since)
        server.args.append(f"--security.initial-admin-password={PASSWORD}")
        server.restart()
        assert log_in(server) and not log_in(server, "nacos")


def test_cluster_creates_its_administrator() -> None:
    with nodes(3, {**STRICT, **ACCOUNTS}, name="strict-cluster") as members:
        for member in members:
            api = Api(member.server.port)
            wait_until(lambda api=api: api.get("/nacos/v3/console/server/state")[
                "auth_admin_request"] == "false", MAX_WAIT_S, "there is an administrator")
            assert log_in(member.server) and "administrator" not in warnings_in(member.server)
