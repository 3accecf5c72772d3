"""Unpacks the Debian package of the step `package`, and starts what its unit starts.

Environment: MUSTER_TEST_LOGS = where the log goes (default build/test-logs).
"""

import re
import shlex
import subprocess
import tempfile
from pathlib import Path

import pytest

from harness.support.commands import run
from harness.manual.pages import broken_links, read
from harness.support.server import ROOT, Server
from harness.support.source_files import source_files

UNIT = "usr/lib/systemd/system/muster.service"
# apt upgrades a host that has this one.
RELEASED = "0.1.0"


@pytest.fixture(scope="module")
def package():
    [path] = (ROOT / "build/test-packages").glob("muster_*.deb")
    return str(path)


@pytest.fixture(scope="module")
def unpacked(package):
    with tempfile.TemporaryDirectory(prefix="muster-package-") as folder:
        root = Path(folder) / "root"
        run("dpkg-deb", "-x", package, root)
        yield root


def exec_start(unpacked):
    """The unit's command, with what the package has taken from where it is unpacked."""
    [line] = [line for line in (unpacked / UNIT).read_text().splitlines()
              if line.startswith("ExecStart=")]
    words = shlex.split(line.partition("=")[2])
    return [str(unpacked / word[1:]) if (unpacked / word[1:]).is_file() else word
            for word in words]


def test_contents(package, unpacked):
    """Files, rights and dependencies are those of the documentation."""
    for name, mode in (("usr/bin/musterd", 0o755), ("usr/bin/musterctl", 0o755),
                       ("etc/muster/application.yml", 0o644), (UNIT, 0o644),
                       ("usr/share/muster/backup.sh", 0o644),
                       ("usr/share/muster/monitoring/alerts.yml", 0o644),
                       ("usr/share/muster/monitoring/dashboard.json", 0o644),
                       ("usr/share/bash-completion/completions/musterctl", 0o644),
                       ("usr/share/zsh/vendor-completions/_musterctl", 0o644),
                       ("usr/share/doc/muster/README.md", 0o644),
                       ("usr/share/doc/muster/THIRD-PARTY-LICENSES.txt", 0o644),
                       ("usr/share/doc/muster/reference/operations/clusters.md", 0o644),
                       ("usr/share/doc/muster/tutorials/secured-cluster.md", 0o644)):
        found = (unpacked / name).stat().st_mode & 0o777
        assert found == mode, f"{name} has mode {found:o}"
    depends = run("dpkg-deb", "-f", package, "Depends")
    for library in ("libcaf-io0.17", "librdkafka1", "libssl3", "systemd"):
        assert library in depends, f"{library} is not in: {depends}"
    assert "/etc/muster/application.yml" in run("dpkg-deb", "-I", package, "conffiles")
    version = run("dpkg-deb", "-f", package, "Version").strip()
    newer = subprocess.run(["dpkg", "--compare-versions", version, "gt", RELEASED], check=False)
    assert newer.returncode == 0, f"{version} is no upgrade of {RELEASED}"


def is_stripped(program):
    return not re.search(r"\.(symtab|debug_)", run("readelf", "-SW", program))


def test_symbols_are_apart(package, unpacked):
    """The programs are stripped, and the second package has their functions and lines."""
    symbols = package.replace("/muster_", "/muster-dbgsym_")
    version = run("dpkg-deb", "-f", package, "Version").strip()
    assert run("dpkg-deb", "-f", symbols, "Depends").strip() == f"muster (= {version})"
    run("dpkg-deb", "-x", symbols, unpacked)
    for name in ("musterd", "musterctl", "muster-agent"):
        program = unpacked / "usr/bin" / name
        assert is_stripped(program), f"{name} is not stripped"
        build_id = re.search(r"Build ID: (\w+)", run("readelf", "-n", program))[1]
        debug = unpacked / f"usr/lib/debug/.build-id/{build_id[:2]}/{build_id[2:]}.debug"
        main = re.search(r"^(\w+) [Tt] main$", run("nm", "--no-sort", debug), re.M)[1]
        place = run("addr2line", "-e", debug, main)
        assert re.search(r"main\.cpp:\d+", place), f"main of {name} is at {place}"


def test_links_lead_somewhere(unpacked):
    """Links of the installed pages, without those to other hosts."""
    pages = sorted((unpacked / "usr/share/doc/muster").rglob("*.md"))
    assert any(list(read(page).links()) for page in pages), "no page has a link"
    broken = list(broken_links(pages))
    assert not broken, f"these links lead nowhere: {', '.join(broken)}"


def test_manual_is_complete(unpacked):
    """It has every file of the manual and the examples, and every path that a page names."""
    for source, target in (("deploy/docs/", "doc/muster"), ("deploy/examples/", "muster/examples")):
        for name in source_files(ROOT):
            if name.startswith(source):
                installed = unpacked / "usr/share" / target / name.removeprefix(source)
                assert installed.read_bytes() == (ROOT / name).read_bytes(), name
    for page in (unpacked / "usr/share/doc/muster").rglob("*.md"):
        for path in re.findall(r"usr/share/(?:doc/)?muster/[\w./-]*\w", page.read_text()):
            assert (unpacked / path).exists(), f"{page.name} names /{path}"


def test_unit_is_valid(unpacked):
    """systemd finds nothing to say about the unit, and makes its user."""
    text = (unpacked / UNIT).read_text()
    copy = unpacked / "muster.service"
    copy.write_text(text.replace("ExecStart=/usr/bin", f"ExecStart={unpacked}/usr/bin"))
    backup_timer = (unpacked / UNIT).with_name("muster-backup.timer")
    said = subprocess.run(["systemd-analyze", "verify", copy, backup_timer], capture_output=True,
                          text=True, check=False)
    assert not said.stderr and said.returncode == 0, said.stderr
    run("systemd-sysusers", f"--root={unpacked}", "muster.conf")
    assert "muster:" in (unpacked / "etc/passwd").read_text()
    assert "muster-backup:" in (unpacked / "etc/passwd").read_text()


def test_unit_starts(unpacked):
    """The unit's command serves, with another data directory and port, and ends at SIGTERM."""
    program, *words = exec_start(unpacked)
    at = words.index("--data")
    del words[at:at + 2]
    with Server(binary=program, args=words, name="package") as node:
        assert node.stop() == 0


def test_installs_below_prefix(unpacked):
    """`cmake --install --prefix` puts all files there, and its unit names those."""
    prefix = unpacked / "opt/muster"
    run("cmake", "--install", ROOT / "build/release", "--prefix", prefix)
    unit = (prefix / "lib/systemd/system/muster.service").read_text()
    settings = prefix / "etc/muster/application.yml"
    assert f"ExecStart={prefix}/bin/musterd --config {settings}" in unit, unit
    for name in ("bin/musterctl", "lib/sysusers.d/muster.conf", "share/doc/muster/README.md"):
        assert (prefix / name).is_file(), f"{name} is not there"
    assert is_stripped(prefix / "bin/musterd"), "musterd is not stripped"
    # What was changed there is an operator's; and the prefix may be relative.
    settings.write_text("muster: {}\n")
    run("env", "-C", unpacked, "cmake", "--install", ROOT / "build/release", "--prefix",
        "opt/muster")
    assert settings.read_text() == "muster: {}\n"
    assert (prefix / "lib/systemd/system/muster.service").read_text() == unit
