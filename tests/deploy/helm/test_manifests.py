"""What the chart renders, and whether the API server accepts it. No pod runs here."""

import json
import re

import pytest

from deploy.helm.manifests import ALL_APIS
from deploy.helm.release import CHART, server_version
from harness.kubernetes.api import Object
from harness.kubernetes.control_plane import ControlPlane

SERVICE_FIELDS: Object = {
    "externalTrafficPolicy": "Local", "loadBalancerSourceRanges": ["192.0.2.0/24"],
    "ipFamilyPolicy": "PreferDualStack", "ipFamilies": ["IPv4"]}
VALUE_SETS: dict[str, Object] = {
    "defaults": {},
    "everything": ALL_APIS | {
        "replicas": 5, "backup": {"enabled": True, "storageClass": "slow"},
        "sync": {"enabled": True, "export": {"services": ["a", "b=default"]},
                 "configs": {"namespaces": ["default=public"], "secrets": True}},
        "serviceMonitor": {"enabled": True, "labels": {"release": "prometheus"}},
        "dns": {"enabled": True, "consulToken": True},
        "service": {"type": "LoadBalancer", "port": 80, "nodePort": 30848,
                    "annotations": {"a": "b"}, **SERVICE_FIELDS},
        "ingress": {"enabled": True, "className": "nginx", "annotations": {"a": "b"},
                    "hosts": [{"host": "ui.test"}, {"host": "*.api.test", "port": "http"}],
                    "tls": [{"hosts": ["ui.test"], "secretName": "tls"}]},
        "networkPolicy": {"clients": [{"namespaceSelector": {"matchLabels": {"team": "a"}}}]},
        "settings": {"log": {"format": "json"}, "limits.requests-per-user": 10_000_000},
        "seed": [{"dataId": "a:b.yml", "content": "a: 1\n"}],
        "spread": {"zone": "DoNotSchedule"}, "nodeSelector": {"disk": "ssd"},
        "tolerations": [{"operator": "Exists"}], "priorityClassName": "high",
        "affinity": {"podAntiAffinity": {}}, "imagePullSecrets": [{"name": "registry"}],
        "podLabels": {"a": "b"}, "podAnnotations": {"a": "b"},
        "extraEnv": [{"name": "A", "value": "b"}], "extraEnvFrom": [{"secretRef": {"name": "a"}}],
        "extraVolumes": [{"name": "tls", "secret": {"secretName": "tls"}}],
        "extraVolumeMounts": [{"name": "tls", "mountPath": "/run/tls"}]},
    "minimal": {
        "stopDelay": 0, "replicas": 1, "security": {"mode": "compatible"},
        "existingSecret": "mine", "fullnameOverride": "n" * 40, "console": {"enabled": False},
        "networkPolicy": {"enabled": False}, "podDisruptionBudget": {"enabled": False},
        "spread": {"zone": "", "host": ""}, "serviceMonitor": {"enabled": True},
        "backup": {"enabled": True, "existingClaim": "archives"},
        "restore": {"archive": "monday.archive", "originalIsGone": True}},
}
# Values that only the schema refuses, and the part of its message that names each.
INVALID = {
    "replicas=-1": "replicas", "replicaCount=3": "replicaCount", "security.mode=open": "mode",
    "consul.port=70000": "consul", "dns.enabled=maybe": "dns", "backup.keep=0": "keep",
    "backup.schedule=daily": "schedule", "persistence.size=10GB": "size",
    "leaveTimeout=0": "leaveTimeout", "ingress.enabled=true": "hosts", "xds.port=80": "xds",
    "seed[0].dataId=../a,seed[0].content=a": "dataId", "restore.archive=../a": "archive",
    "sync.services.addresses=node": "addresses", "stopDelay=-1": "stopDelay",
    "backup.keySecret=../a": "backup/keySecret", "restore.keySecret=../a": "restore/keySecret",
}
CONTRADICTORY = {
    "dns.consulToken=true": "needs dns.enabled and consul.enabled",
    "service.externalTrafficPolicy=Local": "needs the service.type NodePort or LoadBalancer",
    "service.loadBalancerSourceRanges={192.0.2.0/24}": "needs the service.type LoadBalancer",
    "settings.nacos.server.main.port=80": "the chart sets nacos.server.main.port itself",
    "consul.enabled=true,consul.port=8081": "the ports console and consul are both 8081/TCP",
    "xds.enabled=true,xds.port=8081": "the ports console and xds are both 8081/TCP",
    "sync.enabled=true,sync.services.namespaced=true": "must name each namespace",
    "settings.xds.enabled=true": "the chart sets xds.enabled itself",
    "ingress.enabled=true,ingress.hosts[0].host=a.test,console.enabled=false":
        "needs the port console",
}


def submit(control: ControlPlane, values: Object) -> dict[str, Object]:
    """The objects by KIND/NAME, after a dry run in which every warning is an error."""
    rendered = control.run("helm", "template", "muster", str(CHART), "-n", "dry-run", "-f", "-",
                           text=json.dumps(values))
    output = control.kubectl("create", "--dry-run=server", "--validate=strict",
                             "--warnings-as-errors", "-o", "json", "-f", "-", text=rendered)
    objects = [json.loads(each) for each in re.findall(r"(?ms)^\{.*?^\}", output)]
    return {f"{each['kind']}/{each['metadata']['name']}": each for each in objects}


def test_the_chart_passes_lint(control: ControlPlane) -> None:
    control.run("helm", "lint", "--strict", str(CHART))
    version = server_version()
    assert f"\nappVersion: {version}\n" in (CHART / "Chart.yaml").read_text(), (
        f"set appVersion in Chart.yaml to {version}, because it is the default tag of the image")


