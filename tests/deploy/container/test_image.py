"""Checks the container image with podman.

Environment: MUSTER_TEST_IMAGE = the image's archive (default build/container/image.tar).
"""

import base64
import contextlib
import os
import secrets
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from clients.support import sdks
from clients.support.context import Context
from clients.support.scenarios import ALONE
from deploy.container import engine
from deploy.container.engine import CGROUP, IMAGE, Word, attempt, inspect, log_of, podman
from deploy.container.node import Node, status
from harness.support.server import ROOT
from system.monitoring.asking import PASSWORD, ask, value_in

SIZE_MAX = 160_000_000
USER = 10001
RUN = ("run", "--cgroup-parent", CGROUP, "--read-only", "--read-only-tmpfs=false", "--cap-drop=all",
       "--security-opt=no-new-privileges")
OFFLINE = (*RUN, "--rm", "--network=none")
PORTS = [f"--publish=127.0.0.1:{port}:{port}" for port in (8848, 9848, 8080, 8081)]


@pytest.fixture(scope="module", autouse=True)
def loaded_image(container_engine: None) -> None:
    engine.load(os.environ.get("MUSTER_TEST_IMAGE") or ROOT / "build/container/image.tar")


@contextlib.contextmanager
def container(name: str, *options: Word, port: int = 8848) -> Iterator[Node]:
    podman(*RUN, "--detach", "--name", name, *options, IMAGE)
    with engine.removed_afterwards(name):
        yield Node(name, port)


@contextlib.contextmanager
def serving(name: str, *options: Word) -> Iterator[Node]:
    with container(name, *PORTS, *options) as node:
        node.wait_ready()
        yield node


@contextlib.contextmanager
def folder_with(files: dict[str, str], owner: int = 0) -> Iterator[Path]:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for path, text in files.items():
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).write_text(text)
        for each in (folder, *folder.rglob("*")):
            each.chmod(0o755 if each.is_dir() else 0o644)
        os.chown(folder, owner, 0)
        yield folder


def variables(**values: str) -> list[str]:
    return [f"--env={name}={value}" for name, value in values.items()]


def summary(*words: Word) -> dict[str, str]:
    """The lines of --check-config, by their first word."""
    lines = podman(*OFFLINE, *words, "--check-config").splitlines()
    return {line.split()[0]: line.partition(" ")[2].strip() for line in lines if line.strip()}


def test_size_user_ports_and_labels() -> None:
    image = inspect(IMAGE)
    print(f"the image has {image['Size'] / 1e6:.0f} MB")
    assert image["Size"] <= SIZE_MAX, image["Size"]
    config = image["Config"]
    assert config["User"] == f"{USER}:{USER}"
    assert list(config["Volumes"]) == ["/var/lib/muster"]
    assert {"8848/tcp", "9848/tcp", "9849/tcp", "8080/tcp"} <= set(config["ExposedPorts"])
    labels = {name.removeprefix("org.opencontainers.image."): value
              for name, value in config["Labels"].items()}
    assert labels["title"] == "Muster" and labels["licenses"] == "Apache-2.0", labels
    version = podman(*OFFLINE, IMAGE, "musterctl", "--version")
    assert labels["version"] in version.split() and labels["revision"] in version, (labels, version)


def test_files_needed_at_run_time() -> None:
    podman(*OFFLINE, "--image-volume=ignore", IMAGE, "sh", "-exc", """
        test "$(stat -c '%u %g %a' /var/lib/muster /home/nacos/data | uniq)" = '10001 0 770'
        test "$(TZ=Asia/Shanghai date +%z)" = +0800
        grep -q 'BEGIN CERTIFICATE' /usr/lib/ssl/cert.pem
        ls /usr/lib/*/ossl-modules/legacy.so /usr/lib/*/gconv/GBK.so /usr/lib/*/gconv/gconv-modules
        ls /usr/lib/*/libmariadb3/plugin/caching_sha2_password.so
        ls /usr/share/doc/muster/LICENSE /usr/share/doc/libssl3*/copyright
        grep -q '^rocksdb=' /usr/share/doc/muster/THIRD-PARTY-LICENSES.txt
        grep -q '^Version: ' /var/lib/dpkg/status.d/libssl3*
        test -z "$(find /etc /usr -perm -4000)"
        """)


