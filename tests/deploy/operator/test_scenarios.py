"""Clusters of real nodes that the operator manages, mostly under write load."""

import base64
import json
import socket
import ssl
import subprocess
import tempfile
from pathlib import Path

import pytest

from deploy.helm.load import Load, stored_configs
from deploy.helm.release import ASSIGNED_ID, NO_IDS, request
from deploy.operator import limits
from deploy.operator.managed import GRANT, SETTINGS, SPEC, Managed
from harness.kubernetes.control_plane import ControlPlane
from harness.kubernetes.pod import Node

CLAIMS = [f"muster-data-muster-{ordinal}" for ordinal in range(3)]
POD_TEMPLATE = {"metadata": {"labels": {"team": "a"}, "annotations": {"note": "b"}},
                "spec": {"tolerations": [{"operator": "Exists"}]}}


def await_held_restart(cluster: Managed, pod: str) -> None:
    """Waits until the operator has restarted a pod that the test has made unschedulable."""
    cluster.await_condition("Progressing", "True", "RestartMember", f"pod {pod} is not running")


def leading_member(cluster: Managed) -> str:
    """The leader of partition 0, which also decides where the other partitions go."""
    leaders: list[str] = []

    def has_leader() -> bool:
        status, body = request(cluster.endpoints()[0], 8848, "GET", "/muster/v1/cluster/status",
                               cluster.credentials())
        leaders.extend(each["address"].split(".")[0] for each in (
            json.loads(body)["members"] if status == 200 else []) if each["isLeader"])
        return bool(leaders)

    cluster.wait(has_leader, "partition 0 has a leader")
    return leaders[0]


def test_upgrade_through_failures(control: ControlPlane, node: Node) -> None:
    """The cluster grows at the same time, so only one member needs the time for a restart.
    Also: the limits of a spec, assigned user IDs, an encrypted backup, and a deletion that keeps
    the claims."""
    node.assigned_ids["upgrade"] = ASSIGNED_ID
    with Managed(control, node, "upgrade", NO_IDS) as cluster:
        cluster.create(size=1)
        limits.check_schema(cluster)
        limits.check_chart(cluster)
        cluster.await_ready()
        cluster.settle(1)
        limits.check_permissions(cluster)
        public_key = cluster.create_backup_key()
        settings = SETTINGS | {"log.format": "json", "backup.public-key": public_key}
        with Load(cluster) as load, cluster.one_at_a_time(), cluster.changing("upgrade", load, 3):
            node.unschedulable.add("upgrade/muster-0")
            cluster.change(size=3, image="muster:next", settings=settings, podTemplate=POD_TEMPLATE)
            limits.check_refused_specs(cluster)
            await_held_restart(cluster, "muster-0")
            operator = cluster.leading_operator()
            node.killed.add(f"upgrade/{operator}")
            victim = leading_member(cluster)
            with cluster.killed(victim):
                load.progress()
                cluster.wait(lambda: cluster.leading_operator() not in ("", operator),
                             "the other operator takes over")
                cluster.await_condition("Degraded", "True", "MemberUnhealthy", victim)
            node.unschedulable.clear()
        assert cluster.stopped == ["muster-0", "muster-3"], cluster.stopped
        for name, pod in cluster.pods().items():
            assert pod["spec"]["containers"][0]["image"] == "muster:next", name
            assert pod["metadata"]["labels"]["team"] == "a", name
            assert pod["metadata"]["annotations"]["note"] == "b", name
            assert {"operator": "Exists"} in pod["spec"]["tolerations"], name
            assert "\n{" in cluster.log(name), f"the new setting has no effect on {name}"
        assert "preStop ended with 0" in cluster.log("muster-0")
        assert not cluster.ignored_settings(), cluster.ignored_settings()
        assert {"ScalingUp", "DrainingMember", "RestartingMember", "ActivatingMember",
                "MemberUnhealthy", "RemovingMember", "ScalingDown", "UpToDate"} <= {
                    reason for reason, _ in cluster.events()}, cluster.events()
        table = cluster.kubectl("get", "musterclusters").splitlines()[1].split()
        assert table[:5] == ["muster", "3", "3", "True", "UpToDate"], table
        cluster.kubectl("annotate", "secret/backup-key", "muster.io/allowed-clusters=muster")
        cluster.change(backup={"schedule": "0 0 29 2 *", "keySecret": "backup-key"})
        cluster.await_ready()
        cluster.run_backup("backup-now")
        cluster.assert_key_was_checked("backup-now", public_key)
        claims = cluster.claims()
        cluster.delete()
        assert cluster.claims() == claims and sorted(claims) == ["muster-backup", *CLAIMS], claims


