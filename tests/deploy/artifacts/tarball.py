"""Runs the tarball in a minimal Debian image, as an unprivileged user without any variables."""

import contextlib
import re
import tempfile
from collections.abc import Iterator
from pathlib import Path

from deploy.artifacts.files import Files
from deploy.container import engine
from deploy.container.engine import CGROUP, Word, podman, run
from deploy.container.node import Node, status

PREFIX = "/opt/my programs/muster"
# The host's network is the suite's own namespace.
RUN = ("run", "--cgroup-parent", CGROUP, "--network=host", "--read-only", "--cap-drop=all",
       "--user=10001", "--tmpfs=/data:mode=1777")


class Tarball:
    def __init__(self, files: Files, image: str) -> None:
        self.files, self.image = files, image
        self.folder = Path()

    @contextlib.contextmanager
    def unpacked(self) -> Iterator[None]:
        """The containers see the programs in a folder with a space, through relative links."""
        with tempfile.TemporaryDirectory() as name:
            self.folder = Path(name)
            prefix = self.folder / PREFIX.removeprefix("/opt/")
            prefix.mkdir(parents=True)
            run("tar", "-xf", self.files.tarball(), "-C", prefix, "--strip-components=1")
            (self.folder / "server").symlink_to("my programs/muster/bin/musterd")
            (self.folder / "client").symlink_to("my programs/muster/bin/musterctl")
            for each in (self.folder, prefix.parent, prefix):
                each.chmod(0o755)
            yield

    def in_image(self, *options: Word) -> list[Word]:
        return [*RUN, f"--volume={self.folder}:/opt:ro", *options, self.image, "env", "-i"]

    @contextlib.contextmanager
    def serving(self, *arguments: str, options: tuple[str, ...] = ()) -> Iterator[Node]:
        podman(*self.in_image("--detach", "--name=tarball", *options), "/opt/server",
               "--config", f"{PREFIX}/etc/muster/application.yml", "--data=/data/node",
               "--bind=127.0.0.1", *arguments)
        with engine.removed_afterwards("tarball"):
            node = Node("tarball")
            node.wait(lambda: node_is_ready(node), "ready")
            yield node

    def loaded_libraries(self) -> set[str]:
        maps = podman("exec", "tarball", "cat", "/proc/1/maps")
        return set(re.findall(r" (/.*\.so[.\d]*)$", maps, re.M))


def node_is_ready(node: Node) -> bool:
    """Fails at once if the server has exited."""
    if status(node.port, "/health/ready") == 200:
        return True
    assert engine.inspect(node.container)["State"]["Running"], engine.log_of(node.container)
    return False
