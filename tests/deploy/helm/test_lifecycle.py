"""Installed releases with real nodes: scaling, upgrades, lost claims, backups and restores."""

import base64
import re
import subprocess
import tempfile
import time
import urllib.parse
from collections.abc import Callable
from pathlib import Path

import pytest

from deploy.helm.load import Load, stored_configs
from deploy.helm.manifests import ALL_APIS
from deploy.helm.release import ASSIGNED_ID, MUSTERCTL, NO_IDS, QUICK, Release, request
from harness.kubernetes.api import Object, path_of
from harness.kubernetes.control_plane import ControlPlane
from harness.kubernetes.pod import Node
from harness.support.server import Server

SEED = [{"dataId": "app.yml", "content": "greeting: héllo <$(POD_NAME)>\n"},
        {"dataId": "db.properties", "group": "shop", "content": "pool=5"}]
CONSUL: Object = {"consul": {"enabled": True}}


def under_load(release: Release, load: Load, replicas: int, name: str,
               change: Callable[[], object]) -> set[str]:
    """Makes a change, and checks members and data. Returns the pods that were restarted."""
    start, before = time.monotonic(), release.uids()
    change()
    release.settle(replicas)
    load.progress()
    load.verify()
    print(f"{name}: {time.monotonic() - start:.0f} s, "
          f"{load.unacknowledged} writes not acknowledged so far", flush=True)
    return {pod for pod, uid in release.uids().items() if before.get(pod, uid) != uid}


def scale(release: Release, load: Load, replicas: int, program: str = "helm") -> None:
    def change() -> None:
        if program == "helm":
            release.apply(replicas=replicas)
        else:
            release.kubectl("scale", "statefulset/muster", f"--replicas={replicas}")

    restarted = under_load(release, load, replicas, f"{program} scales to {replicas}", change)
    assert not restarted, f"scaling restarted {restarted}"


def delete_pods(release: Release, *pods: str, claims: bool = False) -> None:
    before = release.uids()
    for pod in pods:
        if claims:
            release.control.api.call(
                "DELETE", path_of("persistentvolumeclaims", release.namespace, f"data-{pod}"))
        release.control.api.call("DELETE", path_of("pods", release.namespace, pod))
    release.wait(lambda: all(release.uids().get(pod, before[pod]) != before[pod] for pod in pods),
                 f"{pods} are created again")


def check_installation(release: Release) -> None:
    address = release.addresses()[0]
    assert request(address, 8848, "GET", "/nacos/v1/cs/configs?dataId=a&group=b", {})[0] == 403
    assert not release.ignored_settings(), release.ignored_settings()
    seeded = {each["dataId"]: each["content"] for each in SEED}
    release.wait(lambda: stored_configs(address, 8848, release.credentials()) == seeded,
                 "the seed configs are served")

    for verb, name, allowed in (("get", "muster", True), ("patch", "muster", False),
                                ("get", "other", False)):
        review = release.control.api.call(
            "POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", {"spec": {
                "user": f"system:serviceaccount:{release.namespace}:muster",
                "resourceAttributes": {"namespace": release.namespace, "verb": verb, "name": name,
                                       "group": "apps", "resource": "statefulsets",
                                       "subresource": "scale"}}})
        assert review["status"]["allowed"] == allowed, review


