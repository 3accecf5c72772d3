"""The files of a release. The checks that complete.py also runs are in files.py."""

import re

import pytest

from deploy.artifacts.files import LICENSES, Files, expect_notices
from harness.kubernetes.programs import find
from harness.support.server import ROOT

FILES = Files(ROOT / "build/test-release/files")


def test_checksums_cover_every_file() -> None:
    FILES.checksums_cover_every_file()


def test_licenses_cover_bundled_libraries() -> None:
    FILES.licenses_cover_bundled_libraries()


def test_licenses_cover_static_and_header_only_libraries() -> None:
    licenses = FILES.one(LICENSES).read_text()
    expect_notices(licenses, ["librocksdb-dev", "libgoogle-perftools-dev", "libabsl-dev",
                              "libcli11-dev", "libdtl-dev", "libvalijson-dev"])
    assert re.search(r"^@codemirror/view \S+\n\nMIT License", licenses, re.M)
    assert "doctest-dev" not in licenses, "a library of the tests is listed"


@pytest.mark.skipif(not find("helm"),
                    reason="the packaged chart needs Helm; install it or micromamba, or set HELM")
def test_chart_names_the_image_of_this_version() -> None:
    FILES.chart_names_the_image_of_this_version()