def test_serves_without_settings_and_keeps_its_data() -> None:
    volume = "--volume=plain:/var/lib/muster"
    with serving("first", volume) as node:
        assert engine.is_healthy("first")
        process = podman("exec", "first", "cat", "/proc/1/status").split()
        assert process[1] == "musterd" and process[process.index("Uid:") + 1] == str(USER), process
        assert status(8081, "/") == 200
        podman("exec", "--interactive", "first", "musterctl", "config", "put", "a", stdin="kept")
        podman("stop", f"--time={engine.DEADLINE_S}", "first")
        assert inspect("first")["State"]["ExitCode"] == 0, log_of("first")
    with serving("second", volume) as node:
        assert node.get("a").text == "kept"


def test_is_unhealthy_while_it_waits_to_join() -> None:
    token = variables(MUSTER_CLUSTER_JOIN_TOKEN=secrets.token_hex(16))
    podman(*RUN, "--detach", "--name=waiting", *PORTS, *token, IMAGE, "--join", "127.0.0.1:1")
    with engine.removed_afterwards("waiting"):
        Node("waiting").wait(lambda: status(8848, "/health/live") == 200, "live")
        assert not engine.is_healthy("waiting")


def test_java_sdk_with_256_mib() -> None:
    with (serving("small", "--memory=256m", "--memory-swap=256m") as node,
          sdks.running("java3", node.address) as adapter):
        for name in ("publish-get-remove", "big-value", "register-deregister", "subscribe"):
            ALONE[name](Context("java3", adapter, node, name))
        assert value_in(ask(8848, "/metrics").text, "muster_memory_limit_bytes") == 256 << 20


def test_secret_files_seeding_and_any_user_id() -> None:
    with (folder_with({"password": f"{PASSWORD}\n"}) as secret,
          folder_with({"public/DEFAULT_GROUP/app.yml": "a: 1\n"}) as seed,
          serving("seeded", "--user=1000650000:0", f"--volume={secret}:/run/secrets:ro",
                  f"--volume={seed}:/etc/muster/seed:ro",
                  # RUN makes this read-only in Podman 5. Docker and Kubernetes never do.
                  "--tmpfs=/dev/shm:mode=1777",
                  *variables(MUSTER_SECURITY_MODE="strict",
                             MUSTER_SECURITY_INITIAL_ADMIN_PASSWORD_FILE="/run/secrets/password"),
                  ) as node):
        assert engine.is_healthy("seeded")
        assert node.get("app.yml").status == 403
        node.log_in(PASSWORD)
        node.wait_content("app.yml", "a: 1\n")
        assert "a: 1" in podman("exec", "seeded", "sh", "-c",
                                "musterctl login </run/secrets/password && "
                                "musterctl config get app.yml")
        assert PASSWORD not in log_of("seeded")


def test_nacos_variables_and_paths() -> None:
    settings = variables(
        MODE="standalone", PREFER_HOST_MODE="hostname", JVM_XMX="1g", NACOS_AUTH_ENABLE="true",
        NACOS_AUTH_TOKEN=base64.b64encode(secrets.token_bytes(32)).decode(),
        NACOS_AUTH_IDENTITY_KEY="server", NACOS_AUTH_IDENTITY_VALUE=secrets.token_hex(16))
    properties = {"application.properties": "server.tomcat.accesslog.enabled=true\n"}
    with folder_with(properties) as conf, folder_with({}, USER) as logs:
        options = [*settings, "--volume=nacos:/home/nacos/data",
                   f"--volume={conf}/application.properties:/home/nacos/conf/application.properties"]
        with serving("nacos", *options, f"--volume={logs}:/home/nacos/logs") as node:
            assert status(8080, "/") == 200
            assert node.get("a").status == 403
            ask(8848, "/nacos/v3/auth/user/admin", form={"password": PASSWORD})
            node.log_in(PASSWORD)
            node.publish("a", "kept")
            node.wait(lambda: (logs / "muster.log").exists() and any(logs.glob("access*")),
                      "log files")
        # The engine creates a missing host folder for root, which must not stop the node.
        os.chown(logs, 0, 0)
        with serving("nacos-again", *options, f"--volume={logs}:/home/nacos/logs") as node:
            node.log_in(PASSWORD)
            assert node.get("a").text == "kept"
            assert "cannot write to /home/nacos/logs" in log_of("nacos-again")
            podman("exec", "nacos-again", "muster-entrypoint", "--reset-password", "nacos")


