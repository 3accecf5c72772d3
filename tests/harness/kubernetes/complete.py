"""A complete cluster of one node, with the real kubelet, containerd, kube-proxy and CoreDNS."""

import dataclasses
import hashlib
import io
import json
import os
import shutil
import tarfile
from collections.abc import Sequence
from pathlib import Path

from harness.kubernetes import programs
from harness.kubernetes.api import Object
from harness.kubernetes.control_plane import CONTROLLERS, ControlPlane
from harness.kubernetes.isolation import HOST_NAME
from harness.support.server import ROOT, wait_until
from system.cluster.network import run

RUNTIME = ROOT / "build/kubelet/usr"
COREDNS = ROOT / "build/coredns/bin/coredns"
SOCKET = "/run/containerd/containerd.sock"
SANDBOX_IMAGE = "localhost/sandbox:1"
VOLUMES = 12


@dataclasses.dataclass(frozen=True)
class Family:
    node: str
    pods: str
    services: str
    # The first address of `services`.
    api_service: str
    default_route: str


IPV4 = Family("10.200.0.1", "10.244.0.0/24", "10.96.0.0/24", "10.96.0.1", "0.0.0.0/0")
IPV6 = Family("fd00:200::1", "fd00:244::/64", "fd00:96::/112", "fd00:96::1", "::/0")


def missing() -> str:
    """Names what is missing, or returns ""."""
    absent = [str(path) for path in (COREDNS, RUNTIME / "bin/containerd") if not path.exists()]
    absent += [name for name in ("kubelet", "kube-proxy", "kube-scheduler")
               if not programs.find(name)]
    absent += [name for name in ("runc", "iptables", "catatonit") if not shutil.which(name)]
    return f"needs {', '.join(absent)}; tools/test gets them with micromamba" if absent else ""


def _archive(files: dict[str, bytes]) -> bytes:
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for name, contents in files.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(contents), 0o755
            archive.addfile(entry, io.BytesIO(contents))
    return buffer.getvalue()


