"""Command lines for JVMs that live for seconds or minutes."""

import os
import re
import subprocess
from collections.abc import Mapping
from pathlib import Path

# Such a JVM spends most of its time on loading, verifying and compiling classes. Its own messages
# go to stderr, because adapters respond on stdout. Netty and Protobuf use sun.misc.Unsafe and
# native libraries, which Java warns about unless they are allowed.
SHORT_RUN = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xms64m",
             "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote",
             "-XX:+DisplayVMOutputToStderr", "-Xlog:disable", "-Xlog:all=warning:stderr",
             "--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED")
# The Nacos SDK waits 3 s by default, which a JVM that is starting on a busy machine can exceed.
NACOS_TIMEOUTS = {f"nacos.remote.client.grpc.{name}": 30_000
                  for name in ("timeout", "server.check.timeout", "health.timeout")}


def jdk() -> Path:
    """Returns the home folder of the `java` on the PATH, which may be a link or a script."""
    settings = subprocess.run(["java", "-XshowSettings:properties", "-version"], text=True,
                              capture_output=True, check=True).stderr
    return Path(re.findall(r"java\.home = (.+)", settings)[0])


def class_path(home: Path) -> str:
    # nacos-client has its own copies of classes in nacos-common, which its gRPC needs.
    jars = sorted(home.glob("lib/*.jar"),
                  key=lambda jar: (not jar.name.startswith("nacos-client-3"), jar.name))
    return os.pathsep.join(map(str, [*jars, home / "classes"]))


def command(home: Path, main: str, work: Path, properties: Mapping[str, object]) -> list[str]:
    """Runs the class `main` of `home`, which has `classes` and `lib`. The libraries write their
    logs, caches and snapshots below `work`."""
    named = {"user.home": work, "java.io.tmpdir": work, **properties}
    return ["java", *SHORT_RUN, "-Xmx256m", *(f"-D{key}={value}" for key, value in named.items()),
            "-cp", class_path(home), main]
