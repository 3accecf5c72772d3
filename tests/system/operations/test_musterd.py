"""Real nodes as operators handle them: exit codes, signals, reloads, musterctl."""

import contextlib
import os
import pty
import re
import signal
import socket
import ssl
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from harness.support.cluster import Cluster
from harness.support.commands import attempt
from harness.support.http_client import fetch, log_in, metric
from harness.support.mock_http import MockHandler, MockServer
from harness.support.server import Server, free_port, is_listening, wait_until
from system.operations.command_line import MUSTERD, ctl

SAID_S = 60
SETTINGS_CODE = 2


@pytest.fixture(autouse=True)
def probes_stay_on_loopback(monkeypatch: pytest.MonkeyPatch) -> None:
    """For the nodes that are not started as a `Server`."""
    monkeypatch.setenv("MUSTER_NAMING_HEALTHCHECK_NETWORKS", "127.0.0.0/8,::1")


def run(*command: str | Path, cwd: str | None = None) -> subprocess.CompletedProcess[str]:
    return attempt(*command, timeout_s=40, cwd=cwd)


def make_certificates(folder: Path) -> tuple[str, ...]:
    ctl(f"tls init --dir '{folder}' --node 127.0.0.1,other")
    return (f"--cluster.tls.ca={folder}/ca.crt",
            f"--cluster.tls.certificate={folder}/127.0.0.1.crt",
            f"--cluster.tls.key={folder}/127.0.0.1.key")


def said_after(node: Server, begin: int, words: str) -> None:
    """Until the node's log says that, behind its first `begin` characters."""
    wait_until(lambda: words in node.log_text()[begin:], SAID_S,
               lambda: f"the log says '{words}':\n{node.log_tail(5)}")


def reload(node: Server, *expected: str) -> str:
    """Sends SIGHUP and waits for these messages. Returns what the node has logged since."""
    begin = len(node.log_text())
    node.process.send_signal(signal.SIGHUP)
    for words in expected:
        said_after(node, begin, words)
    return str(node.log_text()[begin:])


# -- settings -------------------------------------------------------------------


def test_invalid_settings_stop_the_start(folder: Path) -> None:
    """Each ends the start with code 2; --check-config finds the same and changes nothing."""
    port = free_port()
    own = f"127.0.0.1:{port}"
    tls = make_certificates(folder / "tls")
    mine = ("--members", own)
    rows: list[tuple[str, tuple[str, ...]]] = [
        ("not in the member list", ("--members", "127.0.0.1:1,127.0.0.1:2")),
        ("remote.grpc.listen.ip", ("--remote.grpc.listen.ip=203.0.113.7",)),
        ("would be used twice", (*mine, "--server.grpc.port.offset=1001")),
        ("dns.port: port 8500 would be used twice",
         ("--consul.enabled=true", "--dns.enabled=true", "--dns.port=8500")),
        ("is this server itself", ("--dns.enabled=true", "--dns.upstream=127.0.0.1:8600")),
        ("data.dir", (f"--data.dir={MUSTERD}/data",)),
        ("log.file", (f"--log.file={MUSTERD}/muster.log",)),
        ("cluster.tls.ca", (*mine, *tls, f"--cluster.tls.ca={folder}/none.crt")),
        ("cluster.tls.key", (*mine, *tls, f"--cluster.tls.key={folder}/tls/other.key")),
        ("not valid for 127.0.0.2",
         ("--advertise", "127.0.0.2", "--members", f"127.0.0.2:{port}", *tls,
          f"--cluster.tls.key={folder}/tls/other.key",
          f"--cluster.tls.certificate={folder}/tls/other.crt")),
    ]
    for word, arguments in rows:
        usual = ("--bind", "127.0.0.1", "--port", str(port), "--data", folder / "data")
        for mode in (("--check-config",), ()):
            done = run(MUSTERD, *usual, *arguments, *mode, cwd=str(folder))
            assert done.returncode == SETTINGS_CODE and word in done.stderr, (
                f"{arguments} {mode}: {done.returncode}\n{done.stderr}")
        assert not (folder / "data").exists(), f"{arguments}: the data directory was made"


