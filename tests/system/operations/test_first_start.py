"""What containers rely on: seeded configs, secret files, musterctl health and a memory limit."""

import json
import signal
import socket
from contextlib import ExitStack, closing
from pathlib import Path

import pytest

from harness.support.cluster import Cluster
from harness.support.commands import attempt
from harness.support.http_client import fetch
from harness.support.server import PortFamily, Server, wait_until
from system.ldap.certificates import Authority
from system.operations.command_line import MUSTERD, TIMEOUT_S, ctl

APP = "public/DEFAULT_GROUP/app.yml"
DB = "prod/shop/db.properties"


def fill(folder: Path, files: dict[str, str | bytes]) -> None:
    for path, content in files.items():
        file = folder / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content.encode() if isinstance(content, str) else content)


def new_node(stack: ExitStack, seed: Path | None = None) -> Server:
    return stack.enter_context(closing(Server(
        ready_s=TIMEOUT_S, args=["--storage.partitions=2"],
        env={"MUSTER_CONFIG_SEED_DIR": str(seed or "")})))


def config(node: Server, path: str, method: str = "GET", **more: str) -> str | None:
    names = dict(zip(("tenant", "group", "dataId"), path.split("/"), strict=True))
    response = fetch(method, node.url("/v1/cs/configs"), query=names | more)
    return None if response.status == 404 else response.ok().text


def test_a_config_map_is_seeded_once(folder: Path, stack: ExitStack) -> None:
    version = "..2026_01_01"
    fill(folder, {f"{version}/{APP}": "a: 1\n", f"{version}/{DB}": "user=é\r\n",
                  f"{version}/prod/.metadata.yml": "x", ".gitkeep": ""})
    (folder / "..data").symlink_to(version)
    for space in ("public", "prod"):
        (folder / space).symlink_to(f"..data/{space}")
    node = new_node(stack, folder).start()
    assert (config(node, APP), config(node, DB)) == ("a: 1\n", "user=é\n")
    assert json.loads(config(node, APP, show="all") or "")["type"] == "yaml"
    assert "prod" in ctl(f"namespace list --node {node.address}").stdout
    for path in (APP, DB):
        config(node, path, "DELETE")
    (folder / "misplaced").write_text("x")
    node.restart()
    assert (config(node, APP), config(node, DB)) == (None, None)


def test_only_the_first_start_names_the_next_steps(stack: ExitStack) -> None:
    console = PortFamily()
    stack.callback(console.release)
    node = stack.enter_context(Server(settings={"console.port": console.port}))
    node.wait_for_log("read the manual")
    before, _, steps = node.log_text().partition("Next steps:")
    assert "exposure" in before and "exposure" not in steps
    assert node.address in ctl(steps.split("musterctl ")[1].splitlines()[0]).stdout
    url = steps.split("console: ")[1].split()[0]
    assert f":{console.port}/" in fetch("GET", url).headers["Location"]
    node.restart().stop()
    assert node.log_text().count("Next steps:") == 1


def test_a_missing_seed_is_not_imported_later(folder: Path, stack: ExitStack) -> None:
    fill(folder, {f"later/{APP}": "a: 1"})
    node = new_node(stack, folder / "seed").start()
    (folder / "later").rename(folder / "seed")
    assert config(node.restart(), APP) is None


def test_the_seed_is_read_as_apply_reads_it(folder: Path, stack: ExitStack) -> None:
    options = "\ufeffdescription: The database\r\napp: shop\r\ntags: [a, b]\r\ntype: text\r\n"
    fill(folder, {DB: "\ufeffpool=5\r\n", f"{DB}.nacos.yaml": options, f"{DB}.bak": "pool=4",
                  APP: "a: 1\r\n", f"{APP}.nacos.yml": "verbatim: true", f"{APP}~": "",
                  "README.md": "x", "empty/.gitkeep": ""})
    node = new_node(stack, folder).start()
    assert [config(node, path) for path in (DB, APP, f"{DB}.bak", f"{DB}.nacos.yaml")] == [
        "pool=5\n", "a: 1\r\n", None, None]
    assert all(f"{name} is ignored" in node.log_text() for name in ("README.md", f"{DB}.bak"))
    assert "empty" in ctl(f"namespace list --node {node.address}").stdout
    ctl(f"apply --nacos -f {folder} --prune --check --node {node.address}")


