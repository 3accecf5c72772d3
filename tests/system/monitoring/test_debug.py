"""`musterctl debug` on a sick cluster."""

import json
import re
import zipfile
from pathlib import Path

from harness.support.cluster import Cluster
from harness.support.http_client import fetch, log_in
from harness.support.server import Server, wait_until
from system.monitoring.asking import DEADLINE_S
from system.operations.command_line import ctl

# Every secret and content in this test contains the mark.
MARK = "planted"
PASSWORD = f"Admin-{MARK}-1"
CLOSED = "127.0.0.1:9"
SETTINGS = {
    "storage.partitions": 2, "log.level": "debug", "security.mode": "strict",
    "security.initial-admin-password": PASSWORD,
    "core.auth.server.identity.key": "identity", "core.auth.server.identity.value": f"{MARK}-2",
    "db.url": f"mysql://ann:{MARK}-3@{CLOSED}/nacos", "db.password": f"{MARK}-4",
    "otel.exporter.otlp.headers": f"authorization={MARK}-5",
    "apollo.config-service.url": f"http://ann:{MARK}-6@{CLOSED}/?key={MARK}-7"}


def folder_of(node: Server) -> str:
    return node.address.replace(":", "_")


def admits_administrator(node: Server) -> bool:
    return fetch("POST", node.url("/v3/auth/user/login"),
                 form={"username": "nacos", "password": PASSWORD}).status == 200


def plant_secrets(node: Server, token: str) -> None:
    fetch("POST", node.url("/v1/cs/configs"), query={"accessToken": token},
          form={"dataId": "orders.yml", "group": "shop", "content": f"password: {MARK}-8"}).ok()
    fetch("POST", node.url("/v3/auth/user"), token=token,
          form={"username": "ann", "password": f"User-{MARK}-9"}).ok()
    assert fetch("POST", node.url("/v3/auth/user/login"),
                 query={"username": "ann", "password": f"Wrong-{MARK}-10"}).status == 403


def check_recording(files: dict[str, bytes], node: Server) -> None:
    def text(name: str) -> str:
        return files[f"{folder_of(node)}/{name}"].decode()

    assert len(json.loads(text("status.json"))["members"]) == 3
    assert "muster.db.password=(hidden)\n" in text("settings.txt")
    assert "muster.core.auth.admin.enabled=true\n" in text("settings.txt")
    assert "muster_raft_term{" in text("metrics-00s.txt")
    assert "exposure (strict)" in text("log.txt")
    assert re.search(r"musterd\S*\+0x\w+ muster::run\(\)", text("threads.txt")), text("threads.txt")
    assert re.search(rb"/musterd\S* \(@\w+\) \w{16,}\n", files[f"{folder_of(node)}/cpu.prof"])


def test_archive_of_a_cluster_with_a_frozen_member(folder: Path) -> None:
    with Cluster.on_loopback(3, settings=SETTINGS) as cluster:
        first, second, frozen = cluster.nodes
        wait_until(lambda: all(map(admits_administrator, cluster.nodes)), DEADLINE_S, "logins", 0.5)
        token = log_in(first, "nacos", PASSWORD)
        plant_secrets(first, token)
        path = folder / "debug.zip"
        command = (f"debug {path} --duration 1 --timeout 8 "
                   f"--node {','.join(node.address for node in cluster.nodes)}")
        assert "requires authentication" in ctl(command, 1).stderr
        user_token = log_in(first, "ann", f"User-{MARK}-9")
        assert "not allowed" in ctl(command, 1, MUSTER_TOKEN=user_token).stderr
        with frozen.paused():
            printed = ctl(command, MUSTER_TOKEN=token).stdout
        audit_log = first.data / "audit/audit.log"
        wait_until(lambda: re.search(r"^(?=.*console/debug)(?=.*nacos)(?=.*seconds=1)",
                                     audit_log.read_text(), re.MULTILINE),
                   DEADLINE_S, "the recording is in the audit log")
        cluster.kill9(cluster.nodes)
        first.start(wait=False)
        # Logging in again would not help, so the token must not be blamed.
        wait_until(lambda: "accounts are not loaded yet" in ctl(
            f"debug {folder / 'alone.zip'} --node {first.address}", 1, MUSTER_TOKEN=token).stderr,
            DEADLINE_S, "a node without a majority names the cause", 0.2)
    with zipfile.ZipFile(path) as archive:
        files = {name.partition("/")[2]: archive.read(name) for name in archive.namelist()}
    assert f"{frozen.address}: missing: " in files["summary.txt"].decode()
    assert printed == f"{files['summary.txt'].decode()}wrote {path} with 2 of 3 members\n"
    for node in (first, second):
        check_recording(files, node)
    assert b"orders.yml" in files[f"{folder_of(first)}/log.txt"]
    assert not [name for name, content in files.items()
                for secret in (MARK, token, user_token) if secret.encode() in content]
