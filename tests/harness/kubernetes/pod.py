"""Runs one pod, from scheduling to deletion, and reports its status as the kubelet does."""

import contextlib
import dataclasses
import json
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from pathlib import Path

from harness.kubernetes.api import Api, ApiError, Object, path_of
from harness.kubernetes.control_plane import LOGS
from harness.kubernetes.network import Network, Sandbox
from harness.kubernetes.volumes import Volumes, environment_of, expand
from harness.support.http_client import fetch

NODE = "stand-in"
TICK_S = 0.1
# Programs in an image use the shared libraries of this machine.
SYSTEM = ("/lib", "/lib64", "/usr/lib", "/sys", "/dev/null", "/dev/random", "/dev/urandom")


@dataclasses.dataclass(frozen=True)
class Image:
    # The path in the container: the file on this machine.
    files: dict[str, str]
    entrypoint: list[str]
    uid: int


@dataclasses.dataclass(frozen=True)
class Node:
    """What all pods share."""

    api: Api
    network: Network
    volumes: Volumes
    images: dict[str, Image]
    folder: Path
    # Crashes, failed liveness probes, expired grace periods and errors of the stand-in. Each
    # begins with NAMESPACE/POD, or with "kubelet:" if it affects all pods.
    problems: list[str] = dataclasses.field(default_factory=list)
    # Pods with these names, as NAMESPACE/NAME, stay Pending.
    unschedulable: set[str] = dataclasses.field(default_factory=set)
    # The containers of these pods are killed, and stay down until the name is removed.
    killed: set[str] = dataclasses.field(default_factory=set)
    # By namespace: called with a pod's name just before its container gets SIGTERM.
    before_stop: dict[str, Callable[[str], None]] = dataclasses.field(default_factory=dict)
    # By namespace: the user ID and fsGroup that all pods get, as on OpenShift.
    assigned_ids: dict[str, int] = dataclasses.field(default_factory=dict)
    stopping: threading.Event = dataclasses.field(default_factory=threading.Event)

    def problems_in(self, namespace: str) -> list[str]:
        return [each for each in self.problems if each.startswith((f"{namespace}/", "kubelet:"))]


class Probe:
    def __init__(self, container: Object, kind: str, address: str) -> None:
        self._spec, self._address = container.get(kind), address
        self._ports = {port.get("name"): port["containerPort"]
                       for port in container.get("ports", [])}
        self._due, self._failures = 0.0, 0
        # Whether it has succeeded, and not failed failureThreshold times in a row since.
        self.passing = self._spec is None
        self.failed = False
        if self._spec:
            self._due = time.monotonic() + self._spec.get("initialDelaySeconds", 0)

    def poll(self) -> None:
        if not self._spec or time.monotonic() < self._due:
            return
        self._due = time.monotonic() + self._spec["periodSeconds"]
        success = self._request(self._spec["httpGet"], self._spec["timeoutSeconds"])
        self._failures = 0 if success else self._failures + 1
        self.failed = self._failures >= self._spec["failureThreshold"]
        self.passing = success or (self.passing and not self.failed)

    def _request(self, target: Object, timeout: int) -> bool:
        port = self._ports.get(target["port"], target["port"])
        url = f"{target['scheme'].lower()}://{self._address}:{port}{target['path']}"
        # The kubelet does not verify the certificate.
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
        try:
            return 200 <= fetch("GET", url, tls=tls, timeout_s=timeout).status < 400
        except OSError:
            return False


