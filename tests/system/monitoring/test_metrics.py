"""Metrics tell what clients did, and discovery what they registered."""

import base64
import hashlib
import json
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from harness.support.grpc_pushes import PushedConnection
from harness.support.server import Server, wait_until
from system.monitoring.asking import (
    ALL_METRICS,
    CONFIG,
    CONFIGS,
    DEADLINE_S,
    PASSWORD,
    admin_token,
    ask,
    expect_metrics,
    post,
    register,
    value_in,
)

# Nothing of these tests listens where their instances are.
UNPROBED = {"naming.healthcheck.enabled": "false"}
DISCOVERY = {"nacos.prometheus.metrics.enabled": "true"}


def test_counts_what_clients_do() -> None:
    with Server(name="metrics", settings=UNPROBED) as node, ThreadPoolExecutor() as pool:
        post(node, CONFIG, content="one")
        post(node, CONFIGS, dataId="b", group="h", tenant="dev", content="two")
        register(node, "kept", "127.0.0.1", 1, healthy="false")
        assert [ask(node.port, path).status for path in (CONFIG, CONFIGS)] == [200, 400]
        md5 = hashlib.md5(b"one").hexdigest()
        poll = pool.submit(ask, node.port, f"{CONFIGS}/listener",
                           {"Long-Pulling-Timeout": "60000"},
                           {"Listening-Configs": f"a\2g\2{md5}\1none\2g\2\1"})
        with (closing(PushedConnection(node.host, node.sdk_port, DEADLINE_S)) as sdk,
              closing(PushedConnection(node.host, node.sdk_port, DEADLINE_S, "naming")) as app):
            service = {"namespace": "public", "groupName": "g", "serviceName": "s"}
            sdk.call("ConfigQueryRequest", {"dataId": "none", "group": "g"})
            sdk.call("ConfigBatchListenRequest", {"listen": True, "configListenContexts": [
                {"dataId": "a", "group": "g", "md5": md5}]})
            app.call("SubscribeServiceRequest", {**service, "subscribe": True})
            app.call("InstanceRequest", {**service, "type": "registerInstance",
                                         "instance": {"ip": "127.0.0.1", "port": 2}})
            expect_metrics(node, {
                "nacos_monitor configCount": 2, "batata_config_count dev": 1,
                "nacos_monitor publish": 2, "nacos_monitor getConfig": 3,
                "nacos_monitor longPolling": 1, "nacos_monitor longConnection": 2,
                "nacos_config_subscriber v1": 2, "nacos_config_subscriber v2": 1,
                "nacos_monitor serviceCount": 2, "nacos_monitor ipCount": 2,
                "nacos_monitor subscriberCount": 1, "nacos_naming_publisher v2": 1,
                "nacos_monitor leaderStatus": 1, "nacos_exception_total illegalArgument": 1,
                "grpc_server_requests_seconds_count ConfigQueryRequest 300 false config": 1,
                "batata_service_register_total": 2, "batata_healthy_instance_count": 1,
                "batata_http_errors_total": 1, "cluster_members_healthy": 1})
            post(node, CONFIG, content="changed")
            assert poll.result().text.startswith("a")
            # The client reads nothing, so its push waits, and is sent again.
            expect_metrics(node, {"nacos_monitor notifyClientTask": 1})
            wait_until(lambda: value_in(ask(node.port, ALL_METRICS).text,
                                        "nacos_exception_total configNotify"),
                       DEADLINE_S, "a push is repeated", 0.2)

            def all_answered() -> bool:
                sdk.call("HealthCheckRequest", {})
                app.call("HealthCheckRequest", {})
                return value_in(ask(node.port, "/metrics").text, "muster_pushes_pending") == 0
            wait_until(all_answered, DEADLINE_S, "the pushes are answered")
        expect_metrics(node, {
            "nacos_timer_seconds_count notifyRt": 1, "nacos_config_subscriber": 0,
            "nacos_monitor subscriberCount": 0, "nacos_monitor longPolling": 0,
            "nacos_monitor ipCount": 1, "grpc_server_executor activeCount": 0})
        text = ask(node.port, ALL_METRICS).text
        for name in ("totalPush", "maxPushCost", "avgPushCost"):
            assert value_in(text, f"nacos_monitor {name}"), name
        assert 0.5 < (value_in(text, "jvm_memory_used_bytes") or 0) / node.rss_bytes() < 2
        expect_metrics(node, {"muster_configs": 2, "batata_healthy": None}, "/metrics")
        for path in ("/prometheus", "/v3/console/metrics", "/nacos/v3/console/prometheus/metrics"):
            expect_metrics(node, {"batata_healthy": 1, "nacos_monitor": None}, path)
        assert ask(node.port, "/nacos/prometheus").status == 404


def basic(user: str, password: str = PASSWORD) -> dict[str, str]:
    return {"Authorization": "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()}


def test_discovery_lists_only_readable_services() -> None:
    guarded = {"core.auth.enabled": "true", "core.auth.metrics.enabled": "true"}
    with Server(name="discovery", settings=DISCOVERY | UNPROBED | guarded) as node:
        token = admin_token(node)
        post(node, "/v3/auth/user", accessToken=token, username="ann", password=PASSWORD)
        post(node, "/v3/auth/role", accessToken=token, username="ann", role="dev")
        post(node, "/v3/auth/permission", accessToken=token, role="dev", resource="dev:*:*",
             action="r")
        register(node, "a", "127.0.0.1", 1, accessToken=token)
        register(node, "b", "127.0.0.1", 2, accessToken=token)
        register(node, "b", "127.0.0.1", 3, accessToken=token, enabled="false")
        register(node, "a", "::1", 4, accessToken=token, namespaceId="dev",
                 metadata=json.dumps({"a.b-c": "1", "2x": "2", "__meta_serviceName": "b"}))

        def ports(user: str, below: str) -> str:
            found = ask(node.port, f"/nacos/prometheus{below}", basic(user)).json
            return "".join(sorted(each["targets"][0][-1] for each in found))
        assert ports("nacos", "") == "124"
        assert ports("nacos", "/namespaceId/public") == "12"
        assert ports("nacos", "/namespaceId/public/service/b") == "2"
        assert ports("nacos", "/namespaceId/none") == ports("ann", "/namespaceId/public") == ""
        assert ask(node.port, "/nacos/prometheus", basic("ann")).json == [{
            "targets": ["[::1]:4"],
            "labels": {"__meta_namespaceId": "dev", "__meta_groupName": "DEFAULT_GROUP",
                       "__meta_serviceName": "a", "__meta_clusterName": "DEFAULT",
                       "a_b_c": "1", "_2x": "2"}}]
        for shown in ({}, basic("ann", "wrong"), {"Authorization": "Basic !"}):
            assert ask(node.port, "/nacos/prometheus", shown).status == 403, shown
        for path in ("/metrics", "/prometheus", "/v3/console/metrics"):
            assert [ask(node.port, path, shown).status
                    for shown in ({}, basic("ann"), basic("nacos"))] == [403, 403, 200], path
        assert ask(node.port, "/health").status == 200


def test_any_context_path_works() -> None:
    for context, begins in (("", "[]"), ("/actuator", "# HELP"), ("/v3/console", "[]")):
        with closing(Server(name="context",
                            settings=DISCOVERY | {"server.context-path": context})) as node:
            node.start(wait=False)
            node.wait_for_log("data in")
            assert ask(node.port, f"{context}/prometheus").text.startswith(begins), context
            node.log_path.unlink()