@pytest.mark.long
def test_scaling(control: ControlPlane, node: Node) -> None:
    """Also: nothing is removed while a member is down, and a stopped operator hands over."""
    with Managed(control, node, "scaling") as cluster:
        cluster.start()
        first = cluster.uids()
        with Load(cluster) as load, cluster.one_at_a_time():
            with cluster.changing("3 to 5", load, 5):
                node.unschedulable.add("scaling/muster-3")
                cluster.kubectl("scale", "mustercluster/muster", "--replicas=5")
                cluster.await_condition("Progressing", "True", "AddMember", "3 is not running")
                operator = cluster.leading_operator()
                cluster.call("DELETE", "pods", operator)
                cluster.wait(lambda: cluster.leading_operator() not in ("", operator)
                             and "has released the Lease" in cluster.log(operator), "a handover")
                assert "muster-4" not in cluster.pods()
                node.unschedulable.clear()
            with cluster.changing("5 to 3", load, 3):
                with cluster.killed("muster-1"):
                    cluster.change(size=3)
                    cluster.await_condition("Progressing", "True", "Waiting", "muster-1 is not")
                    load.progress()
                    assert "RemovingMember" not in dict(cluster.events())
                cluster.wait(lambda: cluster.status().get("step", {}).get("action") == "Remove",
                             "the removal begins")
                with cluster.killed(cluster.leading_operator()):
                    cluster.wait(lambda: "muster-4" not in cluster.pods(), "the other continues")
            assert cluster.stopped == ["muster-4", "muster-3"], cluster.stopped
            assert cluster.uids() == first and sorted(cluster.claims()) == CLAIMS
            with cluster.changing("a lost majority", load, 3), cluster.killed("muster-1",
                                                                              "muster-2"):
                cluster.await_probe("muster-0", 200)
                cluster.await_condition("Available", "False", "NoMajority")
            with cluster.changing("3 to 1", load, 1):
                cluster.change(size=1)


@pytest.mark.long
def test_lost_volumes(control: ControlPlane, node: Node) -> None:
    with Managed(control, node, "volumes") as cluster:
        cluster.start()
        before = cluster.claims()

        def await_new_claim(claim: str) -> None:
            cluster.await_condition("Progressing", "True", "Member")
            cluster.wait(lambda: cluster.claims().get(claim, before[claim]) != before[claim],
                         f"{claim} is replaced")

        with Load(cluster) as load:
            with cluster.one_at_a_time(), cluster.changing("a deleted claim", load, 3):
                cluster.call("DELETE", "persistentvolumeclaims", CLAIMS[1])
                await_new_claim(CLAIMS[1])
            assert cluster.stopped == ["muster-1", "muster-3"], cluster.stopped
            with cluster.changing("a lost volume", load, 3), cluster.killed("muster-0"):
                # As the volume controller does when a claim's volume no longer exists.
                cluster.call("PATCH", "persistentvolumeclaims", f"{CLAIMS[0]}/status",
                             {"status": {"phase": "Lost"}})
                await_new_claim(CLAIMS[0])
        assert cluster.claims()[CLAIMS[2]] == before[CLAIMS[2]]


