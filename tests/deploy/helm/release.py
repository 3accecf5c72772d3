"""One release of the chart in a namespace of its own, and the ways to observe it."""

import contextlib
import json
import os
import re
import shutil
import subprocess
import tempfile
import urllib.parse
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, Self

from harness.kubernetes.api import Object, path_of
from harness.kubernetes.control_plane import LOGS, ControlPlane
from harness.kubernetes.pod import Image, Node
from harness.kubernetes.volumes import read_data
from harness.support.commands import run
from harness.support.consul_api import Api
from harness.support.server import ROOT, wait_until

CHART = ROOT / "deploy/helm/muster"
MUSTERD = Path(os.environ.get("MUSTERD") or ROOT / "build/release/musterd").absolute()
MUSTERCTL = MUSTERD.with_name("musterctl")
DEADLINE_S = 240
# Few partitions and short pauses around restarts keep the test short.
QUICK: Object = {"settings": {"storage.partitions": 4}, "minReadySeconds": 0, "stopDelay": 1}
# The values for OpenShift, and an ID of the kind that it assigns.
NO_IDS: Object = {"podSecurityContext": dict.fromkeys(("runAsUser", "runAsGroup", "fsGroup"))}
ASSIGNED_ID = 1000650000


def server_version() -> str:
    return run(MUSTERD, "--version").split()[1]


def images() -> dict[str, Image]:
    """Only those files of the container image that the chart relies on."""
    files = {"/usr/bin/musterd": str(MUSTERD), "/usr/bin/musterctl": str(MUSTERCTL),
             "/bin/sh": "/bin/sh"}
    files |= {f"/bin/{name}": str(shutil.which(name)) for name in ("date", "rm", "sleep")}
    image = Image(files, ["/usr/bin/musterd"], 10001)
    return {f"muster:{server_version()}": image, "muster:next": image}


def request(address: str, port: int, method: str, target: str, headers: dict[str, str],
            body: str | None = None) -> tuple[int, str]:
    """The status is 0 if there was no response."""
    try:
        response = Api(port, host=address, timeout_s=30).call(method, target, body, {
            "Content-Type": "application/x-www-form-urlencoded", **headers})
    except OSError as error:
        return 0, repr(error)
    return response.status, response.text


