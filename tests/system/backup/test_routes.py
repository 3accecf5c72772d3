"""The steps of a backup at one node, and who may ask for them."""

import time
import uuid

from harness.support.commands import run
from harness.support.consul_api import Api
from harness.support.mock_http import MockHandler, MockServer
from system.backup.shell import MUSTERD, Node, Shell

BASE = "/muster/v1/backup"


def test_backup_steps_enforce_their_limits(shell: Shell) -> None:
    node = shell.node().start()
    api = Api(node.port)
    for method, target, status, says in (
            ("PUT", "hold?ms=2001", 400, "0 to 2000"), ("PUT", "hold", 400, "ms must"),
            ("POST", "pins?partitions=1", 400, "backup must"),
            ("POST", "pins?backup=1", 400, "0 to 16"),
            ("POST", "pins?backup=1&partitions=17", 400, "0 to 16"),
            ("POST", "pins?backup=1&partitions=1,1", 400, "twice"),
            ("PUT", "pins?backup=1", 404, "snapshot has expired"),
            ("POST", "pins?backup=1&partitions=1", 200, "index"),
            ("PUT", "pins?backup=1", 200, "{}"),
            ("GET", "rows?backup=1&partition=2&part=0", 404, "is not part of"),
            ("GET", "rows?backup=1&partition=1&part=5", 400, "part 5"),
            ("GET", "rows?backup=1&partition=1", 400, "part must")):
        answer = api.call(method, f"{BASE}/{target}")
        assert answer.status == status and says in answer.text, f"{target}: {answer}"
    for backup in (2, 3, 4):
        api.ok("POST", f"{BASE}/pins?backup={backup}&partitions=0")
    shell.fails("backup", "a", "--node", node.address, "--timeout", "0", says="4 other")
    api.ok("DELETE", f"{BASE}/pins?backup=4")
    for name in "ab":  # the first gives its place back
        shell.does("backup", name, "--node", node.address)

    began = time.monotonic()
    api.put(f"{BASE}/hold?ms=300")
    assert node.publish("held", "x"), "a hold ends by itself"
    assert time.monotonic() - began > 0.29, "the write did not wait"


def test_inconsistent_snapshots_are_not_written(shell: Shell) -> None:
    """Through a proxy that loses the holds, and writes behind pins."""
    node = shell.node().start()
    writes = list(range(1000))

    class Proxy(MockHandler):
        def pass_on(self) -> None:
            answer = Api(node.port).call(self.command, self.path.replace("ms=2000", "ms=0"),
                                         self.read_body(), dict(self.headers))
            if self.command == "POST" and writes:
                node.publish("late", f"behind pin {writes.pop()}.")
            self.respond(answer.status, answer.body)
        do_GET = do_PUT = do_POST = do_DELETE = pass_on

    proxy = shell.enter_context(MockServer(Proxy))
    backup = ("backup", "a", "--node", proxy.address)
    shell.fails(*backup, "--timeout", "0", says="cannot get a consistent snapshot")
    del writes[2:]
    shell.does(*backup)
    assert b"behind pin 0." in (shell.folder / "a").read_bytes()


def all_routes_refuse(node: Node) -> None:
    listed = run(MUSTERD, "--list-interfaces", timeout_s=60)
    routes = [line.split()[1:] for line in listed.splitlines() if BASE in line]
    assert routes
    for method, path in routes:
        answer = Api(node.port).call(method, path)
        assert answer.status in (401, 403), f"{node.args[-2:]} {method} {path}: {answer}"


def test_any_guarded_api_closes_the_routes() -> None:
    for settings in (["--core.auth.enabled=true", "--core.auth.admin.enabled=false",
                      "--core.auth.console.enabled=false"],
                     ["--core.auth.admin.enabled=true"], ["--core.auth.console.enabled=true"],
                     ["--core.auth.metrics.enabled=true"], ["--consul.acl.enabled=true"],
                     ["--apollo.admin-token=also without Apollo's port"]):
        with Shell() as shell:
            node = shell.node()
            node.args = settings  # also without Consul's port
            all_routes_refuse(node.start())


def test_each_api_needs_its_administrator(shell: Shell) -> None:
    secret = str(uuid.uuid4())
    # Muster's administrator is also Apollo's, and does not need its token.
    guards = ("--core.auth.enabled=true", "--consul.acl.enabled=true", "--apollo.admin-token=x",
              f"--consul.acl.tokens.initial-management={secret}")
    node = shell.node(*guards).start()
    at = ("--node", node.address)
    admin = shell.does("user", "add", "--first-admin", *at)
    manager = node.consul.but(token=secret)
    manager.put("/v1/acl/policy", {"Name": "most", "Rules": 'acl = "read"\noperator = "write"'})
    lesser = manager.put("/v1/acl/token", {"Policies": [{"Name": "most"}]})["SecretID"]
    shell.environment["CONSUL_HTTP_TOKEN"] = manager.token
    shell.fails("backup", "a", *at, says="musterctl login")
    shell.does("login", *at, typed=admin)
    ann = shell.does("user", "add", "ann", *at)
    shell.does("role", "add", "all", "--user", "ann", *at)
    shell.does("permission", "add", "--role", "all", "--resource", "*", "--action", "rw", *at)
    for token in ("", "unknown", "two\nlines", lesser):
        shell.environment["CONSUL_HTTP_TOKEN"] = token
        shell.fails("backup", "a", *at, says="CONSUL_HTTP_TOKEN")
    shell.environment["CONSUL_HTTP_TOKEN"] = manager.token
    shell.does("backup", "a", *at)
    permissions = shell.does("permission", "list", *at)
    shell.does("login", "--user", "ann", *at, typed=ann)
    shell.fails("backup", "b", *at, says="403")

    shell.does("restore", "a", "--data", "new")
    new = shell.node(*guards, data="new").start()
    shell.does("login", "--node", new.address, typed=admin)
    assert shell.does("permission", "list", "--node", new.address) == permissions
    assert new.consul.but(token=lesser).get("/v1/acl/token/self")["SecretID"] == lesser


def test_apollos_admin_token_guards_backups(shell: Shell) -> None:
    node = shell.node("--apollo.admin-token=the token").start()
    backup = ("backup", "a", "--node", node.address)
    for token in ("", "the toke", "two\nlines"):
        shell.environment["APOLLO_TOKEN"] = token
        shell.fails(*backup, says="APOLLO_TOKEN")
    shell.environment["APOLLO_TOKEN"] = "the token"
    shell.does(*backup)
