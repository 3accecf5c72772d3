"""Runs the files of deploy/compose with Docker Compose, on podman's Docker API.

Third-party images cannot be pulled. So the service prometheus runs Debian's Prometheus, a listener
stands in for Jaeger, and Grafana's files are only checked against the Compose file.

Environment: DOCKER_COMPOSE = Docker Compose 2 or later (default: that of the step compose).
"""

import contextlib
import json
import os
import shutil
import subprocess
import tempfile
import textwrap
import urllib.parse
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from deploy.container import engine
from deploy.container.engine import CGROUP, IMAGE, Word, attempt, inspect, log_of, podman, run
from deploy.container.node import Node, status
from harness.support.commands import spawned
from harness.support.server import ROOT, wait_until
from system.monitoring.asking import ask
from system.monitoring.scraping import ALERTS, PROGRAMS, finds

COMPOSE = os.environ.get("DOCKER_COMPOSE") or ROOT / "build/compose/bin/docker-compose"
NODES = [Node(f"muster-cluster-muster-{number}-1", 8838 + 10 * number) for number in (1, 2, 3)]
STAND_INS: dict[str, dict[str, Any]] = {
    "prometheus": {"image": IMAGE, "user": "65534", "entrypoint": ["/programs/prometheus"],
                   # Its own image has this folder, with that owner.
                   "volumes": [f"{PROGRAMS}:/programs:ro",
                               {"type": "tmpfs", "target": "/prometheus"}]},
    "jaeger": {"image": IMAGE, "entrypoint": ["sh", "-c", "exec nc -ll -p 4318 -e "
                                              "sh -c 'head -1 >/proc/1/fd/1'"]}}

pytestmark = pytest.mark.skipif(
    not shutil.which(COMPOSE),
    reason="Docker Compose is missing; set DOCKER_COMPOSE, or install micromamba")


class Project:
    """A copy of a folder of deploy/compose, which keeps its relative paths."""

    def __init__(self, scratch: Path, name: str) -> None:
        for part in ("compose", "monitoring"):
            shutil.copytree(ROOT / "deploy" / part, scratch / "deploy" / part,
                            ignore=shutil.ignore_patterns(".env", "secrets"))
        self.folder = scratch / "deploy/compose" / name
        self.command: list[Word] = [COMPOSE, "--project-directory", self.folder, "--file",
                                    self.folder / "compose.yaml"]

    def compose(self, *arguments: Word) -> str:
        return run(*self.command, *arguments)

    def model(self) -> Any:
        return json.loads(self.compose("--profile", "monitoring", "config", "--format=json"))

    def secret(self, name: str) -> str:
        return (self.folder / "secrets" / name).read_text().strip()

    def adapt_to_the_test(self) -> None:
        services = {name: {"cgroup_parent": CGROUP, **STAND_INS.get(name, {})}
                    for name in self.model()["services"]}
        (self.folder / "test.json").write_text(json.dumps({"services": services}))
        self.command += ["--file", self.folder / "test.json"]

    def up(self, *services: str) -> None:
        """Meanwhile runs the health checks, as Docker would."""
        # With this podman, Compose would otherwise replace containers that have not changed.
        options = ("--detach", "--pull=never", "--no-build", "--no-recreate")
        with tempfile.TemporaryFile("w+") as output, spawned(
                [*self.command, "up", *options, *services], stdout=output,
                stderr=output) as process:
            def has_ended() -> bool:
                with contextlib.suppress(subprocess.TimeoutExpired):
                    return process.wait(2) is not None
                engine.is_healthy(NODES[0].container)
                return False
            wait_until(has_ended, engine.DEADLINE_S, "docker compose up ends")
            output.seek(0)
            assert process.returncode == 0, output.read()


@contextlib.contextmanager
def project(name: str) -> Iterator[Project]:
    with tempfile.TemporaryDirectory() as scratch:
        try:
            yield Project(Path(scratch), name)
        finally:
            for container in podman("ps", "--all", "--format={{.Names}}").split():
                engine.keep_log(container)
            podman("rm", "--all", "--force", "--time=0")
            podman("volume", "rm", "--all")


@pytest.fixture(scope="module", autouse=True)
def docker_api(container_engine: None) -> Iterator[None]:
    engine.load(ROOT / "build/container/image.tar")
    socket = Path("/run/podman.sock")
    # The user's own Docker settings must not apply. This /run is private to the suite.
    Path("/run/config.json").write_text("{}")
    os.environ.pop("DOCKER_CONTEXT", None)
    os.environ.update(DOCKER_HOST=f"unix://{socket}", DOCKER_CONFIG="/run", MUSTER_IMAGE=IMAGE,
                      MUSTER_TRACE_RATIO="1")
    with spawned(["podman", "system", "service", "--time=0", f"unix://{socket}"],
                 stderr=subprocess.DEVNULL):
        wait_until(socket.exists, engine.DEADLINE_S, "podman's socket")
        yield


def published_addresses(model: Any) -> set[str]:
    return {port.get("host_ip", "all") for service in model["services"].values()
            for port in service.get("ports", ())}


def test_one_node_keeps_its_data() -> None:
    with project("single") as single:
        assert published_addresses(single.model()) == {"127.0.0.1"}
        single.adapt_to_the_test()
        node = Node("muster-muster-1")
        single.up()
        node.wait_ready()
        node.publish("a", "kept")
        single.compose("down")
        single.up()
        node.wait_ready()
        assert node.get("a").text == "kept"


