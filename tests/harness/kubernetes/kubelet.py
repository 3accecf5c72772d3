"""A stand-in for the scheduler, the kubelet, a storage class and the cluster's DNS.

It runs every pod from its spec in the API server: command, variables, volumes, host name, user,
read-only root, HTTP probes, preStop command and grace period. It ignores placement rules, resource
limits, seccomp profiles and NetworkPolicies, and it does not refresh mounted Secrets and
ConfigMaps.
"""

import contextlib
import http.client
import os
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Self

from harness.kubernetes.api import Object, RetryingApi
from harness.kubernetes.control_plane import ControlPlane
from harness.kubernetes.network import Network
from harness.kubernetes.pod import NODE, Image, Node, Pod
from harness.kubernetes.volumes import Volumes


class Kubelet:
    def __init__(self, control: ControlPlane, network: Network, images: dict[str, Image],
                 folder: Path) -> None:
        # Containers run as other users, and must be able to read their files.
        os.umask(0o022)
        (folder / "root").mkdir(parents=True)
        api = RetryingApi(control.api)
        self.node = Node(api, network, Volumes(api, folder / "volumes"), images, folder)
        self._pods: dict[str, Pod] = {}
        self._threads: list[threading.Thread] = []
        self._slices: dict[str, Object] = {}

    def __enter__(self) -> Self:
        # The EndpointSlice controller ignores pods whose Node does not exist.
        self.node.api.call("POST", "/api/v1/nodes", {"metadata": {"name": NODE}})
        for watch in (("/api/v1/pods", self._on_pod),
                      ("/apis/discovery.k8s.io/v1/endpointslices", self._on_slice)):
            threading.Thread(target=self._follow, args=watch, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        """Kills all containers."""
        self.node.stopping.set()
        for thread in self._threads:
            thread.join()

    def _follow(self, path: str, handle: Callable[[str, Object], None]) -> None:
        known: dict[str, Object] = {}
        try:
            while not self.node.stopping.is_set():
                # A new watch does not report what was deleted since the last one ended.
                listed = {each["metadata"]["uid"] for each in self.node.api.get(path)["items"]}
                for uid in known.keys() - listed:
                    handle("DELETED", known.pop(uid))
                with contextlib.suppress(OSError, ValueError, http.client.HTTPException):
                    for event, changed in self.node.api.watch(path):
                        known[changed["metadata"]["uid"]] = changed
                        handle(event, changed)
                self.node.stopping.wait(0.2)
        except (OSError, http.client.HTTPException) as error:
            self.node.problems.append(f"kubelet: cannot list {path}: {error!r}")

    def _on_pod(self, event: str, pod: Object) -> None:
        about = pod["metadata"]
        if about["uid"] not in self._pods:
            self._pods[about["uid"]] = Pod(self.node, pod)
            thread = threading.Thread(target=self._pods[about["uid"]].run, daemon=True)
            thread.start()
            self._threads.append(thread)
        if event == "DELETED" or "deletionTimestamp" in about:
            # The kubelet allows 2 seconds even for a forced deletion.
            self._pods[about["uid"]].terminate(max(2, about.get("deletionGracePeriodSeconds", 0)))

    def _on_slice(self, event: str, endpoints: Object) -> None:
        self._slices[endpoints["metadata"]["uid"]] = endpoints
        if event == "DELETED":
            del self._slices[endpoints["metadata"]["uid"]]
        self.node.network.publish(self._slices.values())
