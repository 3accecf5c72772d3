"""Follows the manual with the real image on a complete cluster."""

import json
import os
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

import pytest

from deploy.helm.load import Load, stored_configs
from deploy.helm.release import DEADLINE_S, Release, request
from harness.kubernetes import complete, isolation, programs
from harness.kubernetes.complete import IPV4, IPV6, CompleteCluster
from harness.kubernetes.control_plane import LOGS, ControlPlane
from harness.support.server import ROOT, wait_until
from system.cluster.network import missing_for_namespaces

IMAGE = Path(os.environ.get("MUSTER_TEST_IMAGE") or ROOT / "build/container/image.tar")
VALUES = {"image": {"repository": "localhost/muster", "tag": "test"}}
SECONDS_MAX = 1100


class Installed(Release):
    """Clients use the Service's IP address, and no stand-in reports problems."""

    def __init__(self, control: ControlPlane, namespace: str, secret: str) -> None:
        self.control, self.namespace, self._secret = control, namespace, secret
        self.values, self._token = dict(VALUES), ""
        control.create_namespace(namespace)

    def __exit__(self, *_: object) -> None:
        for name, command in {"events": ["get", "events"], "pods": [
                "logs", "--prefix", "--tail=300", "-lapp.kubernetes.io/name=muster"]}.items():
            (LOGS / f"{self.namespace}-{name}.log").write_text(
                self.control.attempt("kubectl", "-n", self.namespace, *command).stdout)

    def secret(self, name: str = "") -> dict[str, str]:
        return super().secret(name or self._secret)

    def endpoints(self) -> list[str]:
        return self.get("services", "muster")["spec"]["clusterIPs"]

    def wait(self, condition: Callable[[], object], what: str | Callable[[], str]) -> None:
        wait_until(condition, DEADLINE_S, what, 0.5)

    def ready_pods(self) -> set[str]:
        return {name for name, pod in self.pods().items()
                if "deletionTimestamp" not in pod["metadata"]
                and any(each["type"] == "Ready" and each["status"] == "True"
                        for each in pod["status"].get("conditions", []))}


def check_upgrade(release: Installed, upgrade: Callable[[], object]) -> Load:
    """Every pod restarts, and the Service refuses no connection."""
    before = release.uids()
    with Load(release) as load:
        upgrade()
        load.progress()
    assert not before.items() & release.uids().items(), "a pod was not restarted"
    assert not load.refused, f"{load.refused} connections were refused"
    load.verify()
    return load


def check_lost_majority(release: Installed, load: Load) -> None:
    """Two pods cannot be scheduled again. The third serves reads, and cannot be evicted."""
    release.kubectl("cordon", isolation.HOST_NAME)
    release.kubectl("delete", "pod", "muster-1", "muster-2")
    last = release.pods()["muster-0"]["status"]["podIP"]
    release.wait(lambda: "no leader" in request(last, 8848, "GET", "/health/ready", {})[1],
                 "the last pod has no leader")
    # The drain keeps trying for longer than a failing probe would need to take effect.
    drain = release.control.attempt(
        "kubectl", "drain", isolation.HOST_NAME, "--timeout=15s",
        "--pod-selector=app.kubernetes.io/component=server")
    assert drain.returncode and "disruption budget" in drain.stderr, drain
    assert release.ready_pods() == {"muster-0"}, release.ready_pods()
    for address in release.endpoints():
        assert set(load.configs) <= stored_configs(address, 8848, release.credentials()).keys()
    release.kubectl("uncordon", isolation.HOST_NAME)
    release.wait(lambda: len(release.ready_pods()) == 3, "all pods are ready again")


def chart_on_ipv6(folder: Path) -> None:
    with (CompleteCluster(folder, [IPV6], IMAGE) as control,
          Installed(control, "ipv6", "muster") as release):
        release.apply("--wait", consul={"enabled": True}, backup={"enabled": True})
        release.credentials()
        control.kubectl("-n", release.namespace, "exec", "-i", "muster-0", "--", "musterctl",
                        "login", text=release.secret()["admin-password"])

        def members() -> int:
            return len(json.loads(release.kubectl("exec", "muster-0", "--", "musterctl", "member",
                                                  "list", "--output=json")))

        for replicas in (4, 3):
            release.apply("--wait", replicas=replicas)
            release.wait(lambda: len(release.pods()) == members() == release.values["replicas"],
                         f"the cluster has {replicas} members")
        load = check_upgrade(release,
                             lambda: release.apply("--wait", settings={"log.format": "json"}))
        check_lost_majority(release, load)
        release.kubectl("delete", "pvc", "data-muster-1", "--wait=false")
        release.kubectl("delete", "pod", "muster-1")
        release.wait(lambda: len(release.ready_pods()) == 3, "the pod has a new volume")
        load.verify()
        release.kubectl("create", "job", "backup-now", "--from=cronjob/muster-backup")
        release.kubectl("wait", "--for=condition=complete", f"--timeout={DEADLINE_S}s",
                        "job/backup-now")
        assert ".archive" in release.kubectl("logs", "job/backup-now")


def operator_on_dual_stack(folder: Path) -> None:
    with (CompleteCluster(folder, [IPV4, IPV6], IMAGE) as control,
          Installed(control, "dual-stack", "muster-credentials") as release):
        def apply(**settings: str) -> None:
            control.kubectl("-n", release.namespace, "apply", "-f", "-", text=json.dumps({
                "apiVersion": "muster.io/v1alpha1", "kind": "MusterCluster",
                "metadata": {"name": "muster"},
                "spec": {"ipFamilyPolicy": "RequireDualStack", "backup": {},
                         "ports": [{"name": "consul", "port": 8500}],
                         "settings": {"consul.enabled": "true", **settings}}}))
            # This also waits for the condition to have the resource's generation.
            release.kubectl("wait", "--for=condition=Ready", "--timeout=9m", "mustercluster/muster")

        release.apply("--wait", operator={"enabled": True})
        apply()
        release.kubectl("wait", "--for=jsonpath={.status.phase}=Bound",
                        f"--timeout={DEADLINE_S}s", "pvc/muster-backup")
        assert len(release.endpoints()) == 2, release.endpoints()
        load = check_upgrade(release, lambda: apply(**{"log.format": "json"}))
        check_lost_majority(release, load)


@pytest.fixture
def kubernetes() -> None:
    """Replaces the folder's shared cluster, because each scenario starts its own."""
    if obstacle := (programs.missing() or complete.missing() or missing_for_namespaces()
                    or ("" if IMAGE.exists() else f"there is no image {IMAGE}")):
        pytest.skip(obstacle)


@pytest.mark.long
@pytest.mark.parametrize("scenario", [chart_on_ipv6, operator_on_dual_stack])
def test_complete_cluster(kubernetes: None, scenario: Callable[[Path], None]) -> None:
    """Runs this file as a program, because only a new process can enter a PID namespace."""
    # The folder is deleted outside of the namespaces, where nothing is mounted in it.
    with tempfile.TemporaryDirectory() as scratch:
        command = ["env", f"PYTHONPATH={ROOT / 'tests'}", sys.executable, "-P", __file__,
                   scenario.__name__, scratch]
        assert isolation.run_isolated(command, SECONDS_MAX) == 0, "see the traceback above"


if __name__ == "__main__":
    isolation.prepare(Path(sys.argv[2]))
    globals()[sys.argv[1]](Path(sys.argv[2], "cluster"))
