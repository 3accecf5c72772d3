"""The address that a pod listens on, and those that its clients then have."""

import os
import re
import subprocess
import tempfile
from pathlib import Path

from deploy.helm.release import MUSTERD, request
from harness.support.server import ROOT, Server

IPV4, IPV6 = "10.7.0.2/24", "fd00:7::2/64"
# The interface's addresses, the variables, the settings file, and the expected address.
CASES: list[tuple[list[str], dict[str, str], str, str]] = [
    ([IPV4], {"CONTAINER_POD_IPS": "10.7.0.2"}, "", "0.0.0.0"),
    ([IPV6], {"CONTAINER_POD_IPS": "fd00:7::2"}, "", "::"),
    ([IPV4, IPV6], {"CONTAINER_POD_IPS": "10.7.0.2,fd00:7::2"}, "", "::"),
    ([IPV6], {}, "", "::"),
    ([IPV4, IPV6], {}, "", "0.0.0.0"),
    ([], {}, "", "0.0.0.0"),
    ([IPV6], {"MUSTER_SERVER_ADDRESS": "0.0.0.0"}, "", "0.0.0.0"),
    ([IPV6], {}, "server:\n  address: 127.0.0.1\n", "127.0.0.1")]


def test_listen_address() -> None:
    for addresses, variables, settings, expected in CASES:
        script = ["ip link set lo up", "ip link add eth0 up type veth peer name other",
                  "ip link set other up",
                  *(f"ip address add {each} dev eth0" for each in addresses), 'exec sh "$@"']
        with tempfile.TemporaryDirectory() as scratch:
            Path(scratch, "a.yml").write_text(f"log.level: info\n{settings}")
            report = subprocess.run(
                ["unshare", "--net", "sh", "-ec", "\n".join(script), "sh",
                 ROOT / "deploy/container/entrypoint", "--config", "a.yml", "--check-config"],
                env={"PATH": f"{MUSTERD.parent}:{os.environ['PATH']}", "MUSTER_DATA_DIR": scratch,
                     **variables}, cwd=scratch, capture_output=True, text=True, check=False)
        assert re.search(rf"Nacos HTTP on \[?{re.escape(expected)}]?:8848", report.stdout), (
            addresses, variables, settings, report)


def test_ipv4_client_of_a_dual_stack_node() -> None:
    """Rules name the client as 127.0.0.1, and not as ::ffff:127.0.0.1."""
    with Server(host="::", name="dual-stack") as server:
        def call(method: str, headers: dict[str, str], content: str = "") -> tuple[int, str]:
            return request("127.0.0.1", server.port, method,
                           f"/nacos/v1/cs/configs?dataId=a&group=b&content={content}", headers)

        assert call("POST", {}, "formal") == (200, "true")
        assert call("POST", {"betaIps": "127.0.0.1"}, "beta") == (200, "true")
        assert call("GET", {}) == (200, "beta")
