"""musterctl for configs, services, namespaces and any request; its progress and completion."""

import contextlib
import difflib
import hashlib
import json
import os
import pty
import select
import subprocess
import threading
from pathlib import Path

from clients.support.accounts import ask
from harness.support.archives import unzipped, zipped
from harness.support.consul_api import ConsulPorts
from harness.support.mock_http import MockHandler, MockServer
from harness.support.server import ROOT, Server, wait_until
from system.operations.command_line import ACCOUNTS, MUSTERCTL, Operator, ctl, operator

MAX_WAIT_S = 60
COMPLETION = ROOT / "deploy/completion"


def test_a_config_and_its_versions() -> None:
    first = "".join(f"key{number}: 值\r\n" for number in range(30))
    second = first.replace("key2:", "two:").replace("key20: 值\r\n", "") + "last: 1\n"
    with operator(ACCOUNTS) as at:
        at.fails("config", "get", "a.yml", says="musterctl login")
        at.does("login", typed=at.does("user", "add", "--first-admin"))
        at.fails("config", "get", "a.yml", says="not exist")
        at.does("config", "put", "a.yml", "--description", "main", typed=first)
        at.fails("config", "put", "a.yml", "--validate", typed="a: 1\na: 2", says="line 2")
        for blank in ("", " \n"):
            at.fails("config", "put", "a.yml", typed=blank, says="empty or blank")
        at.fails("config", "put", "a.yml", "--if-md5", "0" * 32, typed="a: 1", says="md5")
        file = at.home / "next"
        file.write_bytes(second.encode("utf-16"))
        at.fails("config", "put", "a.yml", "-f", str(file), says="UTF-8")
        file.write_bytes(second.encode())
        hunks = list(difflib.unified_diff(first.splitlines(True), second.splitlines(True)))[2:]
        assert at.does("config", "diff", "a.yml", "-f", str(file)).splitlines(True)[2:] == hunks
        at.does("config", "put", "a.yml", "-f", str(file))
        shown, = json.loads(at.does("config", "get", "a.yml", "--output", "json"))
        assert (shown["content"], shown["type"], shown["desc"]) == (second, "yaml", "main")
        history = json.loads(at.does("config", "history", "a.yml", "--output", "json"))
        assert [(row["change"], row["user"]) for row in history] == [
            ("replaced", "nacos"), ("created", "nacos")], history
        version = ("a.yml", "--version", history[0]["version"])
        assert at.does("config", "get", *version) == first
        assert at.does("config", "diff", *version).splitlines(True)[2:] == hunks
        at.does("config", "rollback", *version)
        assert at.does("config", "get", "a.yml") == first
        assert at.does("config", "diff", *version) == ""
        at.fails("config", "get", "a.yml", "--version", "1", says="a.yml@1 does not exist")
        assert at.tries("config", "diff", "a.yml").returncode == 2
        at.fails("config", "remove", "a.y", says="config public/DEFAULT_GROUP/a.y does not exist")
        at.does("config", "remove", "a.yml")
        at.fails("config", "get", "a.yml", says="not exist")
        check_published_versions(at)


def check_published_versions(at: Operator) -> None:
    for content in "123":
        at.does("config", "put", "ls", typed=content)
        at.does("api", "POST", "/nacos/v3/admin/cs/config?dataId=ls&groupName=DEFAULT_GROUP",
                "-d", "tag=t", "-d", f"content=gray{content}")
    rows = json.loads(at.does("config", "history", "ls", "--output", "json"))[::-1]
    assert [at.does("config", "get", "ls", "--as-of", row["version"]) for row in rows] == [
        "1", "gray1", "2", "gray2", "3", "gray3"]
    assert [row["md5"] for row in rows[::2]] == [
        hashlib.md5(content).hexdigest() for content in (b"1", b"2", b"3")]
    second, third = rows[2]["version"], rows[4]["version"]
    replaced = at.tries("config", "get", "ls", "--version", second)
    assert replaced.stdout == "1" and f"--as-of {second}" in replaced.stderr, replaced
    assert "already in effect" in at.does("config", "rollback", "ls", "--as-of", third)
    assert at.tries("config", "rollback", "ls").returncode == 2
    at.does("config", "rollback", "ls", "--as-of", second)
    for row, remark in ((rows[5], "belongs to"), (rows[3], "republished")):
        gray = at.tries("config", "rollback", "ls", "--as-of", row["version"])
        assert gray.returncode == 0 and f"{remark} the gray release 'tag_t'" in gray.stderr, gray
    for command in ("get", "diff", "rollback"):
        for flag in ("--as-of", "--version"):
            at.fails("config", command, "ls", flag, "2027-01-01", says=f"{flag} takes a version")
            at.fails("config", command, "a.yml", flag, second, says="belongs to another config")
    assert at.does("config", "get", "ls") == "2"
    at.does("config", "delete", "ls")
    assert at.does("config", "get", "ls", "--as-of", third) == "3"
    assert at.does("config", "ls", "--output", "json") == "[]\n"
    assert "deleted" in at.does("config", "history", "ls")


