"""musterd --reset-password, on a standalone node and in a cluster."""


from harness.support.api_nodes import MAX_WAIT_S, nodes
from harness.support.commands import attempt
from harness.support.consul_api import Api
from harness.support.http_client import fetch
from harness.support.server import Server, wait_until
from harness.support.stopping import CheckedServer
from system.strict.fixtures import STRICT, log_in

SETTINGS = {**STRICT, "core.auth.enabled": "true", "storage.partitions": 1}
USERS = "/nacos/v3/auth/user/list?pageNo=1&pageSize=1"


def reset(server: Server, user: str, code: int = 0) -> str:
    done = attempt(server.binary, "--data", server.data, "--reset-password", user, code=code,
                   cwd=server.data, timeout_s=120)
    return done.stderr if code else done.stdout.strip()


def accepts(server: Server, token: str) -> bool:
    return fetch("GET", server.url(USERS, ""), token=token).status == 200


def test_standalone_node_resets_a_password() -> None:
    with CheckedServer(name="reset", settings=SETTINGS) as server:
        token = log_in(server)
        assert '"nobody" does not exist' in reset(server, "nobody", 1)
        assert "one line" in reset(server, "a\nb", 2)
        # The request of a command that was killed.
        abandoned = server.data / "PASSWORD-RESET"
        abandoned.write_text("$2a$10$" + "a" * 53 + "\nnacos\n")
        wait_until(lambda: not abandoned.exists(), MAX_WAIT_S, "the request is discarded")
        assert accepts(server, token)

        password = reset(server, "nacos")
        assert not accepts(server, token) and not log_in(server)
        assert accepts(server, log_in(server, password))
        server.stop(MAX_WAIT_S)
        audit = (server.data / "audit/audit.log").read_text()
        assert any("--reset-password" in line and "username=nacos" in line
                   for line in audit.splitlines()), audit
        assert server.log_text().count("user nacos was reset") == 1
        assert password not in audit + server.log_text()
        assert "Start the node first" in reset(server, "nacos", 1)
        assert log_in(server.start(), password)


def test_cluster_member_resets_a_password() -> None:
    with nodes(3, SETTINGS, name="reset-cluster") as members:
        first, second, _ = (each.server for each in members)
        for server in (first, second):
            api = Api(server.port)
            wait_until(lambda api=api: api.get("/nacos/v3/console/server/state")[
                "auth_admin_request"] == "false", MAX_WAIT_S, "there is an administrator")
        token = log_in(second)
        assert accepts(second, token)
        password = reset(first, "nacos")
        wait_until(lambda: not accepts(second, token), MAX_WAIT_S, "the old token ends")
        assert log_in(second, password) and not log_in(second)
