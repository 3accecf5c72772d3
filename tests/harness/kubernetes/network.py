"""The pod network and the cluster's DNS. No route leads out of it."""

import contextlib
import ipaddress
import subprocess
import threading
from collections.abc import Iterable, Iterator
from pathlib import Path

from harness.kubernetes.api import Object
from system.cluster.network import enter_own_network, run

SUBNET = ipaddress.ip_network("10.244.0.0/16")


class Sandbox:
    """The network namespace of a pod. It ends with the process that holds it."""

    def __init__(self, address: str, link: str) -> None:
        self.address = address
        self._holder = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec cat"],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert self._holder.stdout and self._holder.stdout.readline(), "unshare failed"
        self.namespace = f"/proc/{self._holder.pid}/ns/net"
        run("ip", "link", "add", link, "master", "pods", "up", "type", "veth", "peer", "name",
            "eth0", "netns", str(self._holder.pid))
        run("nsenter", f"--net={self.namespace}", "ip", "-batch", "-",
            text=f"link set lo up\naddress add {address}/{SUBNET.prefixlen} dev eth0\n"
                 "link set eth0 up\n")

    def close(self) -> None:
        self._holder.communicate()


class Network:
    """Moves this process to a new network namespace, so create it before any thread."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._lock = threading.Lock()
        self._addresses = enumerate(map(str, SUBNET.hosts()))
        self._names: dict[str, list[str]] = {}
        self.gateway = next(self._addresses)[1]
        enter_own_network()
        # A bridge without an address of its own changes it when pods come and go.
        run("ip", "-batch", "-",
            text="link add pods address 02:00:00:00:00:01 type bridge\n"
                 f"address add {self.gateway}/{SUBNET.prefixlen} dev pods\nlink set pods up\n")
        folder.mkdir(parents=True)
        self.publish([])

    def new_sandbox(self) -> Sandbox:
        """Addresses are never reused, so a restarted pod always has a new one."""
        with self._lock:
            number, address = next(self._addresses)
        return Sandbox(address, f"pod{number}")

    @contextlib.contextmanager
    def isolated(self, address: str) -> Iterator[None]:
        """The pod reaches no other pod, but the kubelet still reaches it."""
        number = int(ipaddress.ip_address(address)) - int(SUBNET.network_address) - 1
        run("nft", "-f", "-", text=f"""table bridge cut {{ chain forward {{
            type filter hook forward priority 0; iifname pod{number} drop; oifname pod{number} drop
            }}; }}""")
        try:
            yield
        finally:
            run("nft", "delete", "table", "bridge", "cut")

    def resolve(self, name: str) -> list[str]:
        return self._names.get(name, [])

    def publish(self, slices: Iterable[Object]) -> None:
        """Replaces the hosts file that all pods share with the names of these EndpointSlices.

        There is no kube-proxy, so every Service resolves to its endpoints, like a headless one.
        """
        names = {"localhost": ["127.0.0.1"]}
        for each in slices:
            about = each["metadata"]
            service = (f"{about['labels']['kubernetes.io/service-name']}.{about['namespace']}"
                       ".svc.cluster.local")
            for endpoint in each.get("endpoints") or []:
                if endpoint["conditions"].get("ready", True):
                    names.setdefault(service, []).extend(endpoint["addresses"])
                    if "hostname" in endpoint:
                        names[f"{endpoint['hostname']}.{service}"] = endpoint["addresses"]
        draft = self.folder / "hosts.new"
        draft.write_text("".join(f"{address} {name} {name}.\n" for name, addresses in names.items()
                                 for address in addresses))
        draft.replace(self.folder / "hosts")
        self._names = names
