"""Nodes that start with a conf/application.properties of Nacos 2 or 3.

The files have the keys that those versions are shipped with, and the usual optional ones. Where
a check looks at the effect, the value is not the default."""

import base64
import hmac
import json
import os
import subprocess
from collections.abc import Iterator
from contextlib import closing, contextmanager

from harness.support.http_client import fetch
from harness.support.server import Server, free_port, wait_until

KEY = b"thirty-two bytes of a test's key"
OF_BOTH = """
management.metrics.export.elastic.enabled=false
management.metrics.export.influx.enabled=false
nacos.config.push.maxRetryTime=40
nacos.core.auth.caching.enabled=true
nacos.core.auth.plugin.nacos.token.cache.enable=false
nacos.core.auth.system.type=nacos
nacos.istio.mcp.server.enabled=false
nacos.naming.empty-service.auto-clean=true
nacos.naming.empty-service.clean.initial-delay-ms=40000
nacos.naming.empty-service.clean.period-time-ms=20000
nacos.security.ignore.urls=/,/error,/**/*.css,/v1/auth/**
server.error.include-message=ALWAYS
server.tomcat.accesslog.enabled=true
server.tomcat.accesslog.pattern=%h %l %u %t "%r" %s %b %D %{User-Agent}i %{Request-Source}i
server.tomcat.basedir=file:.

### Optional ones
management.endpoints.web.exposure.include=*
nacos.cmdb.loadDataAtStart=false
nacos.core.member.meta.site=
nacos.core.protocol.distro.data.sync.delayMs=900
nacos.core.protocol.raft.data.election_timeout_ms=4000
nacos.core.snowflake.worker-id=
nacos.inetutils.ip-address=
nacos.inetutils.prefer-hostname-over-ip=false
nacos.naming.clean.expired-metadata.interval=4000
nacos.naming.data.warmup=true
nacos.naming.distro.taskDispatchPeriod=300
nacos.naming.expireInstance=true
nacos.naming.push.pushTaskTimeout=4000
nacos.plugin.control.rule.local.basedir=${nacos.home}
nacos.remote.server.grpc.cluster.keep-alive-time=3600000
nacos.remote.server.grpc.sdk.keep-alive-time=3600000
"""
OF_2 = """
db.pool.config.connectionTimeout=20000
db.pool.config.maximumPoolSize=10
db.pool.config.minimumIdle=1
db.pool.config.validationTimeout=5000
nacos.core.auth.enable.userAgentAuthWhite=false
server.port=18848
server.servlet.contextPath=/registry
server.tomcat.accesslog.file-date-format=.yyyy-MM-dd-HH
server.tomcat.accesslog.rotate=true
server.tomcat.mbeanregistry.enabled=true
"""
# Up to 2.2.0 all files came with the same secrets.
WELL_KNOWN = f"""
nacos.core.auth.default.token.expire.seconds=18000
nacos.core.auth.default.token.secret.key=SecretKey{"0123456789" * 6}
nacos.core.auth.enabled=false
nacos.core.auth.server.identity.key=serverIdentity
nacos.core.auth.server.identity.value=security
"""
OWN_SECRETS = f"""
nacos.core.auth.enabled=true
nacos.core.auth.plugin.nacos.token.expire.seconds=600
nacos.core.auth.plugin.nacos.token.secret.key={base64.b64encode(KEY).decode()}
nacos.core.auth.server.identity.key=Colleague
nacos.core.auth.server.identity.value=known-to-this-test-alone
"""
OF_3 = """
nacos.ai.mcp.registry.port=9080
nacos.console.contextPath=
nacos.console.remote.server.context-path=/registry
nacos.core.api.compatibility.admin.enabled=false
nacos.core.auth.admin.enabled=true
nacos.core.auth.console.enabled=true
nacos.core.auth.enabled=false
nacos.core.auth.plugin.nacos.token.expire.seconds=18000
nacos.core.auth.plugin.nacos.token.secret.key=
nacos.core.auth.server.identity.key=
nacos.core.auth.server.identity.value=
nacos.deployment.type=merged
nacos.k8s.sync.enabled=false
nacos.server.contextPath=/registry
nacos.server.main.port=18848
server.tomcat.accesslog.max-days=20
"""
PUBLISH = "/registry/v1/cs/configs?dataId=a&group=g&content=c"


class Node(Server):
    def url(self, path: str = "", context: str = "/registry") -> str:
        return f"http://{self.address}{context}{path}"


@contextmanager
def started(text: str) -> Iterator[Node]:
    """It finds the file by itself. A flag moves it from the file's port to a free one."""
    with closing(Node(name="properties", settings={"data.dir": "data"})) as node:
        (node.data / "conf").mkdir()
        (node.data / "conf/application.properties").write_text(OF_BOTH + text, newline="\r\n")
        without_settings = {name: value for name, value in os.environ.items()
                            if name.endswith("SAN_OPTIONS")}
        done = subprocess.run([node.binary, "--check-config"], cwd=node.data, text=True,
                              capture_output=True, timeout=30, check=False, env=without_settings)
        said = done.stdout + done.stderr
        assert done.returncode == 0 and ":18848/registry\n" in said and "ignored" not in said, said
        node.start()
        yield node


def ask(port: int, method: str, path: str, **headers: str) -> tuple[int, str]:
    response = fetch(method, f"http://127.0.0.1:{port}{path}", headers=headers)
    return response.status, response.text


def log_in(node: Node) -> tuple[str, int]:
    """The first administrator's token, and the seconds that it lasts."""
    for step in ("admin", "login"):
        status, text = ask(node.port, "POST",
                           f"/registry/v3/auth/user/{step}?username=nacos&password=First-1-admin")
        assert status == 200, text
    response = json.loads(text)
    return response["accessToken"], response["tokenTtl"]


def test_nacos_2_properties() -> None:
    with started(OF_2 + WELL_KNOWN) as node:
        assert ask(node.port, "POST", PUBLISH, **{"Request-Source": "script"}) == (200, "true")
        wait_until(lambda: any(" script\n" in log.read_text() for log in node.data.glob("logs/*")),
                   20, "the access log has the file's pattern")


def test_nacos_2_properties_with_accounts() -> None:
    with started(OF_2 + OWN_SECRETS) as node:
        token, seconds = log_in(node)
        signed, _, signature = token.rpartition(".")
        assert base64.urlsafe_b64decode(signature + "=") == hmac.digest(KEY, signed.encode(),
                                                                        "sha256")
        assert 0 < seconds <= 600
        assert ask(node.port, "POST", PUBLISH)[0] == 403
        assert ask(node.port, "POST", PUBLISH, accessToken=token) == (200, "true")
        assert ask(node.port, "POST", PUBLISH, Colleague="known-to-this-test-alone")[0] == 200


def test_nacos_3_properties() -> None:
    """Clients need no token; administrators and the console do."""
    console = free_port()
    with started(f"{OF_3}nacos.console.port={console}\n") as node:
        assert ask(node.port, "POST", PUBLISH) == (200, "true")
        assert ask(node.port, "GET", "/registry/v2/cs/config?dataId=a&group=g")[0] == 410
        token, _ = log_in(node)
        for port, api in ((node.port, "/registry/v3/admin"), (console, "/v3/console")):
            path = f"{api}/cs/config?dataId=a&groupName=g"
            assert ask(port, "GET", path)[0] == 403
            assert '"content":"c"' in ask(port, "GET", path, accessToken=token)[1]