class Release:
    POLL_S = 0.4

    def __init__(self, control: ControlPlane, node: Node, namespace: str, values: Object) -> None:
        self.control, self.node, self.namespace = control, node, namespace
        self.values = QUICK | values
        self.domain = f"muster-headless.{namespace}.svc.cluster.local"
        self._token = ""
        # Problems of the stand-in that contain one of these texts are expected.
        self.tolerated: list[str] = []
        control.create_namespace(namespace)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        if failure:
            # Frees the CPU for the next check.
            self.control.attempt("helm", "uninstall", "muster", "-n", self.namespace)
        else:
            self.uninstall()

    def apply(self, *flags: str, **changes: Any) -> str:
        """Installs or upgrades, and returns the notes."""
        self.values |= changes
        return self.control.run("helm", "upgrade", "--install", "muster", str(CHART), "-n",
                                self.namespace, "-f", "-", f"--timeout={DEADLINE_S}s", *flags,
                                text=json.dumps(self.values))

    def uninstall(self) -> None:
        self.control.run("helm", "uninstall", "muster", "-n", self.namespace)
        self.wait(lambda: not self.pods(), "the pods are gone")

    def kubectl(self, *arguments: str) -> str:
        return self.control.kubectl("-n", self.namespace, *arguments)

    def get(self, resource: str, name: str = "") -> Object:
        return self.control.api.get(path_of(resource, self.namespace, name))

    def secret(self, name: str = "") -> dict[str, str]:
        return read_data(self.control.api, "secrets", self.namespace,
                         name or self.values.get("existingSecret", "muster"))

    def pods(self) -> dict[str, Object]:
        found = self.get("pods", "?labelSelector=app.kubernetes.io/component%3Dserver")
        return {pod["metadata"]["name"]: pod for pod in found["items"]}

    def uids(self) -> dict[str, str]:
        return {name: pod["metadata"]["uid"] for name, pod in self.pods().items()}

    def addresses(self) -> list[str]:
        """Those of all pods, whether or not they are ready."""
        return [pod["status"].get("podIP", "") for pod in self.pods().values()]

    def endpoints(self) -> list[str]:
        """The addresses behind the Service for clients."""
        return self.node.network.resolve(f"muster.{self.namespace}.svc.cluster.local")

    def log(self, pod: str) -> str:
        return "".join(path.read_text(errors="replace")
                       for path in sorted(LOGS.glob(f"{self.namespace}-{pod}.log")))

    def wait(self, condition: Callable[[], object], what: str | Callable[[], str]) -> None:
        def holds() -> object:
            problems = [each for each in self.node.problems_in(self.namespace)
                        if not any(text in each for text in self.tolerated)]
            assert not problems, "; ".join(problems)
            return condition()

        wait_until(holds, DEADLINE_S, what, self.POLL_S)

    def credentials(self) -> dict[str, str]:
        """The administrator's header. The cluster creates the account just after it is ready."""
        def logs_in() -> str:
            form = {"username": "nacos", "password": self.secret()["admin-password"]}
            for address in self.endpoints()[:1]:
                status, body = request(address, 8848, "POST", "/nacos/v3/auth/user/login", {},
                                       urllib.parse.urlencode(form))
                self._token = json.loads(body)["accessToken"] if status == 200 else ""
            return self._token

        if not self._token:
            self.wait(logs_in, "the administrator can log in with the password in the Secret")
        return {"Authorization": f"Bearer {self._token}"}

    def members(self, address: str) -> list[Object]:
        self.credentials()
        done = subprocess.run([MUSTERCTL, "member", "list", "--output=json", f"--node={address}"],
                              env={"MUSTER_TOKEN": self._token}, capture_output=True, text=True,
                              timeout=60, check=False)
        return json.loads(done.stdout) if done.returncode == 0 else []

    def settle(self, replicas: int) -> None:
        """Waits for exactly these pods, all up to date and ready. Each one must list exactly
        these members, and every partition must have its full number of voters."""
        names = [f"muster-{ordinal}" for ordinal in range(replicas)]
        wanted = sorted((f"{name}.{self.domain}:8848", "active", "UP") for name in names)
        partitions = self.values["settings"]["storage.partitions"]
        votes = (partitions + 1) * min(3, replicas)
        seen: object = None

        def settled() -> bool:
            nonlocal seen
            controller = self.get("statefulsets", "muster")
            seen = status = controller["status"]
            if (status.get("observedGeneration") != controller["metadata"]["generation"]
                    or any(status.get(count) != replicas
                           for count in ("replicas", "readyReplicas", "updatedReplicas"))):
                return False
            addresses = self.addresses()
            if sorted(self.pods()) != names or set(addresses) != set(self.endpoints()):
                return False
            for address in addresses:
                seen = rows = self.members(address)
                if (sorted((row["address"], row["wish"], row["state"]) for row in rows) != wanted
                        or not all(row["voterCount"] for row in rows)
                        or sum(row["voterCount"] for row in rows) < votes):
                    return False
            return True

        self.wait(settled, lambda: f"a cluster of {replicas}; last seen: {seen}")

    @contextlib.contextmanager
    def killed(self, *pods: str) -> Iterator[None]:
        """SIGKILL, and no restart until the block ends."""
        names = {f"{self.namespace}/{pod}" for pod in pods}
        self.node.killed.update(names)
        self.wait(lambda: all("waiting" in self.get("pods", pod)["status"]["containerStatuses"][0]
                              ["state"] for pod in pods), f"{pods} are killed")
        yield
        self.node.killed.difference_update(names)

    def await_probe(self, pod: str, status: int) -> None:
        """Waits until the pod has no leader, and its readiness probe gets this status."""
        found = self.get("pods", pod)
        address = found["status"]["podIP"]
        path = found["spec"]["containers"][0]["readinessProbe"]["httpGet"]["path"]
        self.wait(lambda: "no leader" in request(address, 8848, "GET", "/health/ready", {})[1]
                  and request(address, 8848, "GET", path, {})[0] == status
                  and (address in self.endpoints()) == (status == 200),
                  f"{pod} has no leader, and its probe gets {status}")

    def run_backup(self, name: str) -> list[Path]:
        """Runs the CronJob's Job now, and returns the files in the backup claim."""
        def conditions() -> set[str]:
            return {each["type"] for each in self.get("jobs", name)["status"].get("conditions", [])}

        self.kubectl("create", "job", name, "--from=cronjob/muster-backup")
        self.wait(lambda: {"Complete", "Failed"} & conditions(), "the backup ends")
        assert "Complete" in conditions(), self.log(f"{name}-*")
        return sorted(path for path in self.backup_folder().iterdir() if path.is_file())

    def create_backup_key(self) -> str:
        """Creates the Secret backup-key as the manual does, and returns the public key."""
        with tempfile.TemporaryDirectory() as scratch:
            key_file = Path(scratch, "backup.key")
            public_key = run(MUSTERCTL, "backup-key", key_file).strip()
            self.kubectl("create", "secret", "generic", "backup-key", f"--from-file={key_file}")
        return public_key

    def assert_key_was_checked(self, job: str, public_key: str) -> None:
        """The archive's summary is printed by the backup, and without and with the key."""
        log = self.log(f"{job}-*")
        assert log.count(f"encrypted for {public_key}") == 3, log

    def backup_folder(self) -> Path:
        folder = self.node.volumes.claim_folder(self.namespace, "muster-backup")
        assert folder, "there is no backup claim"
        return folder

    def ignored_settings(self) -> list[str]:
        return re.findall(r".*(?:MUSTER_|application\.yml).*(?:ignored|unknown).*",
                          self.log("muster-0"))
