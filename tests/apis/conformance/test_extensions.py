"""The sample authentication provider and key service, and the guide that explains them."""

import base64
import contextlib
import os
import subprocess
from collections.abc import Iterator, Mapping
from pathlib import Path

from apis.conflux.shared import Config, create, ok, refused
from apis.conformance.endpoints import MUSTERD, PASSWORD, PROGRAM
from harness.manual.commands import output_matches, runnable_commands
from harness.manual.pages import read
from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.commands import attempt, run
from harness.support.http_client import Response, fetch, log_in
from harness.support.server import ROOT, SDK_OFFSET, Server, free_port, wait_until
from harness.support.stored_bytes import files_with

GUIDE = ROOT / "deploy/docs/internals/extensions.md"
CONTENT = 'password = "only-for-this-test"\n'
KEY_ID = "module:sample-keys:main"
MISSING_MODULE = "needs the key service sample-keys, which this server lacks"
Settings = Mapping[str, object]


def server_in(folder: Path, settings: Settings, program: object = PROGRAM) -> Server:
    """All servers in one folder share their data."""
    (folder / "data").mkdir(exist_ok=True)
    return Server(name="extensions", binary=program, data=folder / "data", ready_s=MAX_WAIT_S,
                  settings={"storage.partitions": 1, **settings})


@contextlib.contextmanager
def running(server: Server) -> Iterator[Server]:
    with server:
        yield server
        assert server.stop(MAX_WAIT_S) == 0, server.log_tail()


def expect_no_start(server: Server, code: int, cause: str) -> None:
    with contextlib.closing(server):
        server.start(wait=False)
        assert server.process.wait(MAX_WAIT_S) == code, server.log_tail()
        assert cause in server.log_text(), server.log_tail()


def wait_for_warning(server: Server, text: str, token: str = "") -> None:
    url = server.url("/muster/v1/cluster/status", "")
    wait_until(lambda: text in fetch("GET", url, token=token).ok().text, MAX_WAIT_S, text)


def write_users(folder: Path, **roles_by_user: str) -> Settings:
    """Every user has the password `secret`."""
    digest = run("openssl", "passwd", "-6", "secret").strip()
    (folder / "users").write_text(
        "".join(f"{user}:{digest}:{roles}\n" for user, roles in roles_by_user.items()))
    return {"core.auth.enabled": "true", "sample-login.enabled": "true",
            "sample-login.file": folder / "users", "sample-login.roles": "ROLE_ADMIN,developer"}


def try_login(server: Server, user: str, password: str = "secret") -> Response:
    return fetch("POST", server.url("/v3/auth/user/login"),
                 form={"username": user, "password": password})


def create_admin(server: Server) -> str:
    fetch("POST", server.url("/v3/auth/user/admin"), form={"password": PASSWORD}).ok()
    return log_in(server, "nacos", PASSWORD)


def create_master_key(folder: Path) -> Settings:
    (folder / "master-keys").mkdir()
    (folder / "master-keys/main").write_bytes(os.urandom(32))
    return {"sample-keys.enabled": "true", "sample-keys.directory": folder / "master-keys"}


@contextlib.contextmanager
def conflux_node(folder: Path, settings: Settings, program: object = PROGRAM) -> Iterator[Node]:
    port = free_port()
    conflux = {"conflux.enabled": "true", "shared.http-port": port,
               "shared.grpc-port": port + SDK_OFFSET}
    with running(server_in(folder, {**conflux, **settings}, program)) as server:
        yield Node(server, port, port + SDK_OFFSET)


def publish_with(config: Config, key_id: str) -> Response:
    return config.ask("POST", "/versions", {
        "content": "n = 2\n", "encryption": {"enabled": True, "kek_id": key_id}})


def test_only_the_test_server_has_the_samples() -> None:
    with_samples, shipped = run(PROGRAM, "--help"), run(MUSTERD, "--help")
    for flag in ("--sample-login.enabled", "--sample-keys.enabled"):
        assert flag in with_samples and flag not in shipped, flag


def test_the_commands_of_the_guide_work(tmp_path: Path) -> None:
    *preparation, check = runnable_commands(read(GUIDE))
    for command in preparation:
        run("bash", "-eo", "pipefail", "-c", command.text, cwd=tmp_path)
    with running(Server(name="extensions", binary=PROGRAM, ready_s=MAX_WAIT_S,
                        args=["--config", str(tmp_path / "sample.yml")])) as server:
        server.wait_for_log("all stored values are encrypted with the key first")
        printed = run("bash", "-c", check.text.replace("127.0.0.1:8848", server.address),
                      env={**os.environ, "no_proxy": "*"})
        assert check.output and output_matches(check.output, printed), printed


def test_the_provider_decides_on_passwords_and_roles(tmp_path: Path) -> None:
    with running(server_in(tmp_path, write_users(tmp_path, ann="ROLE_ADMIN"))) as server:
        create_admin(server)
        for user, password in (("ann", "Secret"), ("bob", "secret"),
                               ("module_sample-login_ann", "secret")):
            assert try_login(server, user, password).status == 403, user
        ann = try_login(server, "ann").ok().json
        assert (ann["username"], ann["globalAdmin"]) == ("module_sample-login_ann", True)
        write_users(tmp_path, ann="developer")
        assert not try_login(server, "ann").ok().json["globalAdmin"]


