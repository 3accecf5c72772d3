"""The operator in a namespace of its own, and its MusterCluster `muster`."""

import contextlib
import time
from collections.abc import Iterator
from typing import Any, Self

from deploy.helm.load import Load
from deploy.helm.release import QUICK, Release
from harness.kubernetes.api import Object, path_of
from harness.kubernetes.control_plane import LOGS, ControlPlane
from harness.kubernetes.pod import Node
from harness.support.server import wait_until

DEFINITION = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/musterclusters.muster.io"
SETTINGS = {"consul.enabled": "true"}
SPEC: Object = {"partitions": QUICK["settings"]["storage.partitions"], "settings": SETTINGS,
                "stopDelaySeconds": QUICK["stopDelay"]}
GRANT = {"muster.io/allowed-clusters": "muster"}


def resource(name: str, spec: Object) -> Object:
    return {"apiVersion": "muster.io/v1alpha1", "kind": "MusterCluster",
            "metadata": {"name": name}, "spec": spec}


class Managed(Release):
    """The cluster's pods and Services have the names that those of the chart have."""

    POLL_S = 0.2

    def __init__(self, control: ControlPlane, node: Node, namespace: str,
                 values: Object | None = None) -> None:
        super().__init__(control, node, namespace, (values or {}) | {"operator": {
            "enabled": True, "leaseSeconds": 4, "allowPodTemplates": True,
            "installCRD": not control.api.find(DEFINITION)}})
        # The pods that were stopped within `one_at_a_time`.
        self.stopped: list[str] = []

    def __enter__(self) -> Self:
        for log in LOGS.glob(f"{self.namespace}-*.log"):
            log.unlink()
        self.apply()
        self.wait(lambda: self.control.api.find(self.path("musterclusters")),
                  "the API server serves MusterClusters")
        return self

    def __exit__(self, *_: object) -> None:
        # This frees the CPU without waiting for the garbage collector.
        self.node.before_stop.pop(self.namespace, None)
        self.node.killed.update(f"{self.namespace}/{pod['metadata']['name']}"
                                for pod in self.get("pods")["items"])

    def path(self, plural: str, name: str = "") -> str:
        return path_of(plural, self.namespace, name)

    def call(self, method: str, plural: str, name: str = "", body: Object | None = None) -> Object:
        return self.control.api.call(method, self.path(plural, name), body)

    def secret(self, name: str = "") -> dict[str, str]:
        return super().secret(name or "muster-credentials")

    def create(self, name: str = "muster", **spec: Any) -> None:
        self.call("POST", "musterclusters", body=resource(name, SPEC | spec))

    def start(self, **spec: Any) -> None:
        self.create(**spec)
        self.await_ready()

    def change(self, **spec: Any) -> None:
        self.call("PATCH", "musterclusters", "muster", {"spec": spec})

    def delete(self) -> None:
        self.call("DELETE", "musterclusters", "muster")
        self.wait(lambda: not self.pods() and not any(
            self.control.api.find(self.path(plural, "muster"))
            for plural in ("musterclusters", "statefulsets", "services")), "the cluster is gone")

    def status(self, name: str = "muster") -> Object:
        """Empty until the operator has seen the current spec."""
        found = self.get("musterclusters", name)
        status = found.get("status", {})
        return status if status.get("observedGeneration") == found["metadata"]["generation"] else {}

    def await_condition(self, kind: str, status: str, reason: str = "", message: str = "",
                        name: str = "muster") -> None:
        self.wait(lambda: any(each["type"] == kind and each["status"] == status
                              and reason in each["reason"] and message in each["message"]
                              for each in self.status(name).get("conditions", [])),
                  lambda: f"{kind}={status} {reason} {message}; status: {self.status(name)}")

    def await_ready(self) -> None:
        self.await_condition("Ready", "True", "UpToDate")

    def events(self) -> list[tuple[str, str]]:
        found = self.get("events", "?fieldSelector=involvedObject.kind%3DMusterCluster")["items"]
        found.sort(key=lambda each: int(each["metadata"]["resourceVersion"]))
        return [(each["reason"], each["message"]) for each in found]

    def claims(self) -> dict[str, str]:
        return {each["metadata"]["name"]: each["metadata"]["uid"]
                for each in self.get("persistentvolumeclaims")["items"]}

    def operators(self) -> dict[str, Object]:
        found = self.get("pods", "?labelSelector=app.kubernetes.io/component%3Doperator")
        return {pod["metadata"]["name"]: pod for pod in found["items"]}

    def leading_operator(self) -> str:
        lease = self.control.api.find(self.path("leases", "muster-operator")) or {"spec": {}}
        return lease["spec"].get("holderIdentity", "").split("_")[0]

    def member_rows(self) -> dict[str, Object]:
        """By pod name, from the first pod that knows a leader for every partition."""
        for address in self.endpoints():
            rows = self.members(address)
            if sum(row["leaderCount"] for row in rows) == SPEC["partitions"] + 1:
                return {row["address"].split(".")[0]: row for row in rows}
        return {}

    @contextlib.contextmanager
    def one_at_a_time(self) -> Iterator[None]:
        """When a pod gets SIGTERM, it must not lead or vote, and all others must be active."""
        def check(pod: str) -> None:
            if not pod.removeprefix("muster-").isdigit():
                return
            rows: dict[str, Object] = {}
            wait_until(lambda: rows.update(self.member_rows()) or rows, 10, "all have leaders", 0.1)
            own = rows.pop(pod, {})
            assert not own.get("voterCount") and not own.get("leaderCount"), f"stopped as {own}"
            assert all(row["wish"] == "active" for row in rows.values()), rows
            self.stopped.append(pod)

        self.stopped = []
        self.node.before_stop[self.namespace] = check
        yield
        del self.node.before_stop[self.namespace]

    @contextlib.contextmanager
    def changing(self, name: str, load: Load, size: int) -> Iterator[None]:
        """After the block, the cluster must reach its spec, and have every acknowledged write."""
        start = time.monotonic()
        yield
        self.await_ready()
        self.settle(size)
        load.progress()
        load.verify()
        print(f"{name}: {time.monotonic() - start:.0f} s, "
              f"{load.unacknowledged} writes not acknowledged so far", flush=True)