def test_what_only_apply_refuses_still_seeds(folder: Path, stack: ExitStack) -> None:
    configs = {"alone.nacos.yaml": "a: 1", "b": "2", "b.nacos.yaml": "server: x", "c": "3",
               "merged": "<<<<<<< a\n>>>>>>> b\n", "mark": "\ufeff", "n" * 255: "long"}
    files = {**configs, "c.nacos.yaml": "description: " + "x" * 200}
    fill(folder, {f"outside/{name}": text for name, text in files.items()})
    (folder / "seed/public").mkdir(parents=True)
    (folder / "seed/public/G").symlink_to(folder / "outside")
    node = new_node(stack, folder / "seed").start()
    assert {name: config(node, f"public/G/{name}") for name in configs} == configs
    assert "b.nacos.yaml: unknown key 'server'" in node.log_text()


@pytest.mark.parametrize(("path", "content", "reason"), [
    ("app.yml", "a", "is misplaced"), ("public/app.yml", "a", "is misplaced"),
    ("public/g/a b", "a", "invalid name"), ("public/g/a", "\n", "a config cannot be empty"),
    ("public/g/a", b"\xff", "line 1 is not UTF-8"),
    ("public/g/a", "a" * 11, "is larger than"),
    ("public/g/a.json", "{", "is not valid json")])
def test_an_invalid_seed_names_the_file(folder: Path, path: str, content: str | bytes,
                                        reason: str) -> None:
    fill(folder, {path: content})
    done = attempt(MUSTERD, "--check-config", f"--config.seed-dir={folder}",
                   "--config.maxContent=10", "--core.config.plugin.fileformatcheck.enabled=true",
                   code=2, cwd=folder, env={}, timeout_s=TIMEOUT_S)
    assert f"{folder / path}: {reason}" in done.stderr, done


def test_an_invalid_seed_stops_the_start(folder: Path, stack: ExitStack) -> None:
    fill(folder, {APP: "a: 1", DB: ""})
    node = new_node(stack, folder).start(wait=False)
    assert node.process.wait(TIMEOUT_S) == 2 and "cannot be empty" in node.log_text()
    (folder / DB).unlink()
    assert config(node.start(), APP) == "a: 1"


def test_a_killed_import_is_completed(folder: Path, stack: ExitStack) -> None:
    fill(folder, {f"public/g/{i}": "x" for i in range(1000)})
    node = new_node(stack, folder).start(wait=False)
    wait_until(lambda: "seed-dir: importing" in node.log_text(), TIMEOUT_S, "the import", 0.002)
    node.kill9()
    found = config(node.start(), "public//", search="blur", pageNo="1", pageSize="1")
    assert json.loads(found or "")["totalCount"] == 1000, found


def start_cluster(nodes: list[Server]) -> None:
    first = Cluster(nodes).nodes[0].start(wait=False)
    wait_until(lambda: "is not ready: the node is starting: waiting" in ctl(
        f"health --node {first.address}", 1).stderr, TIMEOUT_S, "a reason", 0.1)
    first.kill9()
    for node in nodes:
        node.start(wait=False)


def test_three_nodes_share_a_seed(folder: Path, stack: ExitStack) -> None:
    fill(folder, {APP: "a: 1", DB: "b=2"})
    nodes = [new_node(stack, folder) for _ in range(3)]
    start_cluster(nodes)
    for node in nodes:
        node.wait_ready()
        assert (config(node, APP), config(node, DB)) == ("a: 1", "b=2")


