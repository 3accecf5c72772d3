"""Runs the tarball in a minimal Debian image, as an unprivileged user without any variables."""

import contextlib
import re
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

from deploy.artifacts.files import Files
from deploy.container import engine
from deploy.container.engine import CGROUP, Word, attempt, podman, run
from deploy.container.node import Node, status

PREFIX = "/opt/my programs/muster"
# The host's network is the suite's own namespace.
RUN = ("run", "--cgroup-parent", CGROUP, "--network=host", "--read-only", "--cap-drop=all",
       "--user=10001", "--tmpfs=/data:mode=1777")
C_LIBRARY = re.compile(r"/(ld-linux[\w-]*|lib(c|m|dl|rt|pthread|resolv|nss_\w+))\.so\.\d$")
LEGACY_PROVIDER = """\
config_diagnostics = 1
openssl_conf = init
[init]
providers = providers
[providers]
default = active
legacy = active
[active]
activate = 1
"""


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
        try:
            node = Node("tarball")
            node.wait(lambda: node_is_ready(node), "ready")
            yield node
        finally:
            engine.keep_log("tarball")
            podman("rm", "--force", "--time=0", "tarball")

    def loaded_libraries(self) -> set[str]:
        maps = podman("exec", "tarball", "cat", "/proc/1/maps")
        return set(re.findall(r" (/.*\.so[.\d]*)$", maps, re.M))

    def serves_a_config_with_bundled_libraries_only(self) -> None:
        with self.serving() as node:
            podman("exec", "--interactive", "tarball", "env", "-i", "/opt/client", "config", "put",
                   "greeting", stdin="hello")
            assert node.get("greeting").text == "hello"
            libraries = self.loaded_libraries()
            assert f"{PREFIX}/lib/libstdc++.so.6" in libraries, libraries
            foreign = [path for path in libraries
                       if not path.startswith(PREFIX) and not C_LIBRARY.search(path)]
            assert not foreign, f"these come from the host: {foreign}"
            podman("stop", f"--time={engine.DEADLINE_S}", "tarball")
            assert engine.inspect("tarball")["State"]["ExitCode"] == 0, engine.log_of("tarball")

    def trusts_the_certificates_of_the_host(self) -> None:
        tls = self.folder / "tls"
        run(self.folder / "client", "tls", "init", "--dir", tls, "--node", "127.0.0.1")
        run("chmod", "-R", "a+rX", tls)
        command = ("/opt/client", "status", "--node", "https://127.0.0.1:8848")
        with self.serving("--tls.cert=/opt/tls/127.0.0.1.crt", "--tls.key=/opt/tls/127.0.0.1.key"):
            trusted = f"--volume={tls}/ca.crt:/etc/ssl/certs/ca-certificates.crt:ro"
            podman(*self.in_image("--rm", trusted), *command)
            refused = attempt("podman", *self.in_image("--rm"), *command)
            assert refused.returncode and "certificate" in refused.stderr, refused

    def loads_the_bundled_openssl_provider(self) -> None:
        settings = self.folder / "openssl.cnf"
        settings.write_text(LEGACY_PROVIDER)
        settings.chmod(0o644)
        with self.serving(options=(f"--volume={settings}:/usr/lib/ssl/openssl.cnf:ro",)):
            assert f"{PREFIX}/lib/ossl-modules/legacy.so" in self.loaded_libraries()

    def checks(self) -> list[Callable[[], None]]:
        return [self.serves_a_config_with_bundled_libraries_only,
                self.trusts_the_certificates_of_the_host, self.loads_the_bundled_openssl_provider]


def node_is_ready(node: Node) -> bool:
    """Fails at once if the server has exited."""
    if status(node.port, "/health/ready") == 200:
        return True
    assert engine.inspect(node.container)["State"]["Running"], engine.log_of(node.container)
    return False
