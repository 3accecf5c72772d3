"""Checks a complete release: its files, its image, and its tarball on a minimal Debian 13."""

import json
import tarfile
from collections.abc import Callable, Iterator

import pytest

from deploy.artifacts import test_files, test_tarball
from deploy.artifacts.files import LICENSES, VERSION, Files
from deploy.artifacts.tarball import PREFIX, RUN, Tarball
from deploy.container import engine
from deploy.container.engine import podman, run
from deploy.container.node import Node
from harness.kubernetes.programs import find
from harness.support.server import ROOT
from system.database.servers import Database, mysql

FILES = Files(ROOT / "build/test-release-complete")
IMAGE = f"muster:{VERSION}"
IMAGE_ARCHIVE = f"muster-{VERSION}-image-*.tar"

pytestmark = [
    pytest.mark.skipif(not find("helm") or not (ROOT / "build/mysql").exists(),
                       reason="Helm and MySQL come from conda-forge; install micromamba"),
    pytest.mark.skipif(not FILES.folder.exists(),
                       reason="building the image needs root and mount namespaces")]


@pytest.fixture(scope="module")
def tarball(container_engine: None) -> Iterator[Tarball]:
    shared = Tarball(FILES, "localhost/debian-base:13")
    podman("import", "--quiet", "--change=ENV PATH=/usr/bin", ROOT / "build/debian-13-root.tar",
           shared.image)
    with shared.unpacked():
        assert podman(*shared.in_image("--rm"), "cat", "/etc/debian_version").startswith("13.")
        yield shared


@pytest.mark.parametrize("check", [test_files.test_checksums_cover_every_file,
                                   test_files.test_licenses_cover_bundled_libraries,
                                   test_files.test_chart_names_the_image_of_this_version])
def test_release_files(check: Callable[[Files], None]) -> None:
    check(FILES)


def test_has_both_packages() -> None:
    for name in ("muster", "muster-dbgsym"):
        package = FILES.one(f"{name}_{VERSION}_*.deb")
        assert run("dpkg-deb", "--field", package, "Version").strip() == VERSION


def test_image_has_the_name_that_the_chart_uses() -> None:
    """Docker reads this manifest, and Kubernetes expands the chart's name in the same way."""
    with tarfile.open(FILES.one(IMAGE_ARCHIVE)) as archive:
        manifest = archive.extractfile("manifest.json")
        assert manifest
        assert f"docker.io/library/{IMAGE}" in json.load(manifest)[0]["RepoTags"]


def test_image_serves_a_config(container_engine: None) -> None:
    engine.load(FILES.one(IMAGE_ARCHIVE))
    podman(*RUN, "--pull=never", "--detach", "--name=image", IMAGE)
    with engine.removed_afterwards("image"):
        node = Node("image")
        node.wait_ready()
        node.publish("greeting", "hello")
        assert node.get("greeting").text == "hello"
        assert engine.is_healthy("image")
        assert "\nrocksdb=" in podman("exec", "image", "cat", f"/usr/share/doc/muster/{LICENSES}")
        revision = engine.inspect("image")["Config"]["Labels"]["org.opencontainers.image.revision"]
        assert f"{VERSION} ({revision})" in podman("exec", "image", "musterd", "--version")


@pytest.mark.parametrize("check", [test_tarball.test_serves_a_config_with_bundled_libraries_only,
                                   test_tarball.test_trusts_the_certificates_of_the_host,
                                   test_tarball.test_loads_the_bundled_openssl_provider])
def test_on_debian_13(tarball: Tarball, check: Callable[[Tarball], None]) -> None:
    check(tarball)


def test_tarball_logs_in_to_mysql(tarball: Tarball) -> None:
    """MySQL's default authentication method needs one of MariaDB's plugins."""
    database = Database(mysql())
    with tarball.serving(*(f"--{key}={value}" for key, value in database.settings.items())) as node:
        node.wait(lambda: "config_info" in database.sql("SHOW TABLES"), "the mirror has tables")
        plugin = f"{PREFIX}/lib/libmariadb3/plugin/caching_sha2_password.so"
        assert plugin in tarball.loaded_libraries()
