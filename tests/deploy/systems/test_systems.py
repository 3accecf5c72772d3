"""Muster on other systems than this one, in the roots that the steps have prepared."""

import base64
import os
import shlex
import subprocess
from collections.abc import Sequence
from functools import partial
from pathlib import Path

import pytest

from harness.support.api_nodes import MAX_WAIT_S
from harness.support.cluster import Cluster
from harness.support.consul_api import Api
from harness.support.server import ROOT, Server, wait_until

PROGRAMS = "home/user/muster/build/release"
LOGS = Path(os.environ.get("MUSTER_TEST_LOGS", ROOT / "build/test-logs"))
CONFIG = "/nacos/v1/cs/configs?dataId=d&group="
# It has only the instructions of the first ARM64 processors.
ARM_CPU = "cortex-a72"

README_EXAMPLE = """
tools/run --bind 127.0.0.1 --data "$(mktemp -d)" &
curl -fs --retry 600 --retry-delay 1 --retry-all-errors 127.0.0.1:8848/health/ready
curl -s 127.0.0.1:8848/nacos/v1/ns/instance -d serviceName=web -d ip=127.0.0.1 -d port=8081 \\
  -d ephemeral=false
curl -s '127.0.0.1:8500/v1/catalog/service/web?pretty' | grep 'ServicePort": 8081'
dig @127.0.0.1 -p 8600 +short web.service.consul SRV | grep '1 1 8081'
"""


@pytest.fixture
def root(system: str) -> Path:
    folder = (ROOT / "build/systems" / system).resolve()
    if os.geteuid() != 0 or not (folder / PROGRAMS).exists():
        pytest.skip("needs root, and a kernel that allows mount and network namespaces")
    return folder


def run_logged(name: str, command: Sequence[str | Path], **environment: str) -> None:
    log = LOGS / f"{name}.log"
    with log.open("wb") as output:
        done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                              env={**os.environ, **environment}, check=False)
    last_lines = log.read_text(errors="replace").splitlines()[-20:]
    assert done.returncode == 0, "\n".join([f"see {log}:", *last_lines])
    print(f"{name}: {last_lines[-1]}")


def run_inside(root: Path, name: str, user: str, command: str) -> None:
    run_logged(name, [ROOT / "tests/deploy/systems/enter", "--offline", root, user, command])


def launcher(root: Path, folder: Path, *prefix: str | Path) -> Path:
    """Returns a musterd that runs the root's program on this system, with musterctl beside it."""
    for name in ("musterd", "musterctl"):
        script = Path(folder, name)
        words = shlex.join(map(str, [*prefix, root / PROGRAMS / name]))
        script.write_text(f'#!/bin/sh\nexec {words} "$@"\n')
        script.chmod(0o755)
    return Path(folder, "musterd")


@pytest.mark.parametrize("system", ["debian-12", "debian-13"])
def test_tools_run_serves(root: Path) -> None:
    run_inside(root, "run", "user", README_EXAMPLE)


@pytest.mark.parametrize("system", ["debian-12", "debian-13"])
def test_tools_test_passes(root: Path) -> None:
    run_inside(root, "test", "user", "time tools/test")


@pytest.mark.parametrize("system", ["debian-13"])
def test_nodes_move_between_the_systems(root: Path, tmp_path: Path) -> None:
    """Each node's encrypted data moves to Debian 13 and back, while the others keep serving."""
    if "VERSION_CODENAME=bookworm" not in Path("/etc/os-release").read_text():
        pytest.skip("needs Debian 12 as the other system")
    libraries = next(root.glob("usr/lib/*/libc.so.6")).parent
    loader = next(libraries.glob("ld-linux-*.so.*"))
    written: list[str] = []

    def has_all(node: Server) -> bool:
        return all(Api(node.port).call("GET", CONFIG + name).text == name for name in written)

    def write_and_read(cluster: Cluster, through: Server) -> None:
        cluster.wait_all_up()
        for _ in range(20):
            name = f"c{len(written)}"
            Api(through.port).ok("POST", f"{CONFIG}{name}&content={name}")
            written.append(name)
        for node in cluster.nodes:
            wait_until(partial(has_all, node), MAX_WAIT_S, node.log_tail, 0.1)

    key = tmp_path / "key"
    key.touch(0o600)
    key.write_bytes(b"first: " + base64.b64encode(os.urandom(32)))
    with Cluster.on_loopback(3, settings={"config.encryption.key-file": key}) as cluster:
        write_and_read(cluster, cluster.nodes[0])
        own = cluster.nodes[0].binary
        for binary in (str(launcher(root, tmp_path, loader, "--library-path", libraries)), own):
            for node in cluster.nodes:
                node.binary = binary
                # The second start opens the table files that the first one has written.
                for _ in range(2):
                    node.restart()
                    write_and_read(cluster, node)


@pytest.mark.parametrize("system", ["debian-13"])
def test_released_data_opens_and_the_image_works(root: Path) -> None:
    """These suites need root. The fixtures were written on Debian 12."""
    run_inside(root, "as-root", "root", "CI=true tools/test --only upgrade --only container")


@pytest.mark.parametrize("system", ["arm64"])
def test_unit_tests_pass(root: Path) -> None:
    run_inside(root, "unit", "user", ". tools/lib/common.sh; . tools/lib/toolchain.sh; "
               f"QEMU_CPU={ARM_CPU} python3 tests/harness/support/ctest_counts.py "
               "build/release/tests")


@pytest.mark.parametrize("system", ["arm64"])
def test_nacos_sdks_work(root: Path, tmp_path: Path) -> None:
    musterd = launcher(root, tmp_path, root / "usr/bin/qemu-aarch64-static", "-cpu", ARM_CPU,
                       "-L", root)
    run_logged("clients", [ROOT / "tools/pytest", ROOT / "tests/clients/test_scenarios.py"],
               MUSTERD=str(musterd))
