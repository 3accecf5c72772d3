"""The tarball on Debian 12."""

import re
from collections.abc import Iterator

import pytest

from deploy.artifacts.files import Files
from deploy.artifacts.tarball import PREFIX, Tarball
from deploy.container import engine
from deploy.container.engine import attempt, podman, run
from harness.support.server import ROOT

FOLDER = ROOT / "build/test-release"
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

pytestmark = pytest.mark.skipif(not (FOLDER / "base.tar").exists(),
                                reason="the base image needs root and mount namespaces")


@pytest.fixture(scope="module")
def tarball(container_engine: None) -> Iterator[Tarball]:
    engine.load(FOLDER / "base.tar")
    shared = Tarball(Files(FOLDER / "files"), "localhost/debian-base:latest")
    with shared.unpacked():
        yield shared


def test_serves_a_config_with_bundled_libraries_only(tarball: Tarball) -> None:
    with tarball.serving() as node:
        podman("exec", "--interactive", "tarball", "env", "-i", "/opt/client", "config", "put",
               "greeting", stdin="hello")
        assert node.get("greeting").text == "hello"
        libraries = tarball.loaded_libraries()
        assert f"{PREFIX}/lib/libstdc++.so.6" in libraries, libraries
        foreign = [path for path in libraries
                   if not path.startswith(PREFIX) and not C_LIBRARY.search(path)]
        assert not foreign, f"these come from the host: {foreign}"
        podman("stop", f"--time={engine.DEADLINE_S}", "tarball")
        assert engine.inspect("tarball")["State"]["ExitCode"] == 0, engine.log_of("tarball")


def test_trusts_the_certificates_of_the_host(tarball: Tarball) -> None:
    tls = tarball.folder / "tls"
    run(tarball.folder / "client", "tls", "init", "--dir", tls, "--node", "127.0.0.1")
    run("chmod", "-R", "a+rX", tls)
    command = ("/opt/client", "status", "--node", "https://127.0.0.1:8848")
    with tarball.serving("--tls.cert=/opt/tls/127.0.0.1.crt", "--tls.key=/opt/tls/127.0.0.1.key"):
        trusted = f"--volume={tls}/ca.crt:/etc/ssl/certs/ca-certificates.crt:ro"
        podman(*tarball.in_image("--rm", trusted), *command)
        refused = attempt("podman", *tarball.in_image("--rm"), *command)
        assert refused.returncode and "certificate" in refused.stderr, refused


def test_loads_the_bundled_openssl_provider(tarball: Tarball) -> None:
    settings = tarball.folder / "openssl.cnf"
    settings.write_text(LEGACY_PROVIDER)
    settings.chmod(0o644)
    with tarball.serving(options=(f"--volume={settings}:/usr/lib/ssl/openssl.cnf:ro",)):
        assert f"{PREFIX}/lib/ossl-modules/legacy.so" in tarball.loaded_libraries()
