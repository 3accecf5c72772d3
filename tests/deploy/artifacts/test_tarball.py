"""The tarball on Debian 12. The checks are in tarball.py, because complete.py also runs them."""

from collections.abc import Iterator

import pytest

from deploy.artifacts.files import Files
from deploy.artifacts.tarball import Tarball
from deploy.container import engine
from harness.support.server import ROOT

FOLDER = ROOT / "build/test-release"

pytestmark = pytest.mark.skipif(not (FOLDER / "base.tar").exists(),
                                reason="the base image needs root and mount namespaces")


@pytest.fixture(scope="module")
def tarball(container_engine: None) -> Iterator[Tarball]:
    engine.load(FOLDER / "base.tar")
    shared = Tarball(Files(FOLDER / "files"), "localhost/debian-base:latest")
    with shared.unpacked():
        yield shared


def test_serves_a_config_with_bundled_libraries_only(tarball: Tarball) -> None:
    tarball.serves_a_config_with_bundled_libraries_only()


def test_trusts_the_certificates_of_the_host(tarball: Tarball) -> None:
    tarball.trusts_the_certificates_of_the_host()


def test_loads_the_bundled_openssl_provider(tarball: Tarball) -> None:
    tarball.loads_the_bundled_openssl_provider()
