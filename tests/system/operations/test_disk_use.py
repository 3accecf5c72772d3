"""musterctl status --disk."""

import json
import random
from pathlib import Path

from harness.support.http_client import fetch
from harness.support.server import Server
from system.operations.command_line import Operator

MIB = 1 << 20


def test_the_history_of_a_busy_config_is_the_largest_table(tmp_path: Path) -> None:
    contents = random.Random(1)  # noqa: S311
    with Server(settings={"storage.partitions": 2}) as node:
        operator = Operator(tmp_path, node)
        assert "No table has" in operator.does("status", "--disk")
        for _ in range(16):
            fetch("POST", node.url("/v1/cs/configs"), form={
                "dataId": "busy", "group": "G", "content": contents.randbytes(40_000).hex()}).ok()
        # A clean stop writes the tables to their files.
        node.stop()
        node.start()
        report = json.loads(operator.does("status", "--disk", "--output", "json"))
        history, configs = report["tables"]
        assert (history["name"], history["ends"]) == (
            "config history", "retention: config.retention.days")
        assert MIB / 2 < history["bytes"] < 2 * MIB, report
        assert configs["name"] == "configs", report
        folders = {folder["name"]: folder["bytes"] for folder in report["folders"]}
        assert history["bytes"] < folders["tables"] and "db" in folders, report
        assert "the Raft log" in operator.does("status", "--disk")