def test_check_config_reads_the_files_of_modules(folder: Path) -> None:
    broken = folder / "broken"
    broken.write_text("enable.auto.commit=true\n")
    conflux = "--conflux.enabled=true"
    for words, flags in (
            (str(broken), (conflux, f"--conflux.encryption.key-file={broken}")),
            ("default-kek", (conflux, "--conflux.encryption.default-kek=aws:alias/none")),
            ("webhooks.ca", (f"--webhooks.ca={broken}",)),
            ("line 1", ("--memquorum.enabled=true", "--memquorum.kafka.enabled=true",
                        f"--memquorum.kafka.properties-file={broken}"))):
        done = run(MUSTERD, "--check-config", "--bind=127.0.0.1", *flags, cwd=str(folder))
        assert done.returncode != 0 and words in done.stderr, done


def test_check_before_the_first_start() -> None:
    """systemd creates the directories later; the summary names ports, members and protection."""
    unprivileged = ("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")
    name = f"muster-check-{os.getpid()}"
    # Through a descriptor, because that user may be unable to enter the build directory.
    with Path(MUSTERD).open("rb") as program:
        def check(*flags: str) -> subprocess.CompletedProcess[str]:
            return attempt(
                *(unprivileged if os.geteuid() == 0 else ()), f"/proc/self/fd/{program.fileno()}",
                "--check-config", "--bind=127.0.0.1", *flags, pass_fds=[program.fileno()],
                cwd="/", env={"MUSTER_ADDR": "127.0.0.1:1"}, timeout_s=SAID_S)
        done = check(f"--data=/var/lib/{name}", f"--log.file=/var/log/{name}/log",
                     "--dns.enabled=true", "--members=127.0.0.1:8848,127.0.0.1:8858")
        assert done.returncode == 0 and "MUSTER_ADDR" not in done.stdout, done
        for line in (f"data.dir: /var/lib/{name} does not exist yet", "DNS       127.0.0.1:8600",
                     "console   127.0.0.1:8081", "cluster   127.0.0.1:9849", "accounts  off",
                     "members   127.0.0.1:8848, 127.0.0.1:8858", "TLS       HTTP off",
                     "storage   no encryption"):
            assert f"\n{line}" in f"\n{done.stdout}", (line, done.stdout)
        assert check(f"--data=/usr/{name}").returncode == SETTINGS_CODE
    shown = run(MUSTERD, "--help").stdout
    assert "--consul.enabled=true" in shown and not re.search("TEXT|--deployment", shown), shown


def test_warns_of_a_size_without_a_unit(folder: Path) -> None:
    for setting, warns in (("limits.memory=512", True), ("storage.config-cache-size=128", True),
                           ("limits.memory=512MB", False), ("limits.memory=0", False),
                           ("log.file-size=1024", False), ("log.file-count=128", False)):
        done = run(MUSTERD, "--check-config", "--bind=127.0.0.1", f"--{setting}", cwd=str(folder))
        hint = f"is a number of bytes; did you mean {setting.split('=')[1]}MB?"
        assert done.returncode == 0 and (hint in done.stdout + done.stderr) == warns, done


def test_check_config_beside_a_running_node() -> None:
    """--check-config wants neither lock nor port; a second node ends with code 1, one whose
    settings do not go with the directory with 2."""
    with Server(name="operations-check") as node:
        command = (MUSTERD, "--bind", node.host, "--port", str(node.port), "--data", node.data)
        checked = run(*command, "--check-config", cwd=str(node.data))
        assert checked.returncode == 0 and "settings are valid" in checked.stdout, checked
        second = run(*command, cwd=str(node.data))
        assert second.returncode == 1 and "in use" in second.stderr, second
        assert node.stop() == 0
        other = run(*command, "--storage.partitions=5", cwd=str(node.data))
        assert other.returncode == SETTINGS_CODE and "partitions" in other.stderr, other


# -- reloads --------------------------------------------------------------------


