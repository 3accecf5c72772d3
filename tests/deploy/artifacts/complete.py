"""Checks a complete release: its files, its image, and its tarball on a minimal Debian 13."""

import contextlib
import json
import sys
import tarfile
from collections.abc import Iterator
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parents[2])

from deploy.artifacts.files import LICENSES, VERSION, Files
from deploy.artifacts.tarball import PREFIX, RUN, Tarball
from deploy.container import engine
from deploy.container.engine import podman, run
from deploy.container.node import Node
from harness.kubernetes.programs import find
from harness.support.server import ROOT
from system.database.servers import Database, mysql

FILES = Files(ROOT / "build/test-release-complete")
TARBALL = Tarball(FILES, "localhost/debian-base:13")
IMAGE = f"muster:{VERSION}"


def image_archive() -> Path:
    return FILES.one(f"muster-{VERSION}-image-*.tar")


def has_both_packages() -> None:
    for name in ("muster", "muster-dbgsym"):
        package = FILES.one(f"{name}_{VERSION}_*.deb")
        assert run("dpkg-deb", "--field", package, "Version").strip() == VERSION


def image_has_the_name_that_the_chart_uses() -> None:
    """Docker reads this manifest, and Kubernetes expands the chart's name in the same way."""
    with tarfile.open(image_archive()) as archive:
        manifest = archive.extractfile("manifest.json")
        assert manifest
        assert f"docker.io/library/{IMAGE}" in json.load(manifest)[0]["RepoTags"]


def image_serves_a_config() -> None:
    podman(*RUN, "--pull=never", "--detach", "--name=image", IMAGE)
    try:
        node = Node("image")
        node.wait_ready()
        node.publish("greeting", "hello")
        assert node.get("greeting").text == "hello"
        assert engine.is_healthy("image")
        assert "\nrocksdb=" in podman("exec", "image", "cat", f"/usr/share/doc/muster/{LICENSES}")
        revision = engine.inspect("image")["Config"]["Labels"]["org.opencontainers.image.revision"]
        assert f"{VERSION} ({revision})" in podman("exec", "image", "musterd", "--version")
    finally:
        engine.keep_log("image")
        podman("rm", "--force", "--time=0", "--volumes", "image")


def tarball_logs_in_to_mysql() -> None:
    """MySQL's default authentication method needs one of MariaDB's plugins."""
    database = Database(mysql())
    with TARBALL.serving(*(f"--{key}={value}" for key, value in database.settings.items())) as node:
        node.wait(lambda: "config_info" in database.sql("SHOW TABLES"), "the mirror has tables")
        plugin = f"{PREFIX}/lib/libmariadb3/plugin/caching_sha2_password.so"
        assert plugin in TARBALL.loaded_libraries()


@contextlib.contextmanager
def debian_13() -> Iterator[None]:
    podman("import", "--quiet", "--change=ENV PATH=/usr/bin", ROOT / "build/debian-13-root.tar",
           TARBALL.image)
    with TARBALL.unpacked():
        assert podman(*TARBALL.in_image("--rm"), "cat", "/etc/debian_version").startswith("13.")
        yield


def main() -> int:
    checks = [FILES.checksums_cover_every_file, FILES.licenses_cover_bundled_libraries,
              FILES.chart_names_the_image_of_this_version, has_both_packages,
              image_has_the_name_that_the_chart_uses, image_serves_a_config, *TARBALL.checks(),
              tarball_logs_in_to_mysql]
    if not find("helm") or not (ROOT / "build/mysql").exists():
        return engine.skip(checks, "Helm and MySQL come from conda-forge; install micromamba")
    if not FILES.folder.exists():
        return engine.skip(checks, "building the image needs root and mount namespaces")
    return engine.main(image_archive(), checks, debian_13)


if __name__ == "__main__":
    sys.exit(main())
