"""The Kubernetes cluster in which the chart and the operator are tested."""

import contextlib
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from deploy.helm.release import images
from harness.kubernetes import programs
from harness.kubernetes.control_plane import CONTROLLERS, ControlPlane
from harness.kubernetes.kubelet import Kubelet
from harness.kubernetes.network import Network
from harness.kubernetes.pod import Node
from system.cluster.network import missing_for_namespaces

Kubernetes = tuple[ControlPlane, Node]


@contextlib.contextmanager
def running(*extra_controllers: str) -> Iterator[Kubernetes]:
    """Moves this process into a private network."""
    if obstacle := programs.missing() or missing_for_namespaces():
        pytest.skip(obstacle)
    controllers = (*CONTROLLERS, *extra_controllers)
    with tempfile.TemporaryDirectory() as scratch:
        network = Network(Path(scratch, "dns"))
        with (ControlPlane(Path(scratch, "control"), network.gateway, controllers) as control,
              Kubelet(control, network, images(), Path(scratch, "node")) as kubelet):
            yield control, kubelet.node