def test_sighup_reloads_settings_and_reopens_logs(folder: Path) -> None:
    """SIGHUP: the level changes, log files are opened again, a broken file changes nothing."""
    config, log = folder / "muster.yml", folder / "muster.log"
    config.write_text("muster:\n  log:\n    level: info\n")
    with Server(name="operations-reload",
                args=["--config", str(config), f"--log.file={log}"]) as node:
        def hup(text: str, expected: str) -> str:
            config.write_text(text)
            return reload(node, expected)

        publish(node, "before")
        assert "before" not in node.log_text()
        log.rename(folder / "muster.log.1")
        hup("muster:\n  log:\n    level: debug\n", "changed: muster.log.level")
        assert log.exists(), "the log file was not opened again"
        publish(node, "secret-words")
        node.wait_for_log("config publish public/operations/key")
        assert "secret-words" not in node.log_text(), "contents are in the log"
        log.rename(folder / "muster.log.2")
        hup("muster: [", "keeping the current settings")
        wait_until(lambda: log.exists() and "keeping the current settings" in log.read_text(),
                   SAID_S, "the log file is opened again")
        said = hup("muster:\n  log:\n    level: debug\n  cluster.tls:\n    ca: a\n"
                   "    certificate: b\n    key: c\n", "only after a restart")
        assert "cluster certificates" not in said, said
        said = hup("muster:\n  log:\n    level: info\n  server.http.workers: 3\n",
                   "only after a restart")
        assert "restart: muster.server.http.workers" in said, said
        assert node.stop() == 0


def test_reload_refuses_a_new_invalid_value(folder: Path) -> None:
    """Some invalid values do not stop a start, but a reload must not reset them to the default."""
    config = folder / "muster.yml"
    config.write_text("cluster.replicas: 5\nlocality-weight: heavy\n")
    with Server(name="operations-invalid-reload", args=["--config", str(config)]) as node:
        def hup(replicas: int, expected: str) -> str:
            config.write_text(f"cluster.replicas: {replicas}\n\nlocality-weight: heavy\n")
            return reload(node, expected)

        for _ in range(2):
            hup(7, "keeping the current settings: muster.cluster.replicas: '7' is invalid")
        assert "changed:" not in hup(5, "reloaded settings")
        hup(3, "changed: muster.cluster.replicas")


def publish(node: Server, content: str) -> None:
    form = {"dataId": "key", "group": "operations", "content": content}
    assert fetch("POST", node.url("/v1/cs/configs"), form=form).ok().text == "true"


def certificate_of(node: Server, certs: Path) -> bytes:
    """What the port between nodes shows."""
    context = ssl.create_default_context(cafile=str(certs / "ca.crt"))
    context.load_cert_chain(certs / "other.crt", certs / "other.key")
    with (socket.create_connection((node.host, node.port + 1001), 10) as plain,
          context.wrap_socket(plain, server_hostname=node.host) as secured):
        return secured.getpeercert(binary_form=True) or b""


def test_renews_certificates(folder: Path) -> None:
    """New certificates are shown after SIGHUP; files that do not do change nothing."""
    tls = make_certificates(folder)
    node = Server(name="operations-tls", args=tls)
    with Cluster([node]):
        first = certificate_of(node, folder)
        for name in ("127.0.0.1.crt", "127.0.0.1.key"):
            (folder / name).rename(folder / f"{name}.old")
        reload(node, "keeping the current settings: cluster.tls.certificate")
        assert certificate_of(node, folder) == first
        ctl(f"tls init --dir '{folder}' --node 127.0.0.1")
        reload(node, "reloaded cluster certificates")
        assert certificate_of(node, folder) != first


def test_serves_https(folder: Path) -> None:
    """HTTPS beside HTTP on one port, and only HTTPS if wanted; files that are replaced are
    shown to new clients without a word from anybody."""
    make_certificates(folder)
    with Server(name="operations-https",
                args=[f"--tls.cert=file:{folder}/127.0.0.1.crt",
                      f"--tls.key=file:{folder}/127.0.0.1.key"]) as node:
        trusted = ssl.create_default_context(cafile=str(folder / "ca.crt"))
        path = f"{node.address}/nacos/v3/admin/core/state/liveness"

        def shown() -> bytes:
            with (socket.create_connection((node.host, node.port), 10) as plain,
                  trusted.wrap_socket(plain, server_hostname=node.host) as secured):
                return secured.getpeercert(binary_form=True) or b""

        for url in (f"http://{path}", f"https://{path}"):
            fetch("GET", url, tls=trusted).ok()
        first = shown()
        for name in ("127.0.0.1.crt", "127.0.0.1.key"):
            (folder / name).unlink()
        ctl(f"tls init --dir '{folder}' --node 127.0.0.1")

        def is_renewed_despite_recordings() -> bool:
            fetch("POST", f"http://{node.address}/muster/v1/debug/recording?seconds=1").ok()
            return shown() != first

        wait_until(is_renewed_despite_recordings, SAID_S, "the new certificate is shown")
        node.stop()
        node.args.append("--tls.compatibility=false")
        node.start(wait=False)
        wait_until(lambda: is_listening(node.port), SAID_S, "the node listens")
        fetch("GET", f"https://{path}", tls=trusted).ok()
        refused = fetch("GET", f"http://{path}")
        assert refused.status == 400 and "https://" in refused.text, refused