def check_scraping(release: Release) -> None:
    """Scrapes every pod as the ServiceMonitor says."""
    monitor = release.control.api.get(
        f"/apis/monitoring.coreos.com/v1/namespaces/{release.namespace}/servicemonitors/muster")
    [endpoint] = monitor["spec"]["endpoints"]
    selected = monitor["spec"]["selector"]["matchLabels"].items()
    [service] = [each for each in release.get("services")["items"]
                 if selected <= each["metadata"]["labels"].items()]
    user, password = (release.secret(source["name"])[source["key"]] for source in (
        endpoint["basicAuth"]["username"], endpoint["basicAuth"]["password"]))
    scraper = {"Authorization": "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()}
    [port] = [port["port"] for port in service["spec"]["ports"] if port["name"] == endpoint["port"]]
    release.wait(lambda: all("muster_serving 1" in request(each, port, "GET", endpoint["path"],
                                                           scraper)[1]
                             for each in release.addresses()), "Prometheus can scrape every pod")
    address = release.addresses()[0]
    assert request(address, port, "GET", endpoint["path"], {})[0] in (401, 403)
    form = urllib.parse.urlencode({"dataId": "app.yml", "group": "DEFAULT_GROUP",
                                   "username": user, "password": password})
    release.wait(lambda: request(address, port, "GET", f"/nacos/v1/cs/configs?{form}", {})[0]
                 == 403, "the metrics account is denied a config")


def check_consul_names(release: Release) -> None:
    """DNS resolves Consul's names, with a token that cannot write."""
    address = release.addresses()[0]
    query = ["dig", "+short", "+time=2", f"@{address}", "-p", "8600", "consul.service.consul"]
    release.wait(lambda: release.domain in subprocess.run(
        query, capture_output=True, text=True, check=False).stdout, "DNS lists the members")
    token = {"X-Consul-Token": release.secret()["dns-token"]}
    assert request(address, 8500, "PUT", "/v1/kv/a", token, "b")[0] == 403


def check_lost_majority(release: Release, load: Load) -> None:
    """The last pod stays in the Service, and the budget protects it."""
    with release.killed("muster-1", "muster-2"):
        release.await_probe("muster-0", 200)
        [address] = release.endpoints()
        assert load.configs[0] in stored_configs(address, 8848, release.credentials())
        release.wait(lambda: release.control.attempt(
            "kubectl", "-n", release.namespace, "get", "pdb", "muster",
            "-o=jsonpath={.status.currentHealthy}").stdout == "1", "the budget is up to date")
        eviction = release.control.attempt(
            "kubectl", "create", "-f", "-", "--raw",
            path_of("pods", release.namespace, "muster-0") + "/eviction",
            text='{"apiVersion": "policy/v1", "kind": "Eviction",'
                 '"metadata": {"name": "muster-0"}}')
        assert "disruption budget" in eviction.stderr, eviction
    release.settle(3)


def check_backup(release: Release, load: Load, public_key: str) -> None:
    """The new archive has every write, and older files are deleted as backup.keep says."""
    folder = release.backup_folder()
    for name in ("muster-20200101T000000Z.archive", "muster-20200102T000000Z.archive",
                 "muster-20200103T000000Z.archive.partial-1", "other.archive"):
        (folder / name).touch()
    acknowledged = list(load.configs)
    files = release.run_backup("backup-now")
    assert [path.name for path in files[::2]] == ["muster-20200102T000000Z.archive",
                                                  "other.archive"] and len(files) == 3, files
    release.assert_key_was_checked("backup-now", public_key)
    with tempfile.TemporaryDirectory() as scratch:
        data = Path(scratch, "data")
        subprocess.run([MUSTERCTL, "restore", files[1], "--data", data, "--key-file=/dev/stdin"],
                       input=release.secret("backup-key")["backup.key"], text=True, check=True,
                       timeout=120)
        with Server(data=data, settings=QUICK["settings"], name="restored", ready_s=120) as server:
            stored = stored_configs(server.host, server.port, {})
    assert not [name for name in acknowledged if stored.get(name) != name]


def test_scale_upgrade_and_back_up(control: ControlPlane, node: Node) -> None:
    values = CONSUL | NO_IDS | {"seed": SEED, "serviceMonitor": {"enabled": True},
                                "backup": {"enabled": True, "keep": 2},
                                "dns": {"enabled": True, "consulToken": True}}
    node.assigned_ids["main"] = ASSIGNED_ID
    with Release(control, node, "main", values) as release:
        assert "muster.main.svc.cluster.local:8848" in release.apply("--wait")
        release.settle(3)
        check_installation(release)
        check_scraping(release)
        check_consul_names(release)
        secret = release.secret()
        with Load(release) as load:
            scale(release, load, 5)
            scale(release, load, 3)
            public_key = release.create_backup_key()
            restarted = under_load(release, load, 3, "a settings change", lambda: release.apply(
                settings=QUICK["settings"] | {"log.format": "json",
                                              "backup.public-key": public_key},
                backup=release.values["backup"] | {"keySecret": "backup-key"}))
            assert len(restarted) == 3, f"a settings change restarted only {restarted}"
            assert release.log("muster-0").count("\n{"), "the new setting has no effect"
            assert "preStop ended with 0" in release.log("muster-0")
            under_load(release, load, 3, "a lost claim",
                       lambda: delete_pods(release, "muster-0", claims=True))
            check_backup(release, load, public_key)
        load.verify()
        assert release.secret() == secret, "an upgrade changed the Secret"
        check_lost_majority(release, load)


@pytest.mark.long
def test_retained_claims(control: ControlPlane, node: Node) -> None:
    """Also: kubectl scale, a new image, a rollback, and an installation onto existing claims."""
    with Release(control, node, "retained", CONSUL | {"replicas": 5}) as release:
        release.apply()
        release.settle(5)
        secret = release.secret()
        with Load(release) as load:
            scale(release, load, 3, "kubectl")
            scale(release, load, 5, "kubectl")
            # Helm 4 does not change a field that kubectl has set, unless it is forced to.
            force = ["--force-conflicts"] * ("--force-conflicts" in control.run(
                "helm", "upgrade", "--help"))
            assert len(under_load(release, load, 3, "fewer replicas and a new image", lambda: (
                release.apply(*force, replicas=3, image={"tag": "next"})))) == 3
            assert len(under_load(release, load, 5, "a rollback", lambda: control.run(
                "helm", "rollback", "muster", "-n", release.namespace))) == 3
            release.uninstall()
            under_load(release, load, 5, "a new installation", lambda: release.apply(replicas=5))
        assert release.secret() == secret, "the Secret did not survive"


@pytest.mark.long
def test_single_node(control: ControlPlane, node: Node) -> None:
    """Also: a Secret of the user's, and every API."""
    with Release(control, node, "single",
                 ALL_APIS | {"replicas": 1, "existingSecret": "mine"}) as release:
        release.kubectl("create", "secret", "generic", "mine",
                        "--from-literal=admin-password=Secret-of-1-test",
                        "--from-literal=join-token=a-join-token-for-this-test",
                        "--from-literal=consul-token=0c1f0a52-8d5e-4f0b-9a53-6d1f3b7c2e41")
        release.apply()
        release.settle(1)
        for port in release.get("services", "muster")["spec"]["ports"]:
            assert f"0.0.0.0:{port['port']};" in release.log("muster-0"), f"{port} is not open"
        with Load(release) as load:
            under_load(release, load, 1, "a restart", lambda: delete_pods(release, "muster-0"))
            for replicas in (3, 1, 3):
                scale(release, load, replicas)


@pytest.mark.long
def test_no_second_cluster(control: ControlPlane, node: Node) -> None:
    """Three empty pods must wait while the pods with the data cannot be scheduled."""
    with Release(control, node, "waiting", CONSUL) as release:
        release.apply()
        release.settle(3)
        with Load(release) as load:
            holders = ("muster-0", "muster-1", "muster-2")
            node.unschedulable.update(f"waiting/{pod}" for pod in holders)
            delete_pods(release, *holders)
            release.kubectl("scale", "statefulset/muster", "--replicas=6")

            def all_have_tried() -> bool:
                assert not release.endpoints(), "empty pods have founded a second cluster"
                return all(re.search(r"still not a member.*cannot resolve muster-[012]",
                                     release.log(f"muster-{ordinal}")) for ordinal in (3, 4, 5))

            release.wait(all_have_tried, "the empty pods report that they wait for the others")
            under_load(release, load, 6, "the data returns", node.unschedulable.clear)


@pytest.mark.long
def test_cut_off_pod(control: ControlPlane, node: Node) -> None:
    """Unlike the last pod of a cluster, one that cannot reach the others leaves the Service."""
    with Release(control, node, "cut-off", {}) as release:
        release.apply()
        release.settle(3)
        with node.network.isolated(release.pods()["muster-0"]["status"]["podIP"]):
            release.await_probe("muster-0", 503)
            assert len(release.endpoints()) == 2, release.endpoints()
        release.settle(3)


@pytest.mark.long
def test_restore(control: ControlPlane, node: Node) -> None:
    """The steps of the manual, with an encrypted archive whose key only the restore gets."""
    with Release(control, node, "restore", CONSUL | {"backup": {"enabled": True}}) as release:
        public_key = release.create_backup_key()
        release.apply(settings=QUICK["settings"] | {"backup.public-key": public_key})
        release.settle(3)
        with Load(release) as load:
            load.progress()
        [archive] = release.run_backup("backup-now")
        release.uninstall()
        release.kubectl("delete", "pvc", "-l",
                        "app.kubernetes.io/instance=muster,app.kubernetes.io/component=server")
        release.apply("--wait", "--wait-for-jobs",
                      restore={"archive": archive.name, "keySecret": "backup-key"})
        assert not release.pods()
        assert f"encrypted for {public_key}" in release.log("muster-restore-*")
        release.apply("--wait", restore={"archive": ""}, replicas=1)
        release.apply(replicas=3)
        release.settle(3)
        load.verify()


@pytest.mark.long
def test_compatible_mode(control: ControlPlane, node: Node) -> None:
    values = {"replicas": 1, "security": {"mode": "compatible"}, "backup": {"enabled": True}}
    with Release(control, node, "compatible", values) as release:
        assert "WARNING: security.mode is compatible" in release.apply("--wait")
        release.wait(lambda: request(release.addresses()[0], 8848, "POST", "/nacos/v1/cs/configs",
                                     {}, "dataId=a&group=b&content=c") == (200, "true"),
                     "a write without credentials succeeds")
        assert len(release.run_backup("backup-now")) == 1


@pytest.mark.long
def test_a_pod_calls_a_vm(control: ControlPlane, node: Node) -> None:
    """The first steps of the manual's page on the sync."""
    sync = {"enabled": True, "services": {"namespaces": ["sync"]},
            "export": {"services": ["billing"]}}
    with (Release(control, node, "sync", {"replicas": 1, "sync": sync}) as release,
          Server(host=node.network.gateway, name="vm") as vm):
        release.apply()
        release.settle(1)
        address, headers = release.endpoints()[0], release.credentials()
        status, text = request(address, 8848, "POST", "/nacos/v3/admin/ns/instance", headers,
                               f"serviceName=billing&ip={vm.host}&port={vm.port}&ephemeral=false")
        assert status == 200, text
        host = "billing.sync.svc.cluster.local"
        release.wait(lambda: node.network.resolve(host) == [vm.host], "the exported Service")
        pod = release.get("statefulsets", "muster")["spec"]["template"]["spec"]
        caller = {key: pod["containers"][0][key] for key in ("name", "image", "securityContext")}
        control.api.call("POST", path_of("pods", "sync"), {"metadata": {"name": "caller"}, "spec": {
            "restartPolicy": "Never", "enableServiceLinks": False,
            "securityContext": pod["securityContext"], "containers": [
                {**caller, "command": ["/usr/bin/musterctl", "health", f"--node={host}:{vm.port}"]}
            ]}})
        release.wait(lambda: release.get("pods", "caller")["status"]["phase"] == "Succeeded",
                     lambda: f"the pod reaches the VM: {release.log('caller')}")
        release.wait(lambda: address in request(
            address, 8848, "GET", "/nacos/v1/ns/instance/list?serviceName=muster&namespaceId=sync",
            headers)[1], "the chart's own Service is imported")
