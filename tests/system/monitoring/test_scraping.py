"""A real Prometheus scrapes a node, finds targets by it, and answers what dashboards ask."""

import re
from contextlib import closing
from pathlib import Path
from typing import Any

from harness.support.commands import run
from harness.support.grpc_connection import GrpcConnection
from harness.support.server import Server, wait_until
from system.monitoring.asking import ALL_METRICS, CONFIG, DEADLINE_S, ask, post, register
from system.monitoring.scraping import (
    ALERTS,
    NEEDS_FAULTS,
    PROGRAMS,
    dashboard_queries,
    finds,
    prometheus,
)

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


def jobs_for(node: Server) -> list[dict[str, Any]]:
    jobs: list[dict[str, Any]] = [
        {"job_name": name, "metrics_path": path, "static_configs": [{"targets": [node.address]}]}
        for name, path in (("muster", "/metrics"), ("nacos", ALL_METRICS),
                           ("batata", "/prometheus"))]
    jobs.append({"job_name": "found",
                 "http_sd_configs": [{"url": node.url("/prometheus"), "refresh_interval": "5s"}]})
    return jobs


def test_dashboard_queries_return_data() -> None:
    queries = [
        *dashboard_queries(), *OF_NACOS, *set(re.findall(r"muster_\w+", ALERTS.read_text())),
        'muster_cluster_members{state="DOWN"}', "sum(up) == 4",
        'up{job="found",team_name="blue"} == 1',
        'histogram_quantile(0.5, batata_http_request_duration_seconds_bucket{job="batata"})']
    switches = ("prometheus.metrics.enabled", "audit.enabled", "server.http.access-log.enabled")
    with Server(name="scraped", settings=dict.fromkeys(switches, "true")) as node:
        post(node, CONFIG, content="x")
        # The node itself is the application that is found.
        register(node, "app", node.host, node.port, metadata='{"team.name":"blue","1 ü":"x"}')
        log = node.log_path.with_suffix(".prometheus.log")
        with prometheus(jobs_for(node), log) as port, closing(
                GrpcConnection(node.host, node.sdk_port, DEADLINE_S)) as sdk:
            def all_found() -> bool:
                post(node, CONFIG, content="x")
                ask(node.port, CONFIG)
                sdk.call("ConfigQueryRequest", {"dataId": "a", "group": "g"})
                queries[:] = [each for each in queries
                              if not finds(port, each) and not SWITCHED_OFF.search(each)
                              and not NEEDS_FAULTS.search(each)]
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
