"""run.py [CHECK...]: tests the Helm chart against a real Kubernetes control plane."""

import functools
import os
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from deploy.helm import lifecycle, listening, manifests
from deploy.helm.release import images
from harness.kubernetes import programs
from harness.kubernetes.control_plane import ControlPlane
from harness.kubernetes.kubelet import Kubelet
from harness.kubernetes.network import Network
from harness.support.checks import run_checks
from system.cluster.network import missing_for_namespaces

MANIFESTS = [manifests.lint, manifests.bad_values, manifests.value_sets,
             manifests.sync_options, manifests.stable_output]
DEFAULT = [lifecycle.scale_upgrade_and_back_up]
LONG = [lifecycle.retained_claims, lifecycle.single_node, lifecycle.no_second_cluster,
        lifecycle.cut_off_pod, lifecycle.restore, lifecycle.compatible_mode,
        lifecycle.a_pod_calls_a_vm]


def bound(check: Callable[..., None], *arguments: object) -> Callable[[], None]:
    return functools.update_wrapper(functools.partial(check, *arguments), check)


def main() -> int:
    if obstacle := programs.missing() or missing_for_namespaces():
        print(f"SKIP: {obstacle}\n0 passed, 0 failed, 1 skipped")
        return 0
    long = os.environ.get("MUSTER_TEST_LONG") == "1" or len(sys.argv) > 1
    with tempfile.TemporaryDirectory() as scratch:
        network = Network(Path(scratch, "dns"))
        with (ControlPlane(Path(scratch, "control"), network.gateway) as control,
              Kubelet(control, network, images(), Path(scratch, "node")) as kubelet):
            manifests.install_service_monitor_kind(control)
            return run_checks([listening.listen_address, listening.ipv4_client_of_a_dual_stack_node,
                               *(bound(check, control) for check in MANIFESTS),
                               *(bound(check, control, kubelet.node)
                                 for check in DEFAULT + LONG * long)])


if __name__ == "__main__":
    sys.exit(main())
