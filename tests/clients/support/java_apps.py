"""The Java programs that use Nacos' frameworks and administrative SDKs."""

import subprocess
from pathlib import Path

from . import examples, jvm, packages
from .install import SOURCES, old_java_home
from .workdir import workdir

PARENT_POM = SOURCES / "java/pom.xml"
RUN_S = 600


def sdk() -> Path:
    return packages.java_project("nacos-apps", SOURCES / "apps", PARENT_POM) / "sdk"


def frameworks() -> dict[str, Path]:
    """The migration's programs, by the example whose libraries they use."""
    return {example: examples.java_adapter(example, SOURCES / "apps" / folder)
            for example, folder in (("spring-cloud-alibaba", "spring"),
                                    ("spring-cloud-consul", "spring"), ("dubbo", "dubbo"))}


def plain_sdks() -> dict[str, Path]:
    """The classes of `sdk` with the jars of each major version."""
    newest = sdk()
    return {"java1": old_java_home("1.4.1", newest), "java2": old_java_home("2.2.1", newest),
            "java3": newest}


def install(name: str) -> Path:
    """`name` is `maintainer`, `ai` or `latest`."""
    return packages.java_project(f"nacos-{name}", SOURCES / name)


def run(name: str, *arguments: str, main: str = "Main") -> None:
    """Runs the class `main` of a project of `install`, which prints its own results."""
    properties = {"com.alibaba.nacos.client.local.ip": "127.0.0.1", **jvm.NACOS_TIMEOUTS,
                  # A retry would hide that the first attempt has failed.
                  "MAINTAINER.CLIENT.MAX.RETRY.TIMES": 0, "MAINTAINER.CLIENT.READ.TIMEOUT": 30_000,
                  "MAINTAINER.CLIENT.CONNECT.TIMEOUT": 30_000}
    with workdir(name) as folder:
        command = jvm.command(install(name), f"muster.{name}.{main}", folder, properties)
        code = subprocess.run([*command, *arguments], timeout=RUN_S, check=False).returncode
    assert code == 0, "see the lines above"
