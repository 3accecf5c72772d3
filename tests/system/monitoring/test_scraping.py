"""A real Prometheus scrapes a node, finds targets by it, and answers what dashboards ask."""

import json
import re
import tempfile
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from harness.support.commands import run, spawned
from harness.support.grpc_connection import GrpcConnection
from harness.support.server import Server, free_port, wait_until
from system.monitoring.asking import ALL_METRICS, CONFIG, DEADLINE_S, ask, post, register
from system.monitoring.scraping import ALERTS, PROGRAMS, finds

# Of features that are off here: such a query has to be a good one, but finds nothing.
SWITCHED_OFF = re.compile("muster_(certificate|db|otel|xds|k8s|federation|bridge)_")

# The names and labels that Nacos' two dashboards rely on.
OF_NACOS = [
    *(f'max(nacos_monitor{{name="{name}"}})' for name in (
        "configCount", "domCount", "serviceCount", "ipCount", "subscriberCount", "longPolling",
        "getConfig", "publish", "notifyTask", "avgPushCost", "maxPushCost", "failedPush",
        "leaderStatus", "tcpHealthCheck")),
    *(f'nacos_monitor{{module="{module}",name="{name}"}}' for module, name in (
        ("config", "notifyClientTask"), ("core", "longConnection"),
        ("naming", "pushPendingTaskCount"))),
    *(f'rate(nacos_exception_total{{name="{name}"}}[1m])' for name in (
        "db", "disk", "configNotify", "illegalArgument", "leaderSendBeatFailed", "nacos",
        "unhealth")),
    *(f'grpc_server_executor{{module="core",type="grpcSdkServer",name="{name}"}}' for name in (
        "activeCount", "inQueueTaskCount", "poolSize", "maximumPoolSize")),
    *(f"rate({name}_seconds_sum{of}[1m]) / rate({name}_seconds_count[1m]) > 0" for name, of in (
        ("http_server_requests", '{uri=~".*/cs/configs"}'), ("nacos_timer", ""),
        ("grpc_server_requests", '{requestClass="ConfigQueryRequest"}'))),
    '0 < jvm_memory_used_bytes{area="heap"} / jvm_memory_max_bytes < 1',
    'increase(jvm_gc_pause_seconds_count{action="end of major GC"}[1m])',
    "jvm_threads_daemon_threads > 1", "0 < system_cpu_usage <= 1", "system_load_average_1m",
    "nacos_config_subscriber"]


def of_our_dashboard() -> list[str]:
    panels = json.loads(ALERTS.with_name("dashboard.json").read_text())["panels"]
    return [target["expr"].replace("$job", "muster").replace("$instance", ".+")
            .replace("$__rate_interval", "1m")
            for panel in panels for target in panel.get("targets", ())]


@contextmanager
def prometheus(node: Server) -> Iterator[int]:
    """Its port, once it is ready."""
    jobs: list[dict[str, Any]] = [
        {"job_name": name, "metrics_path": path, "static_configs": [{"targets": [node.address]}]}
        for name, path in (("muster", "/metrics"), ("nacos", ALL_METRICS),
                           ("batata", "/prometheus"))]
    jobs.append({"job_name": "found",
                 "http_sd_configs": [{"url": node.url("/prometheus"), "refresh_interval": "5s"}]})
    port = free_port()
    log = node.log_path.with_suffix(".prometheus.log")
    with tempfile.TemporaryDirectory() as folder, log.open("w") as output:
        Path(folder, "prometheus.yml").write_text(json.dumps({
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": [str(ALERTS)], "scrape_configs": jobs}))
        with spawned([PROGRAMS / "prometheus", f"--config.file={folder}/prometheus.yml",
                      f"--storage.tsdb.path={folder}/data",
                      f"--web.listen-address=127.0.0.1:{port}"], stderr=output):
            wait_until(lambda: "is ready" in log.read_text(), DEADLINE_S, log.read_text)
            yield port


def test_dashboard_queries_return_data() -> None:
    queries = [
        *of_our_dashboard(), *OF_NACOS, *set(re.findall(r"muster_\w+", ALERTS.read_text())),
        'muster_cluster_members{state="DOWN"}', "sum(up) == 4",
        'up{job="found",team_name="blue"} == 1',
        'histogram_quantile(0.5, batata_http_request_duration_seconds_bucket{job="batata"})']
    switches = ("prometheus.metrics.enabled", "audit.enabled", "server.http.access-log.enabled")
    with Server(name="scraped", settings=dict.fromkeys(switches, "true")) as node:
        post(node, CONFIG, content="x")
        # The node itself is the application that is found.
        register(node, "app", node.host, node.port, metadata='{"team.name":"blue","1 ü":"x"}')
        with prometheus(node) as port, closing(
                GrpcConnection(node.host, node.sdk_port, DEADLINE_S)) as sdk:
            def all_found() -> bool:
                ask(node.port, CONFIG)
                sdk.call("ConfigQueryRequest", {"dataId": "a", "group": "g"})
                queries[:] = [each for each in queries
                              if not finds(port, each) and not SWITCHED_OFF.search(each)]
                return not queries
            wait_until(all_found, DEADLINE_S, lambda: f"results of {queries}", 0.5)

            def rules() -> list[str]:
                [group] = ask(port, "/api/v1/rules").json["data"]["groups"]
                return [each["health"] for each in group["rules"]]
            wait_until(lambda: rules() == ["ok"] * ALERTS.read_text().count("- alert:"),
                       DEADLINE_S, rules)
            assert not finds(port, 'ALERTS{alertstate="firing"}')
        # Prometheus passes over a series that comes twice.
        series = re.findall(r"^(\w.*) \S+$", ask(node.port, ALL_METRICS).text, re.MULTILINE)
        assert len(series) == len(set(series))


def test_alerts_fire() -> None:
    cases = Path(__file__).with_name("alerts_test.yml")
    assert (re.findall(r"alertname: (\w+)", cases.read_text())
            == re.findall(r"alert: (\w+)", ALERTS.read_text())), "an alert has no test"
    run(PROGRAMS / "promtool", "test", "rules", cases, timeout_s=DEADLINE_S)
