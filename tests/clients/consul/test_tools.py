"""consul-template and VictoriaMetrics, unmodified, on three nodes."""

import json

import pytest

from apis.consul.data_set import CONFIGS, Ends, instance
from clients.consul import programs
from clients.consul.programs import (
    environment,
    free_port,
    running,
    scratch,
    succeeds,
)
from harness.support.assertions import becomes, same
from harness.support.consul_api import Api
from harness.support.consul_target import Target

pytestmark = pytest.mark.process("tools")

HAPROXY = """defaults
  mode http
  timeout connect 5s
  timeout client 5s
  timeout server 5s
listen http-in
  bind 127.0.0.1:8000{{range service "balanced"}}
  server {{.Node}} {{.Address}}:{{.Port}}{{end}}
"""
ALL_SERVICES = "{{range services}}{{range service .Name}}{{.Name}}={{.Address}} {{end}}{{end}}"
KEYS = ('{{keyOrDefault "page/title" "none"}}{{range ls "page/items"}} {{.Key}}{{end}} '
        f'{{{{keyOrDefault "{CONFIGS}/page" "none"}}}}')
SCRAPED = 500


def test_consul_template(ends: Ends) -> None:
    templates = {"haproxy": HAPROXY, "services": ALL_SERVICES, "keys": KEYS}
    ips = [f"127.0.12.{number}" for number in (1, 2, 3)]
    with scratch() as folder:
        for name, text in templates.items():
            (folder / f"{name}.in").write_text(text)
        with running("consul-template", programs.consul_template(),
                     f"-consul-addr={ends.cluster.apis[2].address}",
                     *(f"-template={name}.in:{name}" for name in templates), cwd=folder) as process:
            becomes((folder / "keys").read_text, "none none")
            for key in ("title", "items/a", "items/b"):
                same(ends.consul("cas", name=f"page/{key}", value="hello"), True)
            ends.nacos("publish", dataId="page", content="published")
            becomes((folder / "keys").read_text, "hello a b published")
            ends.consul("delete-tree", name="page/items/b")
            becomes((folder / "keys").read_text, "hello a published")

            ends.by_nacos("providers:x:1:", "127.0.13.1")
            ends.nacos("register", "ORDER", service="web", instance=instance("127.0.13.2"))
            ends.nacos("batch", service="balanced", instances=list(map(instance, ips)))
            becomes(lambda: [each for each in (folder / "services").read_text().split()
                             if not each.startswith("consul=")],
                    ["ORDER--web=127.0.13.2", *(f"balanced={ip}" for ip in ips)])
            becomes(lambda: (folder / "haproxy").read_text().count("  server "), 3)
            same(process.poll(), None)
        root = programs.debian_tools()
        succeeds(root / "usr/sbin/haproxy", "-c", "-f", folder / "haproxy",
                 LD_LIBRARY_PATH=root / programs.LIBRARIES)


def test_victoria_metrics(ends: Ends) -> None:
    """Debian's Prometheus is built without consul_sd_configs."""
    root = programs.debian_tools()
    ips = [f"127.14.{number // 250}.{number % 250 + 1}" for number in range(SCRAPED)]
    nodes = {ip.replace(".", "-") for ip in ips}
    with scratch() as folder, free_port() as port, Target(body=b"alive 1\n") as target:
        def job(name: str, interval: str) -> dict[str, object]:
            return {"job_name": name, "scrape_interval": interval,
                    "consul_sd_configs": [{"server": ends.cluster.apis[2].address, "tags": [name]}],
                    "relabel_configs": [
                        {"source_labels": ["__meta_consul_node"], "target_label": "instance"},
                        {"target_label": "__address__", "replacement": target.address}]}

        def found() -> set[str]:
            targets = Api(port).get("/api/v1/targets?state=active")["data"]["activeTargets"]
            return {each["labels"]["instance"] for each in targets if each["scrapePool"] == "many"}

        (folder / "jobs.yml").write_text(json.dumps(
            {"scrape_configs": [job("many", "1h"), {**job("one", "1s"), "metrics_path": "/one"}]}))
        with running("victoria-metrics", root / "usr/bin/victoria-metrics",
                     "-promscrape.config=jobs.yml", f"-httpListenAddr=127.0.0.1:{port}",
                     "-promscrape.consulSDCheckInterval=2s", cwd=folder,
                     env=environment(LD_LIBRARY_PATH=root / programs.LIBRARIES)):
            ends.by_consul("exporter", "127.14.9.1", Tags=["one"])
            for number, ip in enumerate(ips):
                ends.by_nacos(f"job-{number}", ip, metadata={"consul.tags": "many"})
            becomes(lambda: found() ^ nodes, set())
            ends.nacos("deregister", service="job-0", instance=instance(ips[0]))
            becomes(lambda: found() ^ nodes, {"127-14-0-1"})
            becomes(lambda: any(path == "/one" for _, path, _ in target.calls), True)