def test_standalone_node_ignores_cluster_certificates() -> None:
    """A standalone node does not say that it read certificates: it has no use for them."""
    with Server(name="operations-alone", args=["--cluster.tls.ca=a", "--cluster.tls.certificate=b",
                                               "--cluster.tls.key=c"]) as node:
        assert "certificates" not in reload(node, "reloaded settings")


def lives(pid: int) -> bool:
    """Whether that process has not ended, whoever is to take note of it."""
    try:
        return bool(Path(f"/proc/{pid}/cmdline").read_bytes())
    except OSError:
        return False


@contextlib.contextmanager
def at_terminal(folder: Path, shell: str) -> Iterator[tuple[int, int]]:
    """A terminal, and the id of the `shell` that has started a node there, which ends at last."""
    port = free_port()
    log, node = folder / "log", folder / "id"
    pid, terminal = pty.fork()
    if pid == 0:
        os.chdir(folder)
        os.execvp("bash", ["bash", "-c", shell, "bash", MUSTERD, "--bind", "127.0.0.1", "--port",
                           str(port), "--data", str(folder / "data"), f"--log.file={log}"])
    try:
        wait_until(lambda: node.exists() and log.exists() and "SDK gRPC on" in log.read_text(),
                   SAID_S, "the node serves")
        yield terminal, pid
        wait_until(lambda: not lives(int(node.read_text())), SAID_S, "the node ends")
        assert "stopped" in log.read_text(), log.read_text()
        _, status = os.waitpid(pid, 0)
        assert os.waitstatus_to_exitcode(status) == 0, status
    finally:
        for each in {pid, int(node.read_text())} if node.exists() else {pid}:
            if lives(each):
                os.kill(each, signal.SIGKILL)
        with contextlib.suppress(ChildProcessError):
            os.waitpid(pid, 0)


def test_ends_with_its_terminal(folder: Path) -> None:
    """A closed terminal ends what was started there, as with any program."""
    with at_terminal(folder, 'echo $$ >id; exec "$@"') as (terminal, _):
        os.close(terminal)


def test_outlives_its_shell(folder: Path) -> None:
    """A node that was left behind at a terminal, since closed, reloads at SIGHUP like any other."""
    leave = ('set -m; "$@" >/dev/null 2>&1 & echo $! >id; '
             'until grep -qs "SDK gRPC on" log; do sleep 0.1; done')
    with at_terminal(folder, leave) as (terminal, shell):
        wait_until(lambda: not lives(shell), SAID_S, "the shell ends")
        os.close(terminal)
        node = int((folder / "id").read_text())
        os.kill(node, signal.SIGHUP)
        wait_until(lambda: "reloaded settings" in (folder / "log").read_text(), SAID_S,
                   "the node reads its settings again")
        os.kill(node, signal.SIGTERM)


# -- members --------------------------------------------------------------------


class LeavingMember(MockHandler):
    """Answers as a node whose member has gone between a refusal and the next question."""

    refused = False

    def do_GET(self) -> None:
        self.respond(200, b'{"confirmed":true,"members":[]}')

    def do_POST(self) -> None:
        if self.refused:
            self.respond(200, b'{"changed":true}')
        else:
            type(self).refused = True
            self.respond(409, b'{"message":"it is leaving"}')


def test_adds_a_member_that_has_just_left() -> None:
    """`member remove X; member add X` works whenever the removal ends."""
    with MockServer(LeavingMember) as node:
        added = ctl(f"member add 127.0.0.1:2 --node {node.address}")
    assert added.stdout == "127.0.0.1:2: join started\n", added


