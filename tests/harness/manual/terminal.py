"""Runs the commands of a page as a reader would type them."""

import contextlib
import os
import re
import shlex
import signal
import subprocess
import tempfile
import time
from collections.abc import Iterable, Sequence
from pathlib import Path

from clients.support.workdir import LOGS
from harness.manual.commands import PROGRAMS, Command, output_matches
from harness.support.server import ROOT, answers, is_listening, wait_until

TRANSCRIPTS = LOGS if "MUSTER_TEST_LOGS" in os.environ else LOGS / "manual"
TIMEOUT_S = 60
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
# Each command has its own shell, which continues with the state of the previous one.
SCRIPT = """\
[ ! -e ~/.variables ] || source ~/.variables; cd "$PWD"
trap '{{ export -p; declare -f; }} >~/.variables' EXIT
printf '%s\\n' no-progress-meter {curl_option} >~/.curlrc; set -aeuo pipefail
{text}
"""


def ports_in_use() -> list[int]:
    return list(filter(is_listening, PORTS))


class Terminal(contextlib.ExitStack):
    """A reader's shell. `inside` is the command prefix that enters the reader's machine."""

    def __init__(self, name: str, home: Path, inside: Sequence[str] = ()) -> None:
        super().__init__()
        self.home, self.inside = home, inside
        TRANSCRIPTS.mkdir(parents=True, exist_ok=True)
        self.log = TRANSCRIPTS / f"{name}.log"
        self.log.write_text("")
        self.environment = {"PATH": "/usr/local/sbin:/usr/sbin:/usr/bin", "HOME": str(home),
                            "LANG": "C.UTF-8", "REPOSITORY": str(ROOT)}
        # All commands join this process group, so background jobs end with the terminal.
        self.group = self.enter_context(subprocess.Popen(
            ["bash", "-c", "read; kill -KILL -- -$$"], stdin=subprocess.PIPE, process_group=0)).pid

    def execute(self, command: Command) -> tuple[bool, str]:
        """Returns whether the exit code is acceptable, and the output."""
        lenient = command.may_fail() or "--fail-with-body" in command.text
        script = SCRIPT.format(text=command.text, curl_option="" if lenient else "fail")
        shell = ["ssh", command.host] if command.host else ["bash", "-c"]
        # A background job would keep a pipe open.
        with tempfile.TemporaryFile("a+", errors="replace") as output:
            try:
                code = subprocess.run(
                    [*self.inside, "env", "-C", self.home, *shell, script], env=self.environment,
                    stdin=subprocess.DEVNULL, stdout=output, stderr=output, check=False,
                    process_group=self.group, timeout=2 * TIMEOUT_S).returncode
                succeeded = code in (0, 128 + signal.SIGPIPE) or command.may_fail()
            except subprocess.TimeoutExpired:
                succeeded = False
                output.write("(timed out)")
            output.seek(0)
            return succeeded, output.read()

    def _repeat(self, command: Command, timeout_s: float) -> tuple[bool, str]:
        """Returns whether the page can go on, and the problem, if any."""
        started = time.monotonic()
        while True:
            succeeded, output = self.execute(command)
            right = succeeded and (command.output is None or output_matches(command.output, output))
            elapsed = time.monotonic() - started
            if right or elapsed >= timeout_s:
                break
            time.sleep(0.1 + elapsed / 5)
        with self.log.open("a") as log:
            log.write(f"[{elapsed:.1f} s] {command.host}$ {command.text}\n{output.rstrip()}\n")
        cause = "its output is not what the page shows" if succeeded else "it failed"
        problem = f"line {command.line}: {command.text}: {cause}:\n{output}"
        return succeeded, "" if right else problem

    def run(self, commands: Iterable[Command]) -> None:
        """Reports every wrong output, up to the first command that fails."""
        problems, timeout_s = [], 0
        for command in commands:
            if WAIT.fullmatch(command.text):
                timeout_s = TIMEOUT_S
                continue
            succeeded, problem = self._repeat(command, timeout_s)
            timeout_s = 0
            if problem:
                problems.append(problem)
            if not succeeded:
                break
        if problems:
            raise AssertionError("\n".join(problems))


class CloneTerminal(Terminal):
    """A shell on this machine, in a folder that looks like a built clone of the repository."""

    def __init__(self, name: str, home: Path) -> None:
        super().__init__(name, home)
        self.server: subprocess.Popen[bytes] | None = None
        self.callback(self.stop_server)
        for link, target in (("build/release", PROGRAMS), ("conf", ROOT / "conf"),
                             ("deploy/demo", ROOT / "deploy/demo"),
                             ("tools/lib", ROOT / "tools/lib"),
                             (START, Path(__file__).with_name("run_built.sh"))):
            (home / link).parent.mkdir(exist_ok=True)
            (home / link).symlink_to(target)
        self.environment |= {
            "PATH": os.environ["PATH"], "MUSTER_SERVER_ADDRESS": "127.0.0.1",
            "MUSTER_NAMING_HEALTHCHECK_NETWORKS": "127.0.0.0/8",
            "MUSTER_CONSUL_CHECK_NETWORKS": "127.0.0.0/8"}

    def start_server(self, command: str) -> None:
        self.stop_server()
        with self.log.open("ab") as log:
            server = self.server = subprocess.Popen(
                ["bash", "-c", f"exec {command}"], cwd=self.home,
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

    def execute(self, command: Command) -> tuple[bool, str]:
        assert not command.host and not LEAVES_SANDBOX.search(command.text), (
            f"line {command.line}: {command.text}: it names a system path, a system tool or "
            "another host; put <!-- not run: REASON --> above its block")
        if command.text.split()[0] != START:
            return super().execute(command)
        self.start_server(command.text)
        return True, ""
