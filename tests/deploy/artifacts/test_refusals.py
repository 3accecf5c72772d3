"""Checks that tools/release refuses before it builds anything, in a small copy of the project."""

import shutil
from pathlib import Path

import pytest

from deploy.artifacts.files import VERSION
from deploy.container.engine import Word, attempt, run
from harness.support.server import ROOT

TAG = f"v{VERSION}"
CHART = "deploy/helm/muster/Chart.yaml"


class Project:
    """It has no deploy/package, so a missed refusal cannot start a build."""

    def __init__(self, folder: Path) -> None:
        self.root = folder / "project"
        for name in ("tools/lib", "deploy/container", "deploy/release", "deploy/helm"):
            shutil.copytree(ROOT / name, self.root / name)
        for name in ("tools/release", "CMakeLists.txt", ".gitignore"):
            shutil.copy(ROOT / name, self.root / name)
        self.git("init")
        self.git("add", ".")
        self.git("commit", "--message=First")

    def git(self, *words: str) -> None:
        run("env", "GIT_CONFIG_GLOBAL=/dev/null", "git", "-C", self.root, "-c", "user.name=Test",
            "-c", "user.email=test@example.test", *words)

    def command(self, *words: Word, helm: str = "true", engine: str = "true") -> list[Word]:
        return ["env", f"HELM={helm}", f"CONTAINER_ENGINE={engine}", self.root / "tools/release",
                *words]

    def expect_refusal(self, message: str, *words: Word, **tools: str) -> None:
        done = attempt(*self.command(*words, **tools))
        assert done.returncode == 1 and message in done.stderr, (message, done.stderr)
        assert not (self.root / "build").exists(), "it started to build"


@pytest.fixture
def project(tmp_path: Path) -> Project:
    return Project(tmp_path)


def test_refuses_a_chart_of_another_version(project: Project) -> None:
    original = (project.root / CHART).read_text()
    for field in ("version", "appVersion"):
        (project.root / CHART).write_text(
            original.replace(f"\n{field}: {VERSION}", f"\n{field}: 0.0.1"))
        project.expect_refusal(f"{field} in {CHART} is '0.0.1', but must be '{VERSION}'")


def test_refuses_a_package_of_another_version(project: Project) -> None:
    control = project.root / "old/DEBIAN/control"
    control.parent.mkdir(parents=True)
    control.parent.chmod(0o755)
    control.write_text("Package: muster\nVersion: 0.0.1\nArchitecture: all\n")
    package = project.root / f"muster_{VERSION}_all.deb"
    run("dpkg-deb", "--build", project.root / "old", package)
    project.expect_refusal(f"is '0.0.1', but must be '{VERSION}'", "--package", package)


def test_accepts_only_the_tag_of_this_version_and_tree(project: Project) -> None:
    project.expect_refusal(f"the tag is 'v0.0.1', but must be '{TAG}'", "--tag", "v0.0.1")
    project.expect_refusal(f"there is no tag {TAG}", "--tag", TAG)
    project.git("tag", "--annotate", "--message=Release", TAG)
    run(*project.command("--check", "--tag", TAG))
    (project.root / "extra.cpp").touch()
    project.expect_refusal("the working tree differs", "--tag", TAG)
    project.git("add", ".")
    project.git("commit", "--message=Second")
    project.expect_refusal("is on another commit", "--tag", TAG)
    project.git("tag", "v0.0.1")
    project.expect_refusal("the tag of this commit is 'v0.0.1'")


def test_needs_only_the_tools_of_the_chosen_artifacts(project: Project) -> None:
    project.expect_refusal("install Helm", helm="no-such-helm")
    project.expect_refusal("needs a container engine", engine="no-such-engine")
    project.expect_refusal("false does not work", engine="false")
    project.expect_refusal("unknown artifact 'rpm'", "--only", "chart,rpm")
    run(*project.command("--check", "--only", "package,tarball", helm="no-such-helm",
                         engine="no-such-engine"))


def test_leaves_the_folder_alone_after_a_failure(project: Project) -> None:
    folder = project.root / "old release"
    folder.mkdir()
    (folder / "SHA256SUMS").write_text("old")
    project.expect_refusal("making the chart", "--only", "chart", folder, helm="false")
    assert {file.name: file.read_text() for file in folder.iterdir()} == {"SHA256SUMS": "old"}