def test_nacos_cluster() -> None:
    names = ("nacos1", "nacos2", "nacos3")
    settings = variables(PREFER_HOST_MODE="hostname",
                         NACOS_SERVERS=" ".join(f"{name}:8848" for name in names),
                         MUSTER_CLUSTER_JOIN_TOKEN="a-shared-secret-for-this-test")
    podman("network", "create", "nacos")
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(container(name, "--network=nacos", "--hostname", name,
                                               f"--publish=127.0.0.1:{port}:8848", *settings,
                                               port=port))
                 for name, port in zip(names, (8848, 8858, 8868), strict=True)]
        for node in nodes:
            node.wait_ready()
        nodes[0].publish("a", "shared")
        nodes[2].wait_content("a", "shared")


def test_nacos_pods_do_not_run_alone() -> None:
    finder = variables(SERVICE_NAME="nacos-headless", DOMAIN_NAME="cluster.local")
    for settings, cause in ((finder, "no members are configured"),
                            (variables(NACOS_REPLICAS="3"), "no members are configured"),
                            ([*finder, "--env=MODE=cluster"], "there is no member list")):
        done = engine.attempt("podman", *OFFLINE, *settings, IMAGE)
        assert done.returncode == 2 and cause in done.stderr, done
    for settings in (variables(MODE="standalone"), variables(NACOS_REPLICAS="1")):
        assert summary(*finder, *settings, IMAGE)["members"] == "none configured"
    joining = variables(MODE="cluster", MUSTER_CLUSTER_JOIN="127.0.0.1",
                        MUSTER_CLUSTER_BOOTSTRAP_EXPECT="3",
                        MUSTER_CLUSTER_JOIN_TOKEN="a-shared-secret-for-this-test")
    assert "3 needed" in summary(*finder, *joining, IMAGE)["members"]


def test_temporary_storage_is_reported() -> None:
    for options, place in (((), "in an anonymous volume"),
                           (("--image-volume=ignore", "--read-only=false"),
                            "in the container's own file system"),
                           (("--volume=kept:/var/lib/muster",), "")):
        with serving("storage", *options):
            for text in (log_of("storage"), podman("exec", "storage", "musterctl", "status")):
                assert (f"is {place}, so its data is lost" in text if place
                        else "its data is lost" not in text), text


def test_console_port_avoids_other_settings() -> None:
    standalone = ("--env=MODE=standalone", IMAGE)
    assert summary(*standalone, "--apollo.enabled=true")["console"].endswith(":8081")
    assert summary("--env=NACOS_CONSOLE_PORT=8082", *standalone)["console"].endswith(":8082")


def test_settings_files_are_found() -> None:
    with folder_with({"application.yml": "batata:\n  server:\n    main:\n      port: 8849\n",
                      "cluster.conf": "127.0.0.1:8848\n127.0.0.1:8858\n"}) as conf:
        found = summary(f"--volume={conf}/application.yml:/app/conf/application.yml",
                        "--volume=batata:/app/data", IMAGE)
        assert ":8849/" in found["HTTP"] and found["data"] == "/app/data", found
        found = summary(f"--volume={conf}/cluster.conf:/home/nacos/conf/cluster.conf", IMAGE,
                        "--bind", "127.0.0.1")
        assert found["members"] == "127.0.0.1:8848, 127.0.0.1:8858", found
        assert found["file"] == "/etc/muster/application.yml", found
        found = summary(f"--volume={conf}:/own", IMAGE, "musterd", "--config",
                        "/own/application.yml")
        assert found["file"] == "/own/application.yml", found


def test_data_folder_of_root_is_explained() -> None:
    with folder_with({}) as data:
        done = attempt("podman", *OFFLINE, f"--volume={data}:/home/nacos/data", IMAGE)
        # The manual's remedy.
        podman("run", "--cgroup-parent", CGROUP, "--rm", "--network=none", "--user=0",
               f"--volume={data}:/data", IMAGE, "chown", "-R", str(USER), "/data")
        assert data.stat().st_uid == USER
    assert done.returncode == 2, done
    assert "/home/nacos/data" in done.stderr and f"chown -R {USER}" in done.stderr, done.stderr
