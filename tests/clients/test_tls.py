"""SDKs with client certificates. HTTP stays unencrypted, because it proves what the SDKs did."""

from collections.abc import Iterator

import pytest

from clients.support.context import Context
from clients.support.each_sdk import each_sdk
from clients.support.scenarios import ALONE
from clients.support.sdks import running
from harness.support.server import Server
from system.operations.command_line import ctl


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    """Its SDK port refuses clients without a certificate."""
    folder = tmp_path_factory.mktemp("tls")
    ctl(f"tls init --dir '{folder}' --node 127.0.0.1,client")
    tls = {"enableTls": "true", "mutualAuthEnable": "true", "compatibility": "false",
           "certChainFile": folder / "127.0.0.1.crt", "certPrivateKey": folder / "127.0.0.1.key",
           "trustCollectionCertFile": folder / "ca.crt"}
    settings = {f"nacos.remote.server.rpc.tls.{name}": value for name, value in tls.items()}
    with pytest.MonkeyPatch.context() as patch, Server(name="tls", settings=settings) as node:
        patch.setenv("MUSTER_TEST_TLS", str(folder))
        yield node


@pytest.mark.concurrent("tls")
@each_sdk(["java3", "java2", "go", "python-grpc"])
def test_mutual_tls(server: Server, sdk: str) -> None:
    with running(sdk, server.address) as adapter:
        for name in ("publish-get-remove", "listen-20-changes", "subscribe"):
            ALONE[name](Context(sdk, adapter, server, name))
    assert server.running(), server.log_tail()
