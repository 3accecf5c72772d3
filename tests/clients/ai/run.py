"""The AI calls of Java's nacos-client and nacos-maintainer-client, with accounts on."""

import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from clients.harness.accounts import Admin
from clients.harness.install import _java_home
from support.server import Server


def main() -> int:
    home = _java_home("ai")
    # nacos-client has its own copies of classes in nacos-common, which its gRPC needs.
    jars = [home / "classes", *home.glob("lib/nacos-client-3*.jar"), home / "lib/*"]
    with (Server(name="ai", ready_s=60, settings={"core.auth.enabled": "true"}) as node,
          tempfile.TemporaryDirectory(prefix="muster-ai-") as folder):
        admin = Admin(node)
        admin.create()
        return subprocess.run(
            ["java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
             f"-Duser.home={folder}", "-Dcom.alibaba.nacos.client.local.ip=127.0.0.1",
             "-Dnacos.remote.client.grpc.server.check.timeout=30000",
             "-DMAINTAINER.CLIENT.MAX.RETRY.TIMES=0", "-DMAINTAINER.CLIENT.READ.TIMEOUT=30000",
             "-cp", ":".join(map(str, jars)), "muster.ai.Main",
             node.address, admin.me.name, admin.me.password],
            timeout=280, check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
