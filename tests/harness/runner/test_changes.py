"""The selection of suites by --changed."""

import subprocess

from harness.runner.project import expect, linked, project
from tools.lib.runner import catalog, changed

SUITES = {"step-release": "", "step-jars": "covers: tests/java/pom.xml", "step-sdk": "needs: jars",
          "apollo": "needs: release; covers: protocols/apis/apollo/ tests/apis/apollo/ "
                    "storage/rocksdb/",
          "java": "needs: release sdk; covers: tests/java/src/ tests/harness/support/java.py",
          "unit": "needs: release; covers: protocols/ tests/unit/",
          "manual": "covers: deploy/docs/"}
EVERYTHING = "apollo java unit manual"


def chosen(path: str, **more: str) -> str:
    jobs = linked(SUITES | more)
    return " ".join(changed.affected(jobs, catalog.select(jobs, [], False, False), [path]))


def test_selects_by_path() -> None:
    for path, expected in (
            ("tests/apis/apollo/a.py", "apollo"), ("protocols/apis/apollo/a.cpp", "apollo unit"),
            ("java.sh", "java"), ("step-jars.sh", "java"), ("tests/java/pom.xml", "java"),
            ("storage/rocksdb/a.cpp", "apollo java unit"), ("CMakeLists.txt", "apollo java unit"),
            ("tests/harness/support/java.py", EVERYTHING), ("protocols/new/a.cpp", EVERYTHING),
            ("new.txt", EVERYTHING), ("deploy/docs/a.png", "manual"), ("actors/README.md", "")):
        assert chosen(path) == expected, (path, chosen(path))


def test_wide_covers_hide_nothing() -> None:
    assert chosen("new.txt", lint="covers: *") == f"{EVERYTHING} lint"
    assert chosen("README.md", lint="covers: *") == "lint"
    assert chosen("tests/apis/apollo/a.py", silent="") == "apollo silent"


def test_reads_the_diff_from_git() -> None:
    with project() as here:
        def git(*words: str) -> None:
            subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.com", "-c",
                            "commit.gpgsign=false", *words], cwd=here.root, check=True,
                           capture_output=True)
        for name in "abc":
            here.suite(name, covers=f"src/{name}/")
        here.write("src/a/file", "text")
        git("init", "-b", "main")
        git("add", ".")
        git("commit", "-m", "first")
        expect(here.run(0, "--changed"), "Affected suites: 0 of 3", "0 passed, 0 failed")
        git("checkout", "--track", "-b", "topic")
        git("mv", "src/a", "src/b")
        git("commit", "-m", "move")
        here.write("src/c/untracked", "")
        assert changed.changed_files(here.root, "") == ["src/a/file", "src/b/file",
                                                        "src/c/untracked"]
        listed = here.run(0, "--changed", "HEAD", "--list")
        expect(listed, "1 of 3", "c  src/c/untracked is covered by it")
        assert not (here.root / "build").exists()
        expect(here.run(1, "--changed", "unknown"), "error: git diff failed")
