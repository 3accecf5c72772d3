"""The files of a release."""

import re
import sysconfig
import tarfile
import tempfile
from collections.abc import Iterable
from pathlib import Path

import pytest

from deploy.artifacts.files import LICENSES, VERSION, Files
from deploy.container.engine import attempt, run
from harness.kubernetes.programs import find
from harness.support.server import ROOT


def owners_of(libraries: list[str]) -> set[str]:
    """The packages of these files in the system's library folder, which has two names."""
    folder = f"/lib/{sysconfig.get_config_var('MULTIARCH')}/"
    paths = [f"{top}{folder}{name}" for name in libraries for top in ("", "/usr")]
    found = attempt("dpkg-query", "--search", *paths).stdout
    owners = {name: package for package, name in re.findall(rf"(?m)^(\S+): .*{folder}(.*)", found)}
    assert set(owners) == set(libraries), f"no package has {set(libraries) - set(owners)}"
    return set(owners.values())


def expect_notices(licenses: str, packages: Iterable[str]) -> None:
    table = {(source, name) for source, names in re.findall(r"(?m)^(\S+=\S+) +(.*)", licenses)
             for name in names.replace(",", "").split()}
    fields = "${source:Package}=${source:Version} ${Package}\n"
    for source, name in map(str.split, run("dpkg-query", "-Wf", fields, *packages).splitlines()):
        assert (source, name) in table, f"the table lacks {name} from {source}"
        notice = Path("/usr/share/doc", name, "copyright").read_text(errors="replace")
        assert notice.strip() in licenses, f"the notice of {name} is missing"


@pytest.fixture
def files() -> Files:
    return Files(ROOT / "build/test-release/files")


def test_checksums_cover_every_file(files: Files) -> None:
    verified = run("env", "-C", files.folder, "LC_ALL=C", "sha256sum", "--check", "--strict",
                   "SHA256SUMS").splitlines()
    expected = {file.name for file in files.folder.iterdir()} - {"SHA256SUMS"}
    assert {line.removesuffix(": OK") for line in verified} == expected, verified


def test_licenses_cover_bundled_libraries(files: Files) -> None:
    licenses = files.one(LICENSES).read_text()
    with tarfile.open(files.tarball()) as tarball:
        libraries, copy = [], None
        for member in tarball:
            path = member.name.partition("/")[2]
            if path.startswith("lib/") and member.isfile():
                libraries.append(path.removeprefix("lib/"))
            elif path == f"share/doc/muster/{LICENSES}":
                inside = tarball.extractfile(member)
                copy = inside.read().decode() if inside else None
    assert copy == licenses, f"the tarball lacks {LICENSES}, or has a different one"
    assert "libssl.so.3" in libraries and "libc.so.6" not in libraries, libraries
    libraries.remove("libstdc++.so.6")
    assert "The GNU C++ library (libstdc++)" in licenses
    expect_notices(licenses, owners_of(libraries))
    assert re.search(r"^gnutls28=\S+ +LGPL ", licenses, re.M)
    assert re.search(r"^openssl=\S+ +libssl", licenses, re.M)
    assert Path("/usr/share/common-licenses/LGPL-2.1").read_text().strip() in licenses


def test_licenses_cover_static_and_header_only_libraries(files: Files) -> None:
    licenses = files.one(LICENSES).read_text()
    expect_notices(licenses, ["librocksdb-dev", "libgoogle-perftools-dev", "libabsl-dev",
                              "libcli11-dev", "libdtl-dev", "libvalijson-dev"])
    assert re.search(r"^@codemirror/view \S+\n\nMIT License", licenses, re.M)
    assert "doctest-dev" not in licenses, "a library of the tests is listed"


@pytest.mark.skipif(not find("helm"),
                    reason="the packaged chart needs Helm; install it or micromamba, or set HELM")
def test_chart_names_the_image_of_this_version(files: Files) -> None:
    with tempfile.TemporaryDirectory() as home:
        manifests = run("env", f"HOME={home}", find("helm"), "template", "muster",
                        files.one(f"muster-{VERSION}.tgz"))
    assert set(re.findall(r'image: "?([^"\s]+)', manifests)) == {f"muster:{VERSION}"}