def _sandbox_image() -> bytes:
    """In place of Kubernetes' pause image, which cannot be pulled here."""
    layer = _archive({"catatonit": Path("/usr/bin/catatonit").read_bytes()})
    config = {"architecture": {"x86_64": "amd64", "aarch64": "arm64"}[os.uname().machine],
              "os": "linux", "config": {"Entrypoint": ["/catatonit", "-P"]},
              "rootfs": {"type": "layers",
                         "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]}}
    manifest = [{"Config": "config.json", "RepoTags": [SANDBOX_IMAGE], "Layers": ["layer.tar"]}]
    return _archive({"layer.tar": layer, "config.json": json.dumps(config).encode(),
                     "manifest.json": json.dumps(manifest).encode()})


class CompleteCluster(ControlPlane):
    """Create it only after isolation.prepare. The first family is the primary one."""

    def __init__(self, folder: Path, families: Sequence[Family], image: Path) -> None:
        self._families, self._image = families, image
        self._services = ",".join(each.services for each in families)
        super().__init__(
            folder, families[0].node,
            (*CONTROLLERS, "deployment", "replicaset", "persistentvolume-binder", "pv-protection"),
            [f"--service-cluster-ip-range={self._services}", "--endpoint-reconciler-type=lease",
             "--kubelet-preferred-address-types=InternalIP",
             "--disable-admission-plugins=TaintNodesByCondition"], [families[0].api_service])
        self._environment["PATH"] = f"{RUNTIME}/bin:{os.environ['PATH']}"

    def _start_all(self) -> None:
        self._create_network()
        self._start_containerd()
        super()._start_all()
        self._start("kube-scheduler", "--kubeconfig=kubeconfig", "--secure-port=0",
                    "--leader-elect=false")
        self._start_kubelet()
        self._start("kube-proxy", "--kubeconfig=kubeconfig", "--proxy-mode=iptables",
                    f"--cluster-cidr={','.join(each.pods for each in self._families)}",
                    "--conntrack-max-per-core=0", "--conntrack-tcp-timeout-established=0",
                    "--conntrack-tcp-timeout-close-wait=0", "--oom-score-adj=0")
        (self.folder / "Corefile").write_text(
            f". {{\n bind {self.address}\n errors\n cache 30\n"
            " kubernetes cluster.local {\n  kubeconfig kubeconfig test\n  ttl 30\n }\n}\n")
        self._start(str(COREDNS))
        self._create_volumes()

    def _create_network(self) -> None:
        """The default routes lead to a link without another end, so no packet leaves."""
        commands = ["link set lo up", "link add uplink up type veth peer name nowhere",
                    "link set nowhere up"]
        for each in self._families:
            commands += [f"address add {each.node} dev uplink nodad",
                         f"route add {each.default_route} dev uplink"]
        run("ip", "-batch", "-", text="\n".join(commands) + "\n")
        (self.folder / "cni").mkdir()
        self._write("cni/pods.conflist", {"cniVersion": "1.0.0", "name": "pods", "plugins": [{
            "type": "bridge", "bridge": "pods", "isDefaultGateway": True, "hairpinMode": True,
            "ipam": {"type": "host-local",
                     "ranges": [[{"subnet": each.pods}] for each in self._families]}}]})

    def _start_containerd(self) -> None:
        (self.folder / "containerd.toml").write_text(f"""version = 2
            [plugins."io.containerd.grpc.v1.cri"]
            sandbox_image = "{SANDBOX_IMAGE}"
            restrict_oom_score_adj = true
            disable_apparmor = true
            cni = {{ bin_dir = "{RUNTIME}/lib/cni", conf_dir = "{self.folder}/cni" }}
            """)
        self._start(str(RUNTIME / "bin/containerd"), "--config=containerd.toml")
        wait_until(Path(SOCKET).exists, 240, "containerd listens", 0.2)
        (self.folder / "sandbox.tar").write_bytes(_sandbox_image())
        # Kubernetes would try to pull an image with the tag latest.
        for command in (["import", str(self.folder / "sandbox.tar")], ["import", str(self._image)],
                        ["tag", "localhost/muster:latest", "localhost/muster:test"]):
            self.run(str(RUNTIME / "bin/ctr"), "-n", "k8s.io", "images", *command)

    def _start_kubelet(self) -> None:
        self._write("kubelet.json", {
            "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
            "containerRuntimeEndpoint": f"unix://{SOCKET}", "cgroupsPerQOS": False,
            "enforceNodeAllocatable": [], "localStorageCapacityIsolation": False,
            "failSwapOn": False, "oomScoreAdj": 0, "imageGCHighThresholdPercent": 100,
            "evictionHard": {"memory.available": "1Mi"}, "volumePluginDir": "/var/lib/plugins",
            "featureGates": {"KubeletInUserNamespace": True},
            "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
            "authorization": {"mode": "AlwaysAllow"},
            "clusterDomain": "cluster.local", "clusterDNS": [self.address], "resolvConf": ""})
        self._start("kubelet", "--config=kubelet.json", "--kubeconfig=kubeconfig",
                    f"--node-ip={','.join(each.node for each in self._families)}")
        self._wait_for(f"/api/v1/nodes/{HOST_NAME}")
        self.kubectl("wait", "--for=condition=Ready", "--timeout=240s", f"node/{HOST_NAME}")

    def _create_volumes(self) -> None:
        self.api.call("POST", "/apis/storage.k8s.io/v1/storageclasses", {
            "metadata": {"name": "local",
                         "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
            "provisioner": "kubernetes.io/no-provisioner",
            "volumeBindingMode": "WaitForFirstConsumer"})
        on_node = {"key": "kubernetes.io/hostname", "operator": "In", "values": [HOST_NAME]}
        for number in range(VOLUMES):
            path = self.folder / f"volume-{number}"
            (path / "lost+found").mkdir(parents=True, mode=0o700)
            self.api.call("POST", "/api/v1/persistentvolumes", {
                "metadata": {"name": path.name},
                "spec": {"storageClassName": "local", "capacity": {"storage": "20Gi"},
                         "accessModes": ["ReadWriteOnce"], "local": {"path": str(path)},
                         "nodeAffinity": {"required": {
                             "nodeSelectorTerms": [{"matchExpressions": [on_node]}]}}}})

    def _write(self, name: str, contents: Object) -> None:
        (self.folder / name).write_text(json.dumps(contents))