def test_archives_are_imported_and_exported() -> None:
    files = {f"G/c{number}": f"{number}\0" for number in range(210)}
    with operator() as at:
        made, exported = at.home / "in.zip", at.home / "out.zip"
        made.write_bytes(zipped(files))
        at.fails("config", "export", str(exported), says="no configs match")
        assert at.does("config", "import", str(made), "--output", "yaml") == (
            "- imported: 210\n  skipped: 0\n  unrecognized: 0\n")
        at.fails("config", "import", str(made), says="G/c0 already exists")
        assert at.does("config", "import", str(made), "--policy", "skip").split()[3:] == [
            "0", "210", "0"]
        assert len(at.does("config", "list").splitlines()) == 1 + len(files)
        at.does("config", "export", str(exported))
        at.fails("config", "export", str(exported), says="exists")
        assert files.items() < unzipped(exported.read_bytes()).items()
        assert exported.stat().st_mode & 0o777 == 0o600
        at.fails("config", "import", str(exported), "-n", "prod", says="namespace does not exist")
        ask(at.node, "POST", "/v1/console/namespaces", customNamespaceId="prod", namespaceName="p")
        at.does("config", "import", str(exported), "-n", "prod")
        assert at.does("config", "get", "c7", "-g", "G", "-n", "prod") == "7\0"
        at.does("config", "put", "c7", "-g", "G", "-n", "prod", typed="new\n")
        assert at.does("config", "diff", "c7", "-g", "G", "--to-namespace", "prod").endswith(
            "+++ prod/G/c7\n@@ -1,1 +1,1 @@\n-7\0\n\\ No newline at end of file\n+new\n")
        at.fails("config", "import", "-", typed="some text", says="not a ZIP")
        remarks = {"use": "u", "effect": "e", "schema": "s"}
        ask(at.node, "POST", "/v1/cs/configs", dataId="r", group="G", content="1", **remarks)
        at.does("config", "put", "r", "-g", "G", typed="2")
        kept = json.loads(ask(at.node, "GET", "/v1/cs/configs", dataId="r", group="G", show="all"))
        assert kept.items() >= (remarks | {"content": "2"}).items(), kept


def test_services_and_instances() -> None:
    with operator() as at:
        assert at.does("service", "list", "--output", "yaml") == "[]\n"
        for group, cluster, port in (("G", "east", "1"), ("G", "DEFAULT", "2"), ("G2", "a", "3")):
            ask(at.node, "POST", "/v1/ns/instance", serviceName="shop", groupName=group,
                ip="127.0.0.1", port=port, clusterName=cluster, weight="2.5", metadata="v=1")
        assert len(at.does("service", "list").splitlines()) == 3
        assert at.does("service", "list", "-g", "G", "--output", "yaml") == (
            '- groupName: "G"\n  name: "shop"\n  ipCount: 2\n  healthyInstanceCount: 2\n')
        rows = json.loads(at.does("instance", "list", "shop", "-g", "G", "--output", "json"))
        assert sorted((row["port"], row["weight"], row["metadata"]) for row in rows) == [
            (1, 2.5, {"v": "1"}), (2, 2.5, {"v": "1"})], rows
        at.fails("instance", "list", "shop", says="DEFAULT_GROUP@@shop")
        member, = json.loads(at.does("member", "list", "--output", "json"))
        assert member["address"] == at.node.address
        screen, terminal = pty.openpty()
        with os.fdopen(screen, "rb") as shown, os.fdopen(terminal, "wb") as output:
            subprocess.run(at.command("member", "list"), stdout=output, env=at.environment,
                           timeout=MAX_WAIT_S, check=True)
            assert b"Desired state  State  Replicas  Voter  Leader" in shown.readline()