@pytest.mark.long
def test_broken_spec(control: ControlPlane, node: Node) -> None:
    """A setting that stops musterd reaches only the temporary member. Also: other mistakes."""
    with Managed(control, node, "broken") as cluster:
        # A container that is stopped while it starts ends with the signal.
        cluster.tolerated += ["exited with 2;", "exited with -15;"]
        # A cluster that has never started must recover too.
        cluster.create(settings=SETTINGS | {"log.format": "nonsense"})
        cluster.wait(lambda: "exit code 2" in cluster.log("muster-0"), "the nodes fail")
        cluster.await_condition("Available", "False", "NotFormed")
        cluster.change(settings={"log.format": None})
        cluster.await_ready()
        first = cluster.uids()
        with Load(cluster) as load, cluster.changing("a broken setting", load, 3):
            cluster.change(settings={"log.format": "nonsense"})
            cluster.wait(lambda: cluster.log("muster-3").count("exit code 2") >= 2, "it fails")
            cluster.await_condition("Ready", "False", "AddMember", "muster-3")
            cluster.change(settings={"log.format": None})
        assert cluster.uids() == first and sorted(cluster.claims()) == CLAIMS
        cluster.change(backup={"schedule": "61 * * * *"})
        cluster.await_condition("Degraded", "True", "RequestFailed", "spec.schedule")
        cluster.change(backup={"schedule": "1 * * * *"})
        cluster.await_ready()
        cluster.call("DELETE", "services", "muster")
        cluster.change(backup=None)
        cluster.await_ready()
        assert cluster.get("services", "muster") and not cluster.get("cronjobs")["items"]
        password = cluster.secret()["admin-password"]
        cluster.call("PATCH", "secrets", "muster-credentials",
                     {"stringData": {"admin-password": "Outdated-password-1"}})
        # The other operator has no token yet.
        with cluster.killed(cluster.leading_operator()):
            cluster.await_condition("Available", "Unknown", "MembersUnknown", "admin-password")
            cluster.call("PATCH", "secrets", "muster-credentials",
                         {"stringData": {"admin-password": password}})
            cluster.await_ready()


@pytest.mark.long
def test_backup_and_restore(control: ControlPlane, node: Node) -> None:
    """The steps of the manual, with an encrypted archive that the schedule has made."""
    with Managed(control, node, "restore") as cluster:
        cluster.start(storage={"whenDeleted": "Delete"},
                      settings=SETTINGS | {"backup.public-key": cluster.create_backup_key()})
        with Load(cluster) as load:
            load.progress()
        cluster.change(backup={"schedule": "* * * * *"})
        cluster.wait(lambda: "lastBackupTime" in cluster.status(), "a scheduled backup succeeds")
        archive = min(cluster.backup_folder().glob("*.archive")).name
        cluster.delete()
        cluster.wait(lambda: list(cluster.claims()) == ["muster-backup"], "only the backups remain")
        cluster.create(restore={"archive": "missing.archive"})
        cluster.await_condition("Degraded", "True", "RestoreFailed")
        assert not cluster.pods()
        cluster.delete()
        restore = {"archive": archive, "keySecret": "backup-key"}
        cluster.kubectl("annotate", "secret/backup-key", "muster.io/allowed-clusters=muster")
        cluster.start(restore=restore)
        cluster.await_condition("Restored", "True")
        cluster.settle(3)
        load.verify()
        cluster.create("copy", size=1, credentialsSecret="muster-credentials",
                       restore=restore | {"claimName": "muster-backup"})
        for claim_or_secret in ("secret/muster-credentials", "pvc/muster-backup",
                                "secret/backup-key"):
            cluster.await_condition("Degraded", "True", "ReferenceNotAllowed",
                                    claim_or_secret.split("/")[1], name="copy")
            cluster.kubectl("annotate", "--overwrite", claim_or_secret,
                            "muster.io/allowed-clusters=muster,copy")
        cluster.await_condition("Restored", "True", name="copy")
        cluster.call("DELETE", "secrets", "backup-key")
        cluster.await_condition("Ready", "True", name="copy")
        stored = stored_configs(cluster.get("pods", "copy-0")["status"]["podIP"], 8848,
                                cluster.credentials())
        assert all(stored.get(name) == name for name in load.configs), stored


