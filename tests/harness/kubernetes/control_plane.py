"""The real etcd, kube-apiserver and kube-controller-manager."""

import json
import os
import secrets
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Self

from harness.kubernetes import programs
from harness.kubernetes.api import Api, path_of
from harness.support.server import ROOT, wait_until

LOGS = Path(os.environ.get("MUSTER_TEST_LOGS", ROOT / "build/test-logs"))
PORT = 6443
ETCD = "http://127.0.0.1:2379"
# Each controller costs CPU time, and those for nodes would evict the pods of the stand-in.
CONTROLLERS = ("statefulset", "job", "endpointslice", "disruption", "garbagecollector",
               "serviceaccount", "root-ca-cert-publisher", "pvc-protection")


class ControlPlane:
    """It uses fixed ports, so the process must be in a network namespace of its own."""

    def __init__(self, folder: Path, address: str,
                 controllers: Sequence[str] = CONTROLLERS, api_flags: Sequence[str] = (),
                 more_addresses: Sequence[str] = ()) -> None:
        self.folder, self.address, self._controllers = folder, address, controllers
        self._api_flags, self._addresses = api_flags, [address, *more_addresses]
        self._url = f"https://[{address}]:{PORT}" if ":" in address else f"https://{address}:{PORT}"
        self._processes: dict[str, subprocess.Popen[bytes]] = {}
        # With a HOME of their own, helm and kubectl see none of the user's clusters or plugins.
        self._environment = {"PATH": os.environ["PATH"], "HOME": str(folder), "GOGC": "300",
                             "KUBECONFIG": str(folder / "kubeconfig")}
        folder.mkdir(parents=True, mode=0o700)
        LOGS.mkdir(parents=True, exist_ok=True)
        self.api = self._create_credentials()

    def __enter__(self) -> Self:
        try:
            self._start_all()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        # The API server can take a minute to obey SIGTERM.
        for process in reversed(self._processes.values()):
            process.kill()
            process.wait()

    def attempt(self, program: str, *arguments: str,
                text: str = "") -> subprocess.CompletedProcess[str]:
        """Runs helm or kubectl against this cluster, with `text` as its input."""
        return subprocess.run([programs.find(program), *arguments], input=text, text=True,
                              capture_output=True, env=self._environment, timeout=600, check=False)

    def run(self, program: str, *arguments: str, text: str = "") -> str:
        done = self.attempt(program, *arguments, text=text)
        assert done.returncode == 0, f"{program} {' '.join(arguments)}: {done.stderr}{done.stdout}"
        return done.stdout

    def kubectl(self, *arguments: str, text: str = "") -> str:
        return self.run("kubectl", *arguments, text=text)

    def create_namespace(self, name: str) -> None:
        """It rejects pods that violate the `restricted` level, and warns of such pod templates."""
        labels = {f"pod-security.kubernetes.io/{mode}": "restricted"
                  for mode in ("enforce", "warn")}
        self.api.call("POST", "/api/v1/namespaces", {"metadata": {"name": name, "labels": labels}})
        for path in (path_of("serviceaccounts", name, "default"),
                     path_of("configmaps", name, "kube-root-ca.crt")):
            self._wait_for(path)

    def restart_api_server(self) -> None:
        """All watches end, and the new process no longer has their versions."""
        killed = self._processes.pop("kube-apiserver")
        killed.kill()
        killed.wait()
        self.api.forget_connections()
        self._start_api_server()

    def _create_credentials(self) -> Api:
        names = ",".join(f"IP:{address}" for address in self._addresses)
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                        "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj", "/CN=kube",
                        "-addext", f"subjectAltName={names}", "-keyout", "key.pem",
                        "-out", "ca.pem"], cwd=self.folder, capture_output=True, check=True)
        token, ca = secrets.token_hex(16), self.folder / "ca.pem"
        (self.folder / "tokens.csv").write_text(f"{token},admin,1,system:masters\n")
        cluster = {"server": self._url, "certificate-authority": str(ca)}
        (self.folder / "kubeconfig").touch(0o600)
        (self.folder / "kubeconfig").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": cluster}],
            "users": [{"name": "test", "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}))
        return Api(self.address, PORT, ca, token)

    def _start_all(self) -> None:
        self._start("etcd", "--data-dir=etcd", f"--listen-client-urls={ETCD}",
                    f"--advertise-client-urls={ETCD}", "--listen-peer-urls=http://127.0.0.1:2380")
        self._start_api_server()
        self._start("kube-controller-manager", "--kubeconfig=kubeconfig", "--secure-port=0",
                    "--leader-elect=false", "--root-ca-file=ca.pem",
                    f"--controllers={','.join(self._controllers)}")

    def _start_api_server(self) -> None:
        self._start("kube-apiserver", f"--etcd-servers={ETCD}", f"--bind-address={self.address}",
                    f"--advertise-address={self.address}", f"--secure-port={PORT}",
                    "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/24",
                    "--tls-cert-file=ca.pem", "--tls-private-key-file=key.pem",
                    "--token-auth-file=tokens.csv", "--client-ca-file=ca.pem",
                    "--authorization-mode=RBAC",
                    f"--service-account-issuer={self._url}",
                    "--service-account-key-file=ca.pem",
                    "--service-account-signing-key-file=key.pem", *self._api_flags)
        self._wait_for("/readyz")

    def _start(self, name: str, *arguments: str) -> None:
        with (LOGS / f"{Path(name).name}.log").open("ab") as log:
            self._processes[name] = subprocess.Popen(
                [programs.find(name), *arguments], cwd=self.folder, env=self._environment,
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def _wait_for(self, path: str) -> None:
        def exists() -> bool:
            for name, process in self._processes.items():
                assert process.poll() is None, f"{name} exited; see its log in {LOGS}"
            try:
                self.api.get(path)
            except OSError:
                return False
            return True

        wait_until(exists, 240, f"the API server serves {path}", 0.2)
