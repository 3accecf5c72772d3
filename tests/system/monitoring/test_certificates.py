"""Certificates that expire soon show in the status, the log and the metrics."""

import shutil
import signal
import time
from pathlib import Path

from harness.support.server import Server, wait_until
from system.monitoring.asking import DEADLINE_S, ask, value_in
from system.operations.command_line import ctl

HOST = "127.0.0.1"


def issue(folder: Path, days: int) -> None:
    for old in folder.glob(f"{HOST}.*"):
        old.unlink()
    ctl(f"tls init --dir '{folder}' --node {HOST} --days {days}")


def days_left(node: Server) -> dict[str, int]:
    text = ask(node.port, "/metrics").text
    return {label: round((until - time.time()) / 86400)
            for label in ("cluster", "cluster_ca", "http", "http_ca", "sdk", "sdk_ca")
            if (until := value_in(text, f"muster_certificate_expiry_timestamp_seconds {label}"))}


def warning_count(node: Server) -> float | None:
    return value_in(ask(node.port, "/metrics").text, "muster_warnings certificate_expiring")


def test_expiry_is_announced_until_renewal(folder: Path) -> None:
    issue(folder, 1)
    own, public = folder / HOST, folder / "public"
    for kind in ("crt", "key"):
        shutil.copy(f"{own}.{kind}", f"{public}.{kind}")
    settings = {"cluster.bootstrap-expect": 1, "storage.partitions": 1,
                "cluster.tls.ca": folder / "ca.crt", "cluster.tls.certificate": f"{own}.crt",
                "cluster.tls.key": f"{own}.key", "tls.cert": f"{public}.crt",
                "tls.key": f"{public}.key"}
    with Server(name="certificates", settings=settings, ready_s=DEADLINE_S) as node:
        left = days_left(node)
        assert left.pop("cluster_ca") > 3600 and left == {"cluster": 1, "http": 1, "sdk": 1}
        assert warning_count(node) == 2
        for text in (ctl(f"status --node {node.address}").stdout, node.log_text()):
            for file in (own, public):
                assert text.count(f"{file}.crt on {node.address} expires at") == 1, text

        issue(folder, 100)
        node.process.send_signal(signal.SIGHUP)
        wait_until(lambda: days_left(node)["cluster"] == 100, DEADLINE_S, node.log_tail)
        assert days_left(node)["http"] == 1 and warning_count(node) == 1
        for kind in ("crt", "key"):
            shutil.copy(f"{own}.{kind}", f"{public}.{kind}")
        node.process.send_signal(signal.SIGHUP)
        wait_until(lambda: not warning_count(node), DEADLINE_S, node.log_tail)
        assert days_left(node)["http"] == days_left(node)["sdk"] == 100
        assert "expires" not in ctl(f"status --node {node.address}").stdout