def test_an_instance_update_keeps_omitted_fields() -> None:
    with operator() as at:
        for name, ip, is_ephemeral in (("short", "127.0.0.1", "true"), ("long", "::1", "false")):
            ask(at.node, "POST", "/v1/ns/instance", serviceName=name, groupName="G", ip=ip,
                port="1", clusterName="east", weight="2", metadata="v=1", ephemeral=is_ephemeral)
            which = ["instance", "set", name, "[::1]:1" if ":" in ip else f"{ip}:1", "-g", "G"]
            at.fails(*which, "--weight", "3", says="no instance has this address")
            which += ["--cluster", "east"]
            assert at.tries(*which).returncode == 2
            for words, wanted in ((("--weight", "0.5"), (0.5, True, "1")),
                                  (("--metadata", '{"v":"2"}'), (0.5, True, "2")),
                                  (("--enabled", "false"), (0.5, False, "2"))):
                at.does(*which, *words)
                row, = json.loads(at.does("instance", "list", name, "-g", "G", "--output", "json"))
                assert (row["weight"], row["enabled"], row["metadata"]["v"]) == wanted, row


def test_namespaces_are_created_and_deleted() -> None:
    with operator() as at:
        at.does("namespace", "add", "prod", "--name", "Live", "--description", "a, b")
        at.fails("namespace", "add", "prod", "--name", "Again", says="already exist")
        at.does("config", "put", "c", "-n", "prod", typed="1")
        assert json.loads(at.does("namespace", "list", "--output", "json"))[1:] == [
            {"id": "prod", "name": "Live", "configCount": 1, "description": "a, b"}]
        at.fails("namespace", "remove", "public", says="cannot be deleted")
        at.does("namespace", "remove", "prod")
        at.fails("namespace", "remove", "prod", says="not exist")
        listed = at.tries("namespace", "list")
        assert "prod" not in listed.stdout and "'prod' does not exist, but holds" in listed.stderr
        rows = json.loads(at.does("namespace", "list", "--all", "--output", "json"))
        assert [(row["id"], row["configCount"], row["isCreated"]) for row in rows] == [
            ("public", 0, True), ("prod", 1, False)], rows


def test_the_api_command_sends_any_request() -> None:
    publish = ("api", "POST", "/nacos/v3/admin/cs/config", "-d", "dataId=a", "-d", "groupName=G")
    read = ("api", "GET", "/nacos/v1/cs/configs?dataId=a&group=G")
    with operator(ACCOUNTS) as at:
        at.fails(*publish, says="musterctl login")
        at.does("login", typed=at.does("user", "add", "--first-admin"))
        for content in ("[a, b]", "x=1&y@2%41+\r\n值\x1b", "false", '{"code":1,"message":"no"}'):
            at.does(*publish, "-d", f"content={content}", "-d", "desc=")
            assert at.does(*read) == content
        (at.home / "file").write_text("of a file\n")
        at.does(*publish, "-d", f"content@{at.home / 'file'}")
        at.fails(*publish, "-d", "content=2", "-H", f"casMd5: {'0' * 32}", says="md5")
        assert at.does(*read) == "of a file\n"
        at.fails("api", "POST", "/nacos/v3/admin/cs/config/import", "--body", "x", says="rejected")
        at.fails(*read, "-H", "A: b\r\nC: d", says="in one line")
        at.fails("api", "GET", "/a b", says="percent-encoded")
        at.fails(*publish, "-d", "content", says="NAME=VALUE")
        assert at.tries(*publish, "--body", "x").returncode == 2


