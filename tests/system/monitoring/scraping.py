"""Runs a real Prometheus with the shipped alert rules, and queries it."""

import json
import re
import tempfile
import urllib.parse
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from harness.support.commands import spawned
from harness.support.server import ROOT, free_port, wait_until
from system.monitoring.asking import DEADLINE_S, ask

PROGRAMS = ROOT / "build/prometheus/usr/bin"
ALERTS = ROOT / "deploy/monitoring/alerts.yml"
# Queries of these metrics have results only in the cluster of test_sick_nodes.py.
NEEDS_FAULTS = re.compile("muster_(unfit|member_)")


@contextmanager
def prometheus(jobs: list[dict[str, Any]], log: Path) -> Iterator[int]:
    """Its port, once it is ready."""
    port = free_port()
    with tempfile.TemporaryDirectory() as folder, log.open("w") as output:
        Path(folder, "prometheus.yml").write_text(json.dumps({
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": [str(ALERTS)], "scrape_configs": jobs}))
        with spawned([PROGRAMS / "prometheus", f"--config.file={folder}/prometheus.yml",
                      f"--storage.tsdb.path={folder}/data",
                      f"--web.listen-address=127.0.0.1:{port}"], stderr=output):
            wait_until(lambda: "is ready" in log.read_text(), DEADLINE_S, log.read_text)
            yield port


def finds(port: int, query: str) -> bool:
    answer = ask(port, "/api/v1/query?" + urllib.parse.urlencode({"query": query}))
    assert answer.status == 200, f"{query}: {answer.text}"
    return any(each["value"][1] != "NaN" for each in answer.json["data"]["result"])


def dashboard_queries() -> list[str]:
    panels = json.loads(ALERTS.with_name("dashboard.json").read_text())["panels"]
    return [target["expr"].replace("$job", "muster").replace("$instance", ".+")
            .replace("$__rate_interval", "1m")
            for panel in panels for target in panel.get("targets", ())]