def test_a_node_that_joins_seeds_nothing(folder: Path, stack: ExitStack) -> None:
    fill(folder, {APP: "a: 1"})
    first, late = new_node(stack), new_node(stack, folder)
    Cluster([first], spares=[late]).start()
    ctl(f"member add {late.address} --node {first.address}")
    assert config(late.start(), APP) is None
    assert "ignored, because the cluster is not new" in late.log_text()


def test_a_password_file_and_no_home(folder: Path, stack: ExitStack) -> None:
    password = "Se${cr}et-12345"
    fill(folder, {"password": f"\ufeff{password}\r\n", f"seed/{APP}": "a: 1"})
    node = new_node(stack, folder / "seed")
    node.env |= {"MUSTER_SECURITY_INITIAL_ADMIN_PASSWORD_FILE": str(folder / "password"),
                 "MUSTER_SECURITY_MODE": "strict"}
    node.start()
    at = {"MUSTER_ADDR": node.address, "HOME": "/dev/null"}
    ctl("health", 0, "", **at)
    wait_until(lambda: ctl("login --print-token", None, password, **at).returncode == 0,
               TIMEOUT_S, "the administrator exists", 1)
    assert "--print-token" in ctl("login", 1, password, **at).stderr
    token = ctl("login --print-token", 0, password, **at).stdout.strip()
    assert ctl("config get app.yml", 0, "", MUSTER_TOKEN=token, **at).stdout == "a: 1"
    assert "et-12345" not in node.log_text()


def test_health_finds_the_local_node(folder: Path) -> None:
    own = Authority(folder, "ca").signs("node", "DNS:muster.example")
    with closing(Server(host="127.0.0.2", env={
            "MUSTER_TLS_CERT": str(own), "MUSTER_TLS_KEY": str(own.with_suffix(".key")),
            "MUSTER_TLS_COMPATIBILITY": "false"})) as node:
        given = node.env | {"NACOS_APPLICATION_PORT": str(node.port),
                            "MUSTER_SERVER_ADDRESS": node.host,
                            "MUSTER_LOG_LEVEL": "invalid", "NACOS_AUTH_TOKEN_FILE": "/missing"}
        assert node.address in ctl("health", 1, "", **given).stderr
        node.start(wait=False)
        wait_until(lambda: ctl("health", None, "", **given).returncode == 0, TIMEOUT_S,
                   "the node is ready", 0.1)


def test_sigterm_ends_a_slow_startup() -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent, ExitStack() as stack:
        node = new_node(stack)
        node.args += ["--core.member.lookup.type=address-server", "--core.address-server.retry=100",
                      "--address.server.domain=127.0.0.1",
                      f"--address.server.port={silent.getsockname()[1]}"]
        node.start(wait=False)
        silent.settimeout(TIMEOUT_S)
        stack.enter_context(silent.accept()[0])
        node.process.send_signal(signal.SIGTERM)
        assert node.process.wait(TIMEOUT_S) == 0, node.log_tail()


def test_a_small_node_takes_the_largest_config() -> None:
    with Server(ready_s=TIMEOUT_S,
                args=["--limits.memory=256MB", "--limits.fit-request-sizes=true"]) as node:
        assert "memory limit 256 MiB (limits.memory); config cache 6 MiB" in node.log_text()
        assert "exceeds the memory limit" not in node.log_text()
        content = "x" * (3 << 20)
        ctl(f"config put big --node {node.address}", 0, content)
        assert config(node, "public/DEFAULT_GROUP/big") == content
        assert str(3 << 20) in ctl(f"config put big --node {node.address}", 1, content + "x").stderr


def test_caches_beyond_the_memory_limit_are_reported() -> None:
    with Server(ready_s=TIMEOUT_S,
                args=["--limits.memory=256MB", "--limits.response-cache-size=1GB"]) as node:
        assert "exceeds the memory limit of 256 MiB" in node.log_text(), node.log_tail()
