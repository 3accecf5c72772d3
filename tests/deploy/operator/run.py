"""run.py [CHECK...]: tests the operator against a real Kubernetes control plane."""

import os
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from deploy.helm.release import images
from deploy.helm.run import bound
from deploy.operator import scenarios
from harness.kubernetes import programs
from harness.kubernetes.control_plane import CONTROLLERS, ControlPlane
from harness.kubernetes.kubelet import Kubelet
from harness.kubernetes.network import Network
from harness.support.checks import run_checks
from system.cluster.network import missing_for_namespaces

DEFAULT = [scenarios.upgrade_through_failures]
# The controllers need a while to recover from the last one.
LONG = [scenarios.scaling, scenarios.lost_volumes, scenarios.broken_spec,
        scenarios.backup_and_restore, scenarios.single_member_with_tls, scenarios.deletion,
        scenarios.larger_volumes, scenarios.five_replicas, scenarios.one_cluster_syncs,
        scenarios.api_server_failures]


def main() -> int:
    if obstacle := programs.missing() or missing_for_namespaces():
        print(f"SKIP: {obstacle}\n0 passed, 0 failed, 1 skipped")
        return 0
    long = os.environ.get("MUSTER_TEST_LONG") == "1" or len(sys.argv) > 1
    controllers = (*CONTROLLERS, "deployment", "replicaset", "cronjob")
    with tempfile.TemporaryDirectory() as scratch:
        network = Network(Path(scratch, "dns"))
        with (ControlPlane(Path(scratch, "control"), network.gateway, controllers) as control,
              Kubelet(control, network, images(), Path(scratch, "node")) as kubelet):
            return run_checks([bound(check, control, kubelet.node)
                               for check in DEFAULT + LONG * long])


if __name__ == "__main__":
    sys.exit(main())