def test_reports_missing_members(cluster: Cluster) -> None:
    """Two of three are gone: the third says so, in musterctl, log and metrics."""
    left, *gone = cluster.nodes

    def all_well() -> bool:
        whole = ctl(f"member --node {left.address} list", None)
        return whole.returncode == 0 and not whole.stderr
    # Members hear of each other's readiness a moment later.
    wait_until(all_well, SAID_S, "musterctl has nothing to complain of", 0.2)
    begin = len(left.log_text())
    for node in gone:
        node.kill9()

    def is_reported() -> bool:
        shown = ctl(f"member list --node {left.address}")
        assert len(shown.stdout.splitlines()) == 4, shown
        return "partition 0 has no leader" in shown.stderr and all(
            f"{node.address} is DOWN since 20" in shown.stderr for node in gone)
    wait_until(is_reported, 40, "musterctl says who is missing", 0.2)
    said_after(left, begin, "had no leader for")
    leaderless = 'muster_raft_leaderless_seconds{partition="0"}'
    wait_until(lambda: metric(left, leaderless) > 0, SAID_S, "the metric rises", 0.1)
    gone[0].start()
    said_after(left, begin, "a leader again, after")
    wait_until(lambda: metric(left, leaderless) == 0, SAID_S, "the metric is 0 again", 0.1)


# -- limits ---------------------------------------------------------------------


def one_an_hour(kind: str = "intercept") -> str:
    return ('{"pointName": "ConfigQuery",\n "pointRule": {"maxCount": 1, "period": "HOURS", '
            f'"monitorType": "{kind}"}}}}\n')


def answers(node: Server) -> int:
    """To a read of a config that is not there."""
    return fetch("GET", node.url("/v1/cs/configs?dataId=no&group=no")).status


def test_rate_limits_are_read_from_files(folder: Path) -> None:
    """Rules that are there before the node, saved by any editor and changed while it runs. One
    that cannot be read stays as it was."""
    rules = folder / "data/tps"
    rules.mkdir(parents=True)
    (rules / "ConfigQuery").write_bytes(
        b"\xef\xbb\xbf" + one_an_hour().replace("\n", "\r\n").encode())
    (rules / "ConfigQuary").write_text(one_an_hour())
    with Server(name="operations-limits", data=folder / "data") as node:
        node.wait_for_log("tps/ConfigQuary: this rule has no effect")
        assert (answers(node), answers(node)) == (404, 503)
        refused = 'muster_limits_refused_total{point="ConfigQuery",kind="point"}'
        assert metric(node, refused) == 1

        def hup(text: str, expected: str) -> None:
            (rules / "ConfigQuery").write_text(text)
            reload(node, expected, "reloaded settings")

        hup('{"pointRule": {"maxCount": "many"}}', "tps/ConfigQuery: maxCount is not a whole")
        assert answers(node) == 503
        hup(one_an_hour("monitor"), "ConfigQuery 1 in 3600 s (monitor only)")
        assert (answers(node), answers(node)) == (404, 404)
        hup(one_an_hour(), "ConfigQuery 1 in 3600 s")
        assert (answers(node), answers(node)) == (404, 503)
        begin = len(node.log_text())
        (rules / "ConfigQuery").write_text(" \n")
        said_after(node, begin, "rate limit rules: none")  # without a signal
        wait_until(lambda: answers(node) == 404, SAID_S, "the limit is lifted")


# -- accounts ---------------------------------------------------------------------


def test_audit_log_outlives_kill() -> None:
    """Who changed what is known after kill -9, but for the last moment; and there is no audit
    log where nobody is asked who they are."""
    password = "Correct-horse-7"
    with Server(name="operations-audit", settings={"core.auth.enabled": "true"}) as node:
        fetch("POST", node.url("/v3/auth/user/admin"), form={"password": password}).ok()
        token = log_in(node, "nacos", password)

        def publish_some(count: int) -> None:
            for number in range(count):
                fetch("POST", node.url("/v1/cs/configs"), token=token,
                      form={"dataId": f"a{number}", "group": "g", "content": "hidden"}).ok()

        def recorded() -> int:
            url = node.url("/v3/console/audit/logs?operator=nacos&resource=g:config/a")
            page = fetch("GET", url, token=token).ok().json
            return int(page.get("data", page)["totalCount"])

        publish_some(50)
        assert recorded() == 50
        publish_some(50)
        node.kill9()
        node.start()
        assert 50 <= recorded() <= 100, recorded()
        lines = (node.data / "audit/audit.log").read_text()
        assert lines.count("public:g:config/a7\"") >= 1
        for secret in (password, token, "hidden"):
            assert secret not in lines and secret not in node.log_text()
    with Server(name="operations-no-audit") as node:
        assert node.stop() == 0
        assert not (node.data / "audit").exists()