def test_the_provider_reaches_no_other_account(tmp_path: Path) -> None:
    settings = write_users(tmp_path, nacos="", LDAP_ann="", bob="ROLE_ADMIN")
    with running(server_in(tmp_path, settings)) as server:
        token = create_admin(server)
        for user in ("nacos", "LDAP_ann"):
            login = try_login(server, user).ok().json
            assert login["username"] == f"module_sample-login_{user}" and not login["globalAdmin"]
        local_user = "module_sample-login_bob"
        fetch("POST", server.url("/v3/auth/user"), token=token,
              form={"username": local_user, "password": PASSWORD}).ok()
        denied = try_login(server, "bob")
        assert denied.status == 403 and "already exists" in denied.text, denied
        assert not try_login(server, local_user, PASSWORD).ok().json["globalAdmin"]


def test_a_failing_provider_admits_nobody(tmp_path: Path) -> None:
    with running(server_in(tmp_path, write_users(tmp_path, ann="", bob="auditor"))) as server:
        token = create_admin(server)
        assert try_login(server, "bob").status == 503
        server.wait_for_log("sample-login logins are failing: the provider failed: "
                            "it returned the role auditor, which it does not manage")
        (tmp_path / "users").unlink()
        outage = try_login(server, "ann")
        assert outage.status == 503, outage
        assert "the authentication provider sample-login is unavailable" in outage.text
        assert "cannot read" not in outage.text, "only the operator may see the cause"
        wait_for_warning(server, "the authentication provider sample-login: cannot read", token)
        server.wait_for_log("this node cannot use the authentication provider sample-login")
        try_login(server, "nacos", PASSWORD).ok()
        write_users(tmp_path, ann="")
        try_login(server, "ann").ok()


def test_wrong_settings_of_the_provider_stop_the_start(tmp_path: Path) -> None:
    checked = attempt(PROGRAM, "--check-config", "--sample-login.enabled=true", code=2,
                      cwd=tmp_path)
    assert "sample-login.file" in checked.stderr and "is required" in checked.stderr
    with_ldap = {**write_users(tmp_path), "core.auth.system.type": "ldap"}
    expect_no_start(server_in(tmp_path, with_ldap), 2,
                    "only one external system can check passwords, and LDAP is enabled too")


def test_the_data_directory_opens_only_with_the_key_service(tmp_path: Path) -> None:
    service, master_key = create_master_key(tmp_path), tmp_path / "master-keys/main"
    wrapped = subprocess.check_output(
        ["openssl", "enc", "-id-aes256-wrap", "-iv", "A6" * 8, "-K", master_key.read_bytes().hex()],
        input=os.urandom(32))
    (tmp_path / "keys").write_text(f"first: {KEY_ID}:{base64.b64encode(wrapped).decode()}\n")
    key_file = {"config.encryption.key-file": tmp_path / "keys"}
    config = {"dataId": "app.toml", "group": "shop"}
    with running(server_in(tmp_path, {**service, **key_file})) as server:
        fetch("POST", server.url("/v1/cs/configs"), form={**config, "content": CONTENT}).ok()
    assert not files_with(tmp_path / "data", CONTENT.encode())

    for program in (MUSTERD, PROGRAM):  # The module is absent from one and disabled in the other.
        expect_no_start(server_in(tmp_path, key_file, program), 2, MISSING_MODULE)
    original = master_key.read_bytes()
    master_key.write_bytes(os.urandom(32))
    expect_no_start(server_in(tmp_path, {**service, **key_file}), 1,
                    "the key service sample-keys failed: the key does not match the data")
    master_key.write_bytes(original)
    with running(server_in(tmp_path, {**service, **key_file})) as server:
        assert fetch("GET", server.url("/v1/cs/configs"), query=config).ok().text == CONTENT


def test_conflux_versions_open_only_with_the_key_service(tmp_path: Path) -> None:
    settings = {**create_master_key(tmp_path), "conflux.encryption.default-kek": KEY_ID}
    with conflux_node(tmp_path, settings) as node:
        config = create(node, CONTENT, encryption={"enabled": True})
        # Nothing has read the version yet, so its data key is not cached.
        (tmp_path / "master-keys").rename(tmp_path / "away")
        outage = "the key service sample-keys failed: the key directory is missing"
        refused(config.fetch(), 503, outage)
        refused(publish_with(config, KEY_ID), 503, outage)
        wait_for_warning(node.server, "cannot use the key service sample-keys")
        (tmp_path / "away").rename(tmp_path / "master-keys")
        assert config.fetch().text == CONTENT
        assert ok(config.ask("GET", "/versions"))["versions"][0]["kek_id"] == KEY_ID
        refused(publish_with(config, "module:sample-keys:mistyped"), 400, "no key mistyped")
        refused(publish_with(config, "module:sample-keys:../keys"), 400, "module:MODULE:KEY")

        (tmp_path / "master-keys/next").write_bytes(os.urandom(32))
        rewrap = {"tenant": config.tenant, "kek_id": "module:sample-keys:next"}
        for expected in (1, 0):
            assert ok(node.ask("POST", "/api/v1/_config/rewrap", rewrap))["rewrapped"] == expected
        assert config.fetch().text == CONTENT
    assert not files_with(tmp_path / "data", CONTENT.encode())

    with conflux_node(tmp_path, {}, MUSTERD) as node:
        refused(config.through(node).fetch(), 503, MISSING_MODULE)
        refused(publish_with(config.through(node), KEY_ID), 400, MISSING_MODULE)