def test_invalid_values_are_refused(control: ControlPlane) -> None:
    def refusal(values: str) -> str:
        done = control.attempt("helm", "template", str(CHART), "--set", values)
        assert done.returncode, f"{values} was accepted"
        return done.stderr

    message = refusal(",".join(INVALID))
    assert "schema" in message, message
    for values, name in INVALID.items():
        assert name in message, f"{values} is not reported in: {message}"
    for values, expected in CONTRADICTORY.items():
        assert expected in refusal(values)


def assert_xds(objects: dict[str, Object], enabled: bool) -> None:
    """The setting, the container, both Services and the NetworkPolicy agree."""
    [container] = objects["StatefulSet/muster"]["spec"]["template"]["spec"]["containers"]
    variables = {each["name"]: each.get("value") for each in container["env"]}
    assert variables["MUSTER_XDS_ENABLED"] == json.dumps(enabled), variables
    assert variables["MUSTER_XDS_PORT"] == "15010", variables
    for ports in (container["ports"], objects["Service/muster"]["spec"]["ports"],
                  objects["Service/muster-headless"]["spec"]["ports"],
                  objects["NetworkPolicy/muster"]["spec"]["ingress"][-1]["ports"]):
        numbers = [port.get("containerPort") or port["port"] for port in ports]
        assert (15010 in numbers) == enabled, ports


def assert_only_the_restore_gets_the_key(control: ControlPlane) -> None:
    objects = submit(control, {"backup": {"enabled": True},
                               "restore": {"archive": "a", "keySecret": "private-key"}})
    [name] = [name for name, each in objects.items() if "private-key" in str(each)]
    assert name.startswith("Job/muster-restore-") and "--key-file" in str(objects[name]), name


def test_the_api_server_accepts_the_manifests(control: ControlPlane) -> None:
    control.create_namespace("dry-run")
    accepted = {name: submit(control, values) for name, values in VALUE_SETS.items()}
    assert not any(name.startswith("Secret/") for name in accepted["minimal"])
    assert "/data --original-is-gone" in str(accepted["minimal"])
    assert "backup-key" not in str(accepted["minimal"])
    assert not any("--key-file" in str(each) for name, each in accepted["minimal"].items()
                   if name.startswith("Job/muster-restore-"))
    assert_only_the_restore_gets_the_key(control)
    assert "preStop" in str(accepted["defaults"]) and "preStop" not in str(accepted["minimal"])
    assert_xds(accepted["defaults"], enabled=False)
    assert_xds(accepted["everything"], enabled=True)

    objects = accepted["everything"]
    ports = {port["name"]: port for port in objects["Service/muster"]["spec"]["ports"]}
    assert (ports["grpc"]["port"], ports["grpc"]["nodePort"]) == (1080, 31848), ports
    assert "cluster" not in ports
    assert SERVICE_FIELDS.items() <= objects["Service/muster"]["spec"].items()
    settings = objects["ConfigMap/muster"]["data"]["application.yml"].splitlines()
    assert settings[1:] == ["limits.requests-per-user: 10000000", 'log.format: "json"'], settings

    for objects in (accepted["defaults"], accepted["everything"]):
        members = objects["StatefulSet/muster"]["spec"]["selector"]
        sources = [rule.get("from") for rule in objects["NetworkPolicy/muster"]["spec"]["ingress"]
                   if 9849 in [port["port"] for port in rule.get("ports", [{"port": 9849}])]]
        assert sources == [[{"podSelector": members}]], sources
        assert objects["PodDisruptionBudget/muster"]["spec"]["selector"] == members
        assert objects["PodDisruptionBudget/muster"]["spec"]["unhealthyPodEvictionPolicy"] == (
            "AlwaysAllow")
        assert "emptyDir" not in str(objects), "kubectl drain refuses pods with an emptyDir"

    # This shows that the dry runs above would have noticed a violation.
    with pytest.raises(AssertionError, match="would violate PodSecurity"):
        submit(control, {"securityContext": {"allowPrivilegeEscalation": True}})


def test_sync_options(control: ControlPlane) -> None:
    """Events and node addresses get their settings and permissions only on request."""
    def rendered(*values: str) -> list[str]:
        return control.run("helm", "template", str(CHART), "--set", ",".join((
            "sync.enabled=true,sync.export.services={a=shop},sync.configs.namespaces={web=public}",
            *values))).split("\n---\n")

    def kinds_with(text: str, objects: list[str]) -> list[str]:
        return [re.findall(r"(?m)^kind: (\w+)", each)[0] for each in objects if text in each]

    events = "resources: [events]\n    verbs: [create, patch]"
    nodes = "resources: [nodes]\n    verbs: [list, watch]"
    for text in (events, nodes, "SYNC_EVENTS", "SYNC_ADDRESSES"):
        assert not kinds_with(text, rendered()), text
    objects = rendered("sync.events=true,sync.services.addresses=external")
    assert kinds_with(events, objects) == ["ClusterRole", "Role", "Role"]
    assert kinds_with(nodes, objects) == ["ClusterRole"]
    for variable in ('MUSTER_K8S_SYNC_EVENTS, value: "true"',
                     'MUSTER_K8S_SYNC_ADDRESSES, value: "external"'):
        assert kinds_with(variable, objects) == ["StatefulSet"], variable


def test_stable_output(control: ControlPlane) -> None:
    """Argo CD renders the chart again and again, and applies every difference."""
    for values in (VALUE_SETS["everything"] | {"existingSecret": "mine"},
                   {"operator": {"enabled": True}}):
        first, second = (control.run("helm", "template", str(CHART), "-f", "-",
                                     text=json.dumps(values)) for _ in range(2))
        assert first == second, values