def create_tls_secret(cluster: Managed, folder: Path) -> None:
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                    "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj", "/CN=muster",
                    "-addext", f"subjectAltName=DNS:*.{cluster.domain}", "-keyout", "tls.key",
                    "-out", "tls.crt"], cwd=folder, capture_output=True, check=True)
    files = {"tls.crt": "tls.crt", "tls.key": "tls.key", "ca.crt": "tls.crt"}
    cluster.call("POST", "secrets", body={
        "metadata": {"name": "tls", "annotations": GRANT},
        "data": {key: base64.b64encode((folder / name).read_bytes()).decode()
                 for key, name in files.items()}})


@pytest.mark.long
def test_single_member_with_tls(control: ControlPlane, node: Node) -> None:
    """TLS is turned on later, so the operator manages pods with and without it."""
    with Managed(control, node, "tls") as cluster, tempfile.TemporaryDirectory() as scratch:
        cluster.start(size=1, backup={})
        assert request(cluster.addresses()[0], 8848, "GET", "/health/ready", {})[0] == 200
        create_tls_secret(cluster, Path(scratch))
        cluster.change(tls={"secretName": "tls"})
        cluster.await_ready()
        [address] = cluster.addresses()
        assert request(address, 8848, "GET", "/health/ready", {})[0] != 200
        tls = ssl.create_default_context(cafile=Path(scratch, "tls.crt"))
        with (socket.create_connection((address, 8848), 30) as plain,
              tls.wrap_socket(plain, server_hostname=f"muster-0.{cluster.domain}") as secure):
            secure.sendall(b"GET /health/ready HTTP/1.1\r\nHost: muster\r\n\r\n")
            assert secure.recv(100).startswith(b"HTTP/1.1 200")
        assert len(cluster.run_backup("backup-now")) == 1


@pytest.mark.long
def test_deletion(control: ControlPlane, node: Node) -> None:
    """A new resource continues with the retained data, even if its size differs."""
    with Managed(control, node, "deletion") as cluster:
        cluster.start(storage={"whenDeleted": "Delete"}, securityMode="compatible")
        write = request(cluster.addresses()[0], 8848, "POST", "/nacos/v1/cs/configs", {},
                        "dataId=a&group=b&content=kept")
        assert write == (200, "true"), write
        cluster.change(storage={"whenDeleted": "Retain"})
        cluster.delete()
        assert sorted(cluster.claims()) == CLAIMS
        cluster.start(size=2, storage={"whenDeleted": "Delete"}, securityMode="compatible")
        assert sorted(cluster.pods()) == ["muster-0", "muster-1"]
        read = request(cluster.addresses()[0], 8848, "GET", "/nacos/v1/cs/configs?dataId=a&group=b",
                       {})
        assert read == (200, "kept"), read
        cluster.delete()
        cluster.wait(lambda: not cluster.claims(), "the claims are deleted")


@pytest.mark.long
def test_larger_volumes(control: ControlPlane, node: Node) -> None:
    """Also: the backup claim is bound before the first backup."""
    classes = "/apis/storage.k8s.io/v1/storageclasses"
    control.api.call("POST", classes, {"metadata": {"name": "disk"}, "provisioner": "test"})
    with Managed(control, node, "growing") as cluster:
        def sizes() -> list[str]:
            return [each["spec"]["resources"]["requests"]["storage"]
                    for each in cluster.get("persistentvolumeclaims")["items"]
                    if each["metadata"]["name"] in CLAIMS]

        cluster.start(size=1, storage={"storageClassName": "disk"},
                      backup={"schedule": "0 0 29 2 *"})
        cluster.wait(lambda: cluster.get("persistentvolumeclaims", "muster-backup")["status"]
                     ["phase"] == "Bound" and not cluster.get("jobs")["items"],
                     "the backup claim is bound, and its Job is gone")
        first = cluster.uids()
        for size, reason in (("9Gi", "InvalidSpec"), ("20Gi", "RequestFailed")):
            cluster.change(storage={"size": size})
            cluster.await_condition("Degraded", "True", reason)
            cluster.change(storage={"size": "10Gi"})
            cluster.await_ready()
        control.api.call("PATCH", f"{classes}/disk", {"allowVolumeExpansion": True})
        cluster.change(storage={"size": "20480Mi"})
        cluster.await_ready()
        assert sizes() == ["20Gi"] and cluster.uids() == first, sizes()
        cluster.change(size=2)
        cluster.await_ready()
        assert sizes() == ["20Gi"] * 2 and cluster.uids()["muster-0"] == first["muster-0"], sizes()
        assert [reason for reason, _ in cluster.events()].count("ExpandingVolume") == 1
        cluster.delete()


