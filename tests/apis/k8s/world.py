"""A real control plane, and three nodes with the chart's permissions and settings."""

import contextlib
import functools
import json
import re
import shutil
import tempfile
from pathlib import Path

from apis.k8s.objects import becomes, states
from apis.xds.nodes import Node, nodes
from deploy.helm.release import CHART
from harness.kubernetes.api import Object, path_of
from harness.kubernetes.control_plane import PORT, ControlPlane
from harness.kubernetes.network import Network

VALUES: Object = {"sync": {
    "enabled": True, "events": True,
    "services": {"podLabels": True, "externalNames": True, "addresses": "external",
                 "namespaceMap": ["default=public", "team=team", "team=shared"]},
    "export": {"services": ["*@@vm*"], "namespace": "default"},
    "configs": {"namespaces": ["default=public", "team=team/APP"], "secrets": True}}}


class World(contextlib.ExitStack):
    def enter_network(self) -> None:
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.address = Network(self.folder / "dns").gateway

    @functools.cached_property
    def control(self) -> ControlPlane:
        control = self.enter_context(ControlPlane(
            self.folder / "control", self.address,
            ("endpointslice", "serviceaccount", "root-ca-cert-publisher")))
        for name in ("muster", "team", "other"):
            control.api.call("POST", "/api/v1/namespaces", {"metadata": {"name": name}})
        return control

    def render(self, *templates: str, release: str = "muster", values: Object = VALUES) -> str:
        chosen = [f"--show-only=templates/{name}.yaml" for name in templates]
        return self.control.run("helm", "template", release, str(CHART), "-n", "muster", "-f", "-",
                                *chosen, text=json.dumps(values))

    def sync_environment(self, manifest: str) -> dict[str, str]:
        """That of the pods in a rendered StatefulSet."""
        return {**dict(re.findall(r'name: (MUSTER_K8S_\w+), value: "(.*)"}', manifest)),
                "KUBERNETES_SERVICE_HOST": self.address, "KUBERNETES_SERVICE_PORT": str(PORT)}

    def issue_token(self, secret: str) -> None:
        """Deleting that Secret revokes it."""
        self.create("secrets", {"metadata": {"name": secret}}, "muster")
        token = self.control.kubectl("create", "token", "muster", "-n", "muster",
                                     "--bound-object-kind=Secret", f"--bound-object-name={secret}")
        (self.folder / "token.new").write_text(token)
        (self.folder / "token.new").replace(self.folder / "token")

    @functools.cached_property
    def nodes(self) -> list[Node]:
        self.control.kubectl("apply", "-f", "-", text=self.render("rbac", "sync"))
        self.issue_token("first")
        shutil.copy(self.control.folder / "ca.pem", self.folder / "ca.crt")
        (self.folder / "namespace").write_text("muster")
        made = self.enter_context(nodes(3, {"k8s.sync.service-account-dir": self.folder},
                                        self.sync_environment(self.render("statefulset"))))
        becomes(lambda: states(made[0]), {"synced"})
        return made

    def create(self, resource: str, body: Object, namespace: str = "default") -> Object:
        return self.control.api.call("POST", path_of(resource, namespace), body)

    def patch(self, resource: str, name: str, body: Object, namespace: str = "default") -> None:
        self.control.api.call("PATCH", path_of(resource, namespace, name), body)

    def annotate(self, resource: str, name: str, namespace: str = "default",
                 **values: str | None) -> None:
        annotations = {f"muster.io/{key.replace('_', '-')}": value for key, value in values.items()}
        self.patch(resource, name, {"metadata": {"annotations": annotations}}, namespace)

    def find(self, resource: str, name: str, namespace: str = "default") -> Object:
        return self.control.api.find(path_of(resource, namespace, name)) or {}

    def delete(self, resource: str, name: str, namespace: str = "default") -> None:
        self.control.api.call("DELETE", path_of(resource, namespace, name))
