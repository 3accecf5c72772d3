"""Checks the files that tools/release has put into a folder."""

import re
import sysconfig
import tarfile
import tempfile
from collections.abc import Iterable
from pathlib import Path

from deploy.container.engine import attempt, run
from harness.kubernetes.programs import find
from harness.support.server import ROOT

LICENSES = "THIRD-PARTY-LICENSES.txt"
VERSION = re.findall(r"project\(muster VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[0]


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


class Files:
    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def one(self, pattern: str) -> Path:
        found = list(self.folder.glob(pattern))
        assert len(found) == 1, f"{pattern} matches {found} in {self.folder}"
        return found[0]

    def tarball(self) -> Path:
        return self.one(f"muster-{VERSION}-linux-*.tar.gz")

    def checksums_cover_every_file(self) -> None:
        verified = run("env", "-C", self.folder, "LC_ALL=C", "sha256sum", "--check", "--strict",
                       "SHA256SUMS").splitlines()
        expected = {file.name for file in self.folder.iterdir()} - {"SHA256SUMS"}
        assert {line.removesuffix(": OK") for line in verified} == expected, verified

    def licenses_cover_bundled_libraries(self) -> None:
        licenses = self.one(LICENSES).read_text()
        with tarfile.open(self.tarball()) as tarball:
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
        expect_notices(licenses, owners_of(libraries))
        assert re.search(r"^gnutls28=\S+ +LGPL ", licenses, re.M)
        assert re.search(r"^openssl=\S+ +libssl", licenses, re.M)
        assert Path("/usr/share/common-licenses/LGPL-2.1").read_text().strip() in licenses

    def chart_names_the_image_of_this_version(self) -> None:
        with tempfile.TemporaryDirectory() as home:
            manifests = run("env", f"HOME={home}", find("helm"), "template", "muster",
                            self.one(f"muster-{VERSION}.tgz"))
        assert set(re.findall(r'image: "?([^"\s]+)', manifests)) == {f"muster:{VERSION}"}
