"""Runs the commands of a page as a reader would type them, against a real server.

tests/harness/manual/README.md describes which code blocks are run.
"""

import contextlib
import dataclasses
import os
import re
import shlex
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from clients.support.workdir import LOGS
from harness.manual.pages import Block, Page
from harness.support.commands import attempt
from harness.support.server import ROOT, answers, is_listening, wait_until

PROGRAMS = Path(os.environ.get("MUSTERD", ROOT / "build/release/musterd")).absolute().parent
TIMEOUT_S = 60
SHELL_LANGUAGES = ("sh", "bash", "console")
NOT_RUN = re.compile(r"<!-- not run: \S.* -->")
START = "tools/run"
# The commands run unchanged, so they need the default ports. A local cluster uses steps of 10.
PORTS = [port + 10 * node for port in (8080, 8081, 8500, 8600, 8848, 9090, 9848, 9849)
         for node in range(3)]
# A page tells its reader to wait with this command. A busy machine can need longer, so the test
# repeats the next command instead, until its output is right.
WAIT = re.compile(r"sleep \d+\s*(#.*)?")
# A forgotten marker must not let a test change the host, or reach another one.
LEAVES_SANDBOX = re.compile(r"\b(sudo|apt|apt-get|dpkg|systemctl|runuser)\b|/(etc|usr|var)/"
                            r"|(?<![\d.])(?!127\.)\d+(\.\d+){3}|://(?!127\.|localhost)")


@dataclasses.dataclass
class Command:
    line: int
    text: str
    # None if the page does not show the output.
    output: list[str] | None


def is_complete(text: str) -> bool:
    """Whether a shell would run this text, or would prompt for another line."""
    if text.endswith("\\"):
        return False
    checked = subprocess.run(["bash", "-n", "-c", text], capture_output=True, check=False)
    return checked.returncode == 0 and not checked.stderr


def commands_of(block: Block) -> list[Command]:
    shows_output = block.language == "console"
    commands: list[Command] = []
    complete = True
    for number, line in enumerate(block.lines, block.line + 1):
        if not complete:
            commands[-1].text += f"\n{line}"
        elif shows_output and not line.startswith("$ "):
            assert commands and commands[-1].output is not None, f"line {number}: no `$ ` prompt"
            commands[-1].output.append(line)
            continue
        elif line.strip() and not line.startswith("#"):
            commands.append(Command(number, line.removeprefix("$ "), [] if shows_output else None))
        else:
            continue
        complete = is_complete(commands[-1].text)
    assert complete, f"line {commands[-1].line}: not a valid shell command: {commands[-1].text}"
    return commands


def runnable_commands(page: Page) -> Iterator[Command]:
    """Blocks that are marked as not run must still be valid shell code."""
    for block in page.blocks:
        assert block.language, f"line {block.line}: the code block needs a language"
        if block.language in SHELL_LANGUAGES:
            commands = commands_of(block)
            if not NOT_RUN.fullmatch(block.preceded_by):
                yield from commands


def output_matches(shown: list[str], actual: str) -> bool:
    """Ignores the amount of white space. In the page, `...` stands for any text."""
    parts = [" ".join(part.split()) for part in "\n".join(shown).split("...")]
    return bool(re.fullmatch(".*".join(map(re.escape, parts)), " ".join(actual.split())))


def ports_in_use() -> list[int]:
    return list(filter(is_listening, PORTS))


class Terminal(contextlib.ExitStack):
    """A reader's shell, in a folder that looks like a built clone of the repository."""

    def __init__(self, name: str) -> None:
        super().__init__()
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.server: subprocess.Popen[bytes] | None = None
        self.follows_sleep = False
        self.callback(self.stop_server)
        LOGS.mkdir(parents=True, exist_ok=True)
        self.log = LOGS / f"{name}.log"
        for link, target in (("build/release", PROGRAMS), ("conf", ROOT / "conf"),
                             ("deploy/demo", ROOT / "deploy/demo"),
                             ("tools/lib", ROOT / "tools/lib"),
                             (START, Path(__file__).with_name("run_built.sh"))):
            (self.folder / link).parent.mkdir(exist_ok=True)
            (self.folder / link).symlink_to(target)
        (self.folder / ".curlrc").write_text("fail-with-body\nsilent\nshow-error\n")
        (self.folder / ".variables").touch()
        self.environment = {
            "PATH": f"{PROGRAMS}:{os.environ['PATH']}", "HOME": str(self.folder),
            "LANG": "C.UTF-8", "MUSTER_SERVER_ADDRESS": "127.0.0.1",
            "MUSTER_NAMING_HEALTHCHECK_NETWORKS": "127.0.0.0/8",
            "MUSTER_CONSUL_CHECK_NETWORKS": "127.0.0.0/8"}

    def start_server(self, command: str) -> None:
        self.stop_server()
        with self.log.open("ab") as log:
            server = self.server = subprocess.Popen(
                ["bash", "-c", f"source .variables; exec {command}"], cwd=self.folder,
                env=self.environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                start_new_session=True)
        words = shlex.split(command, comments=True)
        nodes = int(words[2]) if words[1:2] == ["--cluster"] else 1

        def is_ready(node: int) -> bool:
            assert server.poll() is None, f"{command} exited with {server.poll()}; see {self.log}"
            return answers(f"http://127.0.0.1:{8848 + 10 * node}/health/ready")
        wait_until(lambda: all(map(is_ready, range(nodes))), TIMEOUT_S, f"{command} is ready", 0.05)

    def stop_server(self) -> None:
        if self.server:
            server, self.server = self.server, None
            try:
                server.terminate()
                server.wait(TIMEOUT_S)
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(server.pid, signal.SIGKILL)

    def _problem_with(self, command: Command) -> str:
        """Runs it once. Its variables and functions are saved for the next command."""
        script = (f"source .variables; set -aeuo pipefail\n{command.text}\n"
                  "{ export -p; declare -f; } >~/.variables")
        done = attempt("bash", "-c", script, cwd=self.folder, env=self.environment,
                       stdin=subprocess.DEVNULL, timeout_s=TIMEOUT_S)
        actual = done.stdout + done.stderr
        if done.returncode:
            return f"it exited with {done.returncode}: {actual}"
        if command.output is not None and not output_matches(command.output, actual):
            return f"its output is not what the page shows: {actual}"
        return ""

    def run(self, command: Command) -> None:
        """A page that starts no server gets that of a plain `tools/run`."""
        assert not LEAVES_SANDBOX.search(command.text), (
            f"line {command.line}: {command.text}: it names a system path, a system tool or "
            "another host; put <!-- not run: REASON --> above its block")
        if command.text.split()[0] == START:
            self.start_server(command.text)
            return
        if WAIT.fullmatch(command.text):
            self.follows_sleep = True
            return
        if not self.server:
            self.start_server(START)
        timeout_s, self.follows_sleep = TIMEOUT_S if self.follows_sleep else 0, False
        problem = ""

        def succeeds() -> bool:
            nonlocal problem
            problem = self._problem_with(command)
            return not problem
        with contextlib.suppress(AssertionError):
            wait_until(succeeds, timeout_s, "success", 0.1)
        assert not problem, f"line {command.line}: {command.text}: {problem}"