class Pod:
    def __init__(self, node: Node, pod: Object) -> None:
        self._node, self._pod = node, pod
        about = pod["metadata"]
        self.name = f"{about['namespace']}/{about['name']}"
        self._path = path_of("pods", about["namespace"], about["name"])
        self._log = LOGS / f"{about['namespace']}-{about['name']}.log"
        self._container = pod["spec"]["containers"][0]
        self._kill_at: float | None = None
        self._runtime_spec: Object = {}

    def terminate(self, grace_s: float) -> None:
        self._kill_at = min(self._kill_at or float("inf"), time.monotonic() + grace_s)

    def run(self) -> None:
        try:
            self._refuse_unsupported()
            self._assign_ids()
            if self._schedule():
                with contextlib.closing(self._node.network.new_sandbox()) as sandbox:
                    code = self._run_container(sandbox)
                self._report("Failed" if code else "Succeeded", sandbox.address, ready=False)
            while not self._ending():
                time.sleep(TICK_S)
            self._call("DELETE", "", {"gracePeriodSeconds": 0,
                                      "preconditions": {"uid": self._pod["metadata"]["uid"]}})
        except Exception as error:  # A test must fail, instead of waiting for this pod.
            self._node.problems.append(f"{self.name}: {error!r}")

    def _refuse_unsupported(self) -> None:
        spec = self._pod["spec"]
        found = [*({"initContainers", "hostNetwork"} & spec.keys()),
                 *({"envFrom", "workingDir"} & self._container.keys()),
                 *(self._container.get("lifecycle", {}).keys() - {"preStop"}),
                 *(["several containers"] if len(spec["containers"]) > 1 else []),
                 *(["enableServiceLinks"] if spec["enableServiceLinks"] else []),
                 *("subPath" for each in self._container.get("volumeMounts", [])
                   if "subPath" in each)]
        if found:
            raise NotImplementedError(f"the kubelet stand-in lacks: {', '.join(found)}")

    def _assign_ids(self) -> None:
        if number := self._node.assigned_ids.get(self._pod["metadata"]["namespace"]):
            context = self._pod["spec"]["securityContext"]
            assert not {"runAsUser", "fsGroup"} & context.keys(), f"fixed IDs in {context}"
            context |= {"runAsUser": number, "runAsGroup": 0, "fsGroup": number}

    def _ending(self) -> bool:
        return self._kill_at is not None or self._node.stopping.is_set()

    def _call(self, method: str, subresource: str, body: Object) -> bool:
        """False if the pod is gone, or another one has its name."""
        try:
            self._node.api.call(method, self._path + subresource, body)
        except ApiError as error:
            if error.status in (404, 409) or "metadata.uid" in str(error):
                return False
            raise
        return True

    def _schedule(self) -> bool:
        while not self._ending():
            if (self.name not in self._node.unschedulable
                    and self._node.volumes.can_schedule(self._pod)):
                about = {key: self._pod["metadata"][key] for key in ("name", "uid")}
                return self._call("POST", "/binding", {"metadata": about, "target": {"name": NODE}})
            time.sleep(3 * TICK_S)
        return False

    def _report(self, phase: str, address: str, *, ready: bool, waiting: bool = False) -> None:
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        state = "terminated" if phase != "Running" else "waiting" if waiting else "running"
        self._call("PATCH", "/status", {
            "metadata": {"uid": self._pod["metadata"]["uid"]},
            "status": {"phase": phase, "podIP": address, "podIPs": [{"ip": address}],
                       "containerStatuses": [{"name": self._container["name"], "ready": ready,
                                              "state": {state: {}}}],
                       "conditions": [{"type": "Ready", "status": str(ready),
                                       "lastTransitionTime": now}]}})

    def _run_container(self, sandbox: Sandbox) -> int:
        volumes = {volume["name"]: self._node.volumes.prepare(self._pod, volume)
                   for volume in self._pod["spec"].get("volumes", [])}
        policy = self._pod["spec"]["restartPolicy"]
        self._pod["status"]["podIPs"] = [{"ip": sandbox.address}]
        while True:
            process = self._start(sandbox, volumes)
            try:
                self._supervise(process, sandbox.address)
            finally:
                process.kill()
            code = process.wait()
            self._note(f"exit code {code}")
            if self.name in self._node.killed:
                self._report("Running", sandbox.address, ready=False, waiting=True)
                while self.name in self._node.killed and not self._ending():
                    time.sleep(TICK_S)
            elif policy == "Always" and not self._node.stopping.is_set() and (
                    code or not self._ending()):
                self._node.problems.append(f"{self.name} exited with {code}; see {self._log}")
            if self._ending() or policy == "Never" or (policy == "OnFailure" and not code):
                return code
            self._node.stopping.wait(1)

    def _pre_stop(self) -> None:
        if hook := self._container.get("lifecycle", {}).get("preStop"):
            code = self._spawn(self._runtime_spec | {"command": hook["exec"]["command"]}).wait()
            self._note(f"preStop ended with {code}")
            assert code == 0, f"the preStop command failed; see {self._log}"

    def _supervise(self, process: subprocess.Popen[bytes], address: str) -> None:
        """Returns when the process has exited or must be killed."""
        startup, liveness, readiness = (Probe(self._container, f"{kind}Probe", address)
                                        for kind in ("startup", "liveness", "readiness"))
        reported, signalled = None, False
        while process.poll() is None and not self._node.stopping.is_set():
            if self.name in self._node.killed:
                return
            if self._kill_at is not None and not signalled:
                self._pre_stop()
                namespace, name = self.name.split("/")
                if observe := self._node.before_stop.get(namespace):
                    observe(name)
                self._note("SIGTERM")
                process.terminate()
                signalled = True
            if self._kill_at is not None and time.monotonic() > self._kill_at:
                self._node.problems.append(f"{self.name} exceeded its grace period")
                return
            if startup.failed or liveness.failed:
                self._node.problems.append(f"{self.name} failed its startup or liveness probe")
                return
            if reported != (ready := startup.passing and readiness.passing):
                self._note("ready" if ready else "not ready")
                self._report("Running", address, ready=ready)
                reported = ready
            time.sleep(TICK_S)
            if startup.passing:
                readiness.poll()
            if not signalled:
                (liveness if startup.passing else startup).poll()

    def _start(self, sandbox: Sandbox,
               volumes: dict[str, tuple[Path, bool]]) -> subprocess.Popen[bytes]:
        node, container, about = self._node, self._container, self._pod["metadata"]
        image = node.images[container["image"]]
        security = self._pod["spec"].get("securityContext", {}) | container.get(
            "securityContext", {})
        hostname = self._pod["spec"].get("hostname", about["name"])
        variables = {"PATH": "/usr/bin:/bin", "HOSTNAME": hostname,
                     "KUBERNETES_SERVICE_HOST": node.api.host,
                     "KUBERNETES_SERVICE_PORT": str(node.api.port),
                     **environment_of(node.api, self._pod, container)}
        mounts = {path: (path, True) for path in SYSTEM if Path(path).exists()}
        mounts |= {path: (source, True) for path, source in image.files.items()}
        mounts["/run/dns"] = (str(node.network.folder), True)
        for each in container.get("volumeMounts", []):
            source, read_only = volumes[each["name"]]
            mounts[each["mountPath"]] = (str(source), read_only or each.get("readOnly", False))
        command = container.get("command", image.entrypoint) + container.get("args", [])
        self._runtime_spec = {
            "command": [expand(word, variables) for word in command], "environment": variables,
            "hostname": hostname, "network": sandbox.namespace, "mounts": mounts,
            "root": str(node.folder / "root"),
            "read_only": security.get("readOnlyRootFilesystem", False),
            "uid": security.get("runAsUser", image.uid),
            "gid": security.get("runAsGroup", image.uid),
            "groups": [security["fsGroup"]] if "fsGroup" in security else []}
        self._note(f"starting at {sandbox.address}")
        return self._spawn(self._runtime_spec)

    def _spawn(self, contents: Object) -> subprocess.Popen[bytes]:
        spec = self._node.folder / f"{self._pod['metadata']['uid']}.json"
        spec.write_text(json.dumps(contents))
        with self._log.open("ab") as log:
            return subprocess.Popen(
                [sys.executable, "-I", "-S", Path(__file__).with_name("container.py"), spec],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def _note(self, text: str) -> None:
        with self._log.open("a") as log:
            print(f"{time.strftime('%H:%M:%S')} kubelet: {text}", file=log)
