"""What the schema, the Role and the operator refuse."""

import json
import re

import pytest

from deploy.helm.release import CHART
from deploy.operator.managed import Managed, resource
from harness.kubernetes.api import ApiError, Object

INVALID: list[tuple[str, Object, str]] = [
    ("a.b", {}, "the name must"), ("n" * 41, {}, "the name must"),
    ("a", {"size": 0}, "spec.size"), ("a", {"size": 32}, "spec.size"),
    ("a", {"tls": {"secretName": "../a"}}, "spec.tls.secretName"),
    ("a", {"restore": {"archive": "../a"}}, "spec.restore.archive"),
    ("a", {"restore": {"archive": "a", "keySecret": "../a"}}, "spec.restore.keySecret"),
    ("a", {"backup": {"keySecret": "../a"}}, "spec.backup.keySecret"),
    ("a", {"backup": {"schedule": "daily"}}, "spec.backup.schedule"),
    ("a", {"podTemplate": {"spec": {"securityContext": {"runAsUser": 0}}}}, "runAsUser"),
    ("a", {"ports": [{"name": "peers", "port": 9849}]}, "are reserved")]
IMMUTABLE: list[Object] = [{"partitions": 5}, {"storage": {"storageClassName": "a"}},
                           {"credentialsSecret": "a"}, {"restore": {"archive": "a"}}]
RBAC = "rbac.authorization.k8s.io"


def refusal(cluster: Managed, method: str, name: str, body: Object) -> str:
    with pytest.raises(ApiError) as refused:
        cluster.call(method, "musterclusters", f"{name}?dryRun=All", body)
    return str(refused.value)


def check_schema(cluster: Managed) -> None:
    for name, spec, expected in INVALID:
        assert expected in (message := refusal(cluster, "POST", "", resource(name, spec))), message
    for spec in IMMUTABLE:
        message = refusal(cluster, "PATCH", "muster", {"spec": spec})
        assert re.search("cannot be changed|only when the resource is created", message), message
    unsafe = {"spec": {"hostNetwork": True, "serviceAccountName": "muster-operator"}}
    assert cluster.call("POST", "musterclusters", "?dryRun=All", resource(
        "a", {"podTemplate": unsafe}))["spec"]["podTemplate"] == {"spec": {}}
    defaults = cluster.call("POST", "musterclusters", "?dryRun=All", resource("a", {}))["spec"]
    assert (defaults["size"], defaults["securityMode"], defaults["storage"]["whenDeleted"]) == (
        3, "strict", "Retain"), defaults


def check_permissions(cluster: Managed) -> None:
    own = cluster.namespace
    for allowed, verb, group, kind, name, namespace in (
            (True, "update", "coordination.k8s.io", "leases", "muster-operator", own),
            (False, "update", "coordination.k8s.io", "leases", "other", own),
            (False, "get", "", "secrets", "a", "default"), (False, "list", "", "secrets", "", own),
            (False, "patch", "", "secrets", "a", own), (False, "create", "", "pods", "", own),
            (False, "create", RBAC, "rolebindings", "", own), (False, "list", "", "nodes", "", ""),
            (False, "delete", "muster.io", "musterclusters", "muster", own)):
        review = cluster.control.api.call(
            "POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", {"spec": {
                "user": f"system:serviceaccount:{own}:muster-operator",
                "resourceAttributes": {"namespace": namespace, "verb": verb, "group": group,
                                       "resource": kind, "name": name}}})
        assert review["status"]["allowed"] == allowed, review
    for pod in cluster.pods().values():
        assert "serviceAccountToken" not in json.dumps(pod["spec"]), "a member has an API token"


def check_chart(cluster: Managed) -> None:
    """Without the operator, the chart has nothing cluster-wide, and with it, only the CRD."""
    def kinds(rendered: str) -> set[str]:
        return set(re.findall(r"(?m)^kind: (\w+)", rendered))

    assert not {"CustomResourceDefinition", "ClusterRole", "Deployment"} & kinds(
        cluster.control.run("helm", "template", str(CHART)))
    installed = kinds(cluster.control.run("helm", "get", "manifest", "muster", "-n",
                                          cluster.namespace))
    assert installed - {"CustomResourceDefinition"} == {
        "ServiceAccount", "Role", "RoleBinding", "Deployment"}, installed


def check_refused_specs(cluster: Managed) -> None:
    """A spec cannot run any image, or use or change the other objects of the namespace."""
    keys = dict.fromkeys(("tls.crt", "tls.key", "ca.crt", "backup.key"), "a")
    cluster.call("POST", "secrets", body={"metadata": {"name": "private"}, "stringData": keys})
    cluster.call("POST", "persistentvolumeclaims", body={"metadata": {"name": "private"}, "spec": {
        "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}})
    service = cluster.call("POST", "services", body={"metadata": {"name": "taken"},
                                                     "spec": {"ports": [{"port": 80}]}})
    cases: dict[str, tuple[Object, str]] = {
        "image": ({"image": "other:1"}, "InvalidSpec"),
        "setting": ({"settings": {"nacos.server.main.port": "80"}}, "InvalidSpec"),
        "label": ({"podTemplate": {"metadata": {"labels": {"muster.io/member-of": "muster"}}}},
                  "InvalidSpec"),
        "tls": ({"tls": {"secretName": "private"}}, "ReferenceNotAllowed"),
        "login": ({"credentialsSecret": "muster-credentials"}, "ReferenceNotAllowed"),
        "backup": ({"backup": {"claimName": "private"}}, "ReferenceNotAllowed"),
        "key": ({"backup": {"keySecret": "private"}}, "ReferenceNotAllowed"),
        "taken": ({}, "NameConflict")}
    for name, (spec, _) in cases.items():
        cluster.create(name, **spec)
    for name, (_, reason) in cases.items():
        cluster.await_condition("Degraded", "True", reason, name=name)
        cluster.call("DELETE", "musterclusters", name)
    assert [each["metadata"]["name"] for each in cluster.get("statefulsets")["items"]] == ["muster"]
    assert cluster.get("services", "taken") == service
    cluster.call("DELETE", "persistentvolumeclaims", "private")
