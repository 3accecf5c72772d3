"""The paths of Prometheus and of the alert rules, and a query helper."""

import urllib.parse

from harness.support.server import ROOT
from system.monitoring.asking import ask

PROGRAMS = ROOT / "build/prometheus/usr/bin"
ALERTS = ROOT / "deploy/monitoring/alerts.yml"


def finds(port: int, query: str) -> bool:
    answer = ask(port, "/api/v1/query?" + urllib.parse.urlencode({"query": query}))
    assert answer.status == 200, f"{query}: {answer.text}"
    return any(each["value"][1] != "NaN" for each in answer.json["data"]["result"])
