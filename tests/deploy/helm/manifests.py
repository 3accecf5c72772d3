"""What the tests need to enable the chart's optional parts."""

from harness.kubernetes.api import Object
from harness.kubernetes.control_plane import ControlPlane
from harness.support.server import wait_until

ALL_APIS: Object = {api: {"enabled": True}
                    for api in ("consul", "dns", "mcp", "xds", "apollo", "conflux", "memquorum")}


def install_service_monitor_kind(control: ControlPlane) -> None:
    """The fields of the Prometheus Operator's ServiceMonitor that the chart uses."""
    def fields(**properties: Object) -> Object:
        return {"type": "object", "properties": properties}

    text = {"type": "string"}
    key = fields(name=text, key=text)
    endpoint = fields(port=text, path=text, interval=text,
                      basicAuth=fields(username=key, password=key))
    spec = fields(selector=fields(matchLabels={"type": "object", "additionalProperties": text}),
                  endpoints={"type": "array", "items": endpoint})
    control.api.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
        "metadata": {"name": "servicemonitors.monitoring.coreos.com"},
        "spec": {"group": "monitoring.coreos.com", "scope": "Namespaced",
                 "names": {"kind": "ServiceMonitor", "plural": "servicemonitors"},
                 "versions": [{"name": "v1", "served": True, "storage": True,
                               "schema": {"openAPIV3Schema": fields(spec=spec)}}]}})
    wait_until(lambda: control.api.find("/apis/monitoring.coreos.com/v1/servicemonitors")
               and "monitoring.coreos.com" in str(control.api.get("/apis")), 120,
               "the API server serves ServiceMonitors", 0.2)