def test_secrets_are_generated() -> None:
    with project("cluster") as one, project("cluster") as other:
        done = attempt(*one.command, "config")
        assert done.returncode != 0 and "run ./make-secrets first" in done.stderr, done
        for each in (one, other):
            run(each.folder / "make-secrets")
        names = list(one.model()["secrets"])
        values = [each.secret(name) for each in (one, other) for name in names]
        assert len(set(values)) == len(values) == 8
        run(one.folder / "make-secrets")
        assert [one.secret(name) for name in names] == values[:4]
        assert (one.folder / "secrets").stat().st_mode & 0o077 == 0


def read_yaml(path: str) -> Any:
    """Compose serves as the parser, because it returns extension fields unchanged."""
    text = "name: yaml\nservices: {}\nx-file:\n" + textwrap.indent(Path(path).read_text(), "  ")
    return json.loads(run(COMPOSE, "--file=-", "config", "--format=json", stdin=text))["x-file"]


def test_monitoring_files_fit_together() -> None:
    with project("cluster") as cluster:
        run(cluster.folder / "make-secrets")
        model = cluster.model()
        assert published_addresses(model) == {"127.0.0.1"}
        grafana = model["services"]["grafana"]
        files = {each["target"]: each["source"] for each in grafana["volumes"]}
        sources = read_yaml(files["/etc/grafana/provisioning/datasources/muster.yml"])
        assert [each["type"] for each in sources["datasources"]] == ["prometheus", "jaeger"]
        for source in sources["datasources"]:
            url = urllib.parse.urlsplit(source["url"])
            assert url.port in [each["target"] for each in model["services"][url.hostname]["ports"]]
        dashboards = read_yaml(files["/etc/grafana/provisioning/dashboards/muster.yml"])
        [provider] = dashboards["providers"]
        dashboard = Path(files[f"{provider['options']['path']}/muster.json"])
        assert json.loads(dashboard.read_text())["title"] == "Muster"
        assert grafana["environment"]["GF_SECURITY_ADMIN_PASSWORD__FILE"] == (
            f"/run/secrets/{grafana['secrets'][0]['source']}")


def address_of(node: Node) -> str:
    [network] = inspect(node.container)["NetworkSettings"]["Networks"].values()
    return network["IPAddress"]


def wait_for_members(cluster: Project) -> None:
    """Every node is ready, and sees three members that are up."""
    def sees_all(node: Node) -> bool:
        answer = ask(node.port, "/nacos/v1/core/cluster/nodes", node.headers)
        return answer.status == 200 and sorted(
            (each["address"], each["state"]) for each in answer.json["data"]) == [
                (f"muster-{number}:8848", "UP") for number in (1, 2, 3)]
    for node in NODES:
        node.wait_ready()
    for node in NODES:
        node.log_in(cluster.secret("admin-password"))
        node.wait(partial(sees_all, node), "three members are up")


def monitoring_works(cluster: Project) -> None:
    cluster.up("prometheus", "jaeger")
    prometheus = Node("muster-cluster-prometheus-1", 9090)
    prometheus.wait(lambda: status(9090, "/-/ready") == 200, "ready")
    prometheus.wait(lambda: finds(9090, "sum(muster_serving) == 3"), "three nodes are scraped")
    [group] = ask(9090, "/api/v1/rules").json["data"]["groups"]
    assert len(group["rules"]) == ALERTS.read_text().count("- alert:")
    jaeger = Node("muster-cluster-jaeger-1")

    def is_traced() -> bool:
        NODES[0].get("before")
        return "POST /v1/traces" in log_of(jaeger.container)
    jaeger.wait(is_traced, "traces arrive")
    # A later start works even if the administrator's password has changed.
    file = cluster.folder / "secrets/admin-password"
    password = file.read_text()
    file.write_text("Outdated-1")
    podman("start", "--attach", "muster-cluster-metrics-user-1")
    file.write_text(password)


def test_three_nodes_survive_failures() -> None:
    first, second, third = NODES
    with project("cluster") as cluster:
        run(cluster.folder / "make-secrets")
        cluster.adapt_to_the_test()
        cluster.up()
        wait_for_members(cluster)
        assert status(first.port, "/metrics") in (401, 403)
        first.publish("before", "1")
        monitoring_works(cluster)

        old_address = address_of(second)
        cluster.compose("kill", "muster-2")
        third.publish("during", "2")
        podman("run", "--detach", "--cgroup-parent", CGROUP, "--network=muster-cluster_default",
               f"--ip={old_address}", "--name=old-address", IMAGE, "sleep", "inf")
        cluster.up("muster-2")
        assert address_of(second) != old_address
        wait_for_members(cluster)
        second.wait_content("during", "2")

        engine.keep_log(first.container)
        podman("rm", "--force", "--time=0", "--depend", first.container)
        podman("volume", "rm", "muster-cluster_muster-1")
        cluster.up("muster-1")
        wait_for_members(cluster)
        first.wait_content("before", "1")
        first.wait_content("during", "2")

        # Only the two nodes that came back can now form a majority.
        cluster.compose("kill", "muster-3")
        first.publish("after", "3")
        second.wait_content("after", "3")