@pytest.mark.long
def test_five_replicas(control: ControlPlane, node: Node) -> None:
    """The setting is added to a running cluster, which then tolerates two failures."""
    with Managed(control, node, "five") as cluster:
        cluster.start(size=5)
        with Load(cluster) as load:
            with cluster.one_at_a_time(), cluster.changing("five replicas", load, 5):
                cluster.change(settings={"cluster.replicas": "5"})
            assert cluster.stopped == [f"muster-{n}" for n in (4, 3, 2, 1, 0, 5)], cluster.stopped
            with cluster.changing("two failures", load, 5), cluster.killed("muster-0", "muster-1"):
                cluster.wait(lambda: [row["voterCount"] for row in cluster.member_rows().values()]
                             == [SPEC["partitions"] + 1] * 5, "every partition has a leader")
                load.progress()


@pytest.mark.long
def test_one_cluster_syncs(control: ControlPlane, node: Node) -> None:
    with Managed(control, node, "syncing") as cluster:
        cluster.apply("--wait", sync={"enabled": True, "musterCluster": "muster",
                                      "services": {"namespaces": ["syncing"]}})
        for name in ("muster", "other"):
            cluster.create(name, size=1, securityMode="compatible")
        target = "/nacos/v1/ns/instance/list?serviceName=muster&namespaceId=syncing"
        cluster.wait(lambda: any(address in request(address, 8848, "GET", target, {})[1]
                                 for address in cluster.endpoints()), "its Service is imported")
        cluster.wait(lambda: "other-0" in cluster.pods(), "the other cluster has a pod")
        assert "serviceAccountToken" not in str(cluster.pods()["other-0"]["spec"])


# This one is last, because the controllers need a while to recover from it.
@pytest.mark.long
def test_api_server_failures(control: ControlPlane, node: Node) -> None:
    """In mid-step, the API server restarts, the watches expire and the token is revoked."""
    with Managed(control, node, "outage") as cluster:
        cluster.start()
        operators = cluster.operators()

        def all_have_logged(text: str, times: int = 1) -> None:
            cluster.wait(lambda: all(cluster.log(pod).count(text) >= times for pod in operators),
                         f"the operators log '{text}'")

        with Load(cluster) as load, cluster.one_at_a_time(), cluster.changing("outage", load, 3):
            node.unschedulable.add("outage/muster-2")
            cluster.change(image="muster:next")
            await_held_restart(cluster, "muster-2")
            # A token is valid only for the account that it was issued to.
            account = cluster.call("DELETE", "serviceaccounts", "muster-operator")
            cluster.call("POST", "serviceaccounts",
                         body={"metadata": {"name": account["metadata"]["name"]}})
            control.restart_api_server()
            all_have_logged("401 Unauthorized")
            # Only a list can reveal this one, because the watches end before it.
            cluster.create("missed", image="other:1")
            control.restart_api_server()
            load.progress()
            assert not cluster.status("missed") and cluster.stopped == ["muster-2"]
            for pod in operators.values():
                node.volumes.renew_token(pod)
            all_have_logged("listed 2 musterclusters")
            cluster.await_condition("Degraded", "True", "InvalidSpec", name="missed")
            node.unschedulable.clear()
        assert cluster.stopped == ["muster-2", "muster-1", "muster-0", "muster-3"], cluster.stopped
        assert all(cluster.log(pod).count("kubelet: starting") == 1 for pod in operators)