def test_the_api_command_sends_consul_requests() -> None:
    secret = "5b1f0c52-3d7e-4a19-8c60-2e94d7a1b3f8"
    acls = {"consul.acl.enabled": "true", "consul.acl.default-policy": "allow",
            "consul.acl.tokens.initial-management": secret}
    with (contextlib.closing(ConsulPorts()) as ports,
          operator(*(f"--{name}={value}"
                     for name, value in (ports.settings | acls).items())) as at):
        wait_until(ports.api.has_leader, MAX_WAIT_S, "Consul's port")

        def asks(*words: str) -> tuple[int, bytes]:
            done = subprocess.run(
                [MUSTERCTL, "api", *words, "--node", f"127.0.0.1:{ports.api.port}"],
                input=b"\0\xff", capture_output=True, timeout=MAX_WAIT_S, check=False,
                env={**at.environment, "MUSTER_TOKEN": "of-an-account"})
            return done.returncode, done.stdout

        for body in ("{}", "[1, 2]", "--", "-x", "%%", "false"):
            assert asks("PUT", "/v1/kv/a%20b", "--body", body)[0] == 0, body
            assert asks("GET", "/v1/kv/a%20b?raw") == (0, body.encode())
        assert asks("PUT", "/v1/kv/a%20b", "--body-file", "-")[0] == 0
        assert asks("PUT", "/v1/kv/a%20b?cas=0", "--body", "late") == (1, b"")
        assert asks("GET", "/v1/kv/a%20b?raw") == (0, b"\0\xff")
        assert asks("GET", "/v1/acl/tokens")[0] == 1
        assert asks("GET", "/v1/acl/tokens", "-H", f"X-Consul-Token: {secret}")[0] == 0


def test_long_work_shows_progress() -> None:
    seen = threading.Event()

    class SlowNode(MockHandler):
        def do_GET(self) -> None:  # noqa: N802
            self.wfile.write(b'HTTP/1.0 200 OK\r\n\r\n{"code":0,"data":'
                             b'{"totalCount":42,"succCount":99,"skipCount":0}}')

        def do_POST(self) -> None:  # noqa: N802
            seen.wait(MAX_WAIT_S)
            self.do_GET()

    with MockServer(SlowNode) as node, subprocess.Popen(
            [MUSTERCTL, "config", "import", "-", "--node", node.address],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
            text=True, env={}) as running:
        assert running.stderr
        line = running.stderr.readline()
        seen.set()
        printed = running.communicate(timeout=MAX_WAIT_S)[0]
    assert "42 configs" in line and printed.split()[3] == "99", (line, printed)


def check_completion(shell: list[str], set_up: str, node: Server) -> None:
    """Types into a terminal; Ctrl-A then puts a command in front that shows the words."""
    keyboard, terminal = pty.openpty()
    path = f"{Path(MUSTERCTL).absolute().parent}:{os.environ['PATH']}"

    def expect(text: str) -> None:
        screen = b""
        while text.encode() not in screen:
            assert select.select([keyboard], [], [], MAX_WAIT_S)[0], (text, screen)
            screen += os.read(keyboard, 4096)

    with subprocess.Popen(shell, stdin=terminal, stdout=terminal, stderr=terminal, cwd=COMPLETION,
                          env={"PATH": path, "TERM": "xterm", "HISTFILE": ""},
                          start_new_session=True) as running:
        try:
            os.write(keyboard, f"{set_up}; PS1=ready$((6*7))\n".encode())
            expect("ready42")
            os.write(keyboard, b"musterctl confi\t--name\tdev imp\tmust\t--pol\to\t--output=y\t"
                               b"\x01printf %s, \n")
            expect("config,--namespace,dev,import,musterctl.bash,--policy,overwrite,--output=yaml,")
            os.write(keyboard, b"musterctl api\tDEL\t--body-f\t\x01printf %s, \n")
            expect("api,DELETE,--body-file,")
            os.write(keyboard, f"musterctl --node {node.address} config get --namespace=pu\tdb:m\t"
                               "-o j\t\x01printf %s, \n".encode())
            expect("get,--namespace=public,db:main.yml,-o,json,")
        finally:
            running.kill()
            os.close(keyboard)
            os.close(terminal)


def test_shells_complete(node: Server) -> None:
    ctl(f"--node {node.address} config put db:main.yml", typed="a: 1")
    check_completion(["bash", "--norc", "-i"], ". ./musterctl.bash", node)
    check_completion(["zsh", "-fi"], "fpath=($PWD $fpath); autoload compinit; compinit -uD", node)
