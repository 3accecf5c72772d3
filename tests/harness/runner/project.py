"""A temporary repository with made-up suites, on which the real runner runs."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tools.lib.runner import catalog, heads, sanitizers

ROOT = Path(__file__).resolve().parents[3]
PASS = 'echo "1 passed, 0 failed, 0 skipped"'
DEADLINE_SECONDS = 180


class Project:
    def __init__(self, root: Path) -> None:
        self.root = root
        self.write(sanitizers.OPTIONS, (ROOT / sanitizers.OPTIONS).read_text())

    def write(self, name: str, text: str) -> None:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def read(self, name: str) -> str:
        return (self.root / name).read_text()

    def suite(self, name: str, script: str = PASS, **fields: str) -> None:
        self._job(f"tests/harness/suites.d/10-{name}.sh", script, fields)

    def step(self, name: str, script: str = "true", **fields: str) -> None:
        self._job(f"tests/harness/steps.d/{name}.sh", script, fields)

    def _job(self, file: str, script: str, fields: dict[str, str]) -> None:
        head = {"about": "a test", "cpu": "0.1", **fields}
        self.write(file, "".join(f"# {name}: {value}\n" for name, value in head.items()) + script)

    def start(self, *arguments: str, out: int = subprocess.PIPE,
              **variables: str) -> subprocess.Popen[str]:
        environment = {name: value for name, value in os.environ.items()
                       if name != "CI" and not name.startswith("MUSTER")}
        return subprocess.Popen([sys.executable, "-S", "-u", "-m", "tools.lib.runner", *arguments],
                                cwd=ROOT, env={**environment, "ROOT": str(self.root), **variables},
                                stdout=out, stderr=out, text=True)

    def run(self, code: int, *arguments: str, **variables: str) -> str:
        """Returns the output, after checking the exit code."""
        return finish(self.start(*arguments, out=subprocess.PIPE, **variables), code)

    def times(self, name: str) -> dict[str, float]:
        jobs = json.loads(self.read("build/test-times.json"))["jobs"]
        return next(job for job in jobs if job["name"] == name)


def linked(files: dict[str, str], long: bool = False) -> catalog.Catalog:
    """A catalog from job names and their fields, which are separated by semicolons."""
    def text(fields: str) -> str:
        return "".join(f"# {field.strip()}\n" for field in ["about: x", *fields.split(";")])
    return catalog.link([heads.parse(name, f"{name}.sh", text(fields), long)
                         for name, fields in files.items()], long)


def finish(runner: subprocess.Popen[str], code: int) -> str:
    try:
        out, errors = runner.communicate(timeout=DEADLINE_SECONDS)
    finally:
        runner.kill()
    text = (out or "") + (errors or "")
    assert runner.returncode == code, f"exit code {runner.returncode}: {text!r}"
    return text


def expect(text: str, *parts: str) -> None:
    # The quoting keeps the inner run's lines from being read as this suite's own.
    for part in parts:
        assert part in text, f"no {part!r} in {text!r}"


@contextmanager
def project() -> Iterator[Project]:
    root = Path(tempfile.mkdtemp())
    try:
        yield Project(root)
    finally:
        shutil.rmtree(root)
