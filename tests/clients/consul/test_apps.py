"""Spring Cloud Consul, Traefik and Patroni on three nodes."""

import contextlib
import json
import os
import shutil
import signal
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import pytest

from apis.consul.consul_cluster import holder, passing
from apis.consul.data_set import CONFIGS, Ends
from clients.consul import programs
from clients.consul.programs import environment, free_port, running, scratch
from clients.support import examples, jvm
from harness.support.assertions import becomes, same
from harness.support.consul_api import MAX_WAIT_S, Api
from harness.support.consul_target import Target

START_S = 240
Started = tuple[Api, subprocess.Popen[bytes]]


@contextlib.contextmanager
def spring(name: str, api: Api, *settings: str, address: str = "127.0.0.1") -> Iterator[Started]:
    """It registers `address`, but listens only on loopback."""
    usual = (f"port={api.port}", f"discovery.ip-address={address}")
    with scratch() as folder, free_port() as port, running(
            name, *jvm.command(examples.java("spring-cloud-consul"), "example.Shop", folder, {}),
            f"--spring.application.name={name}",
            "--server.address=127.0.0.1", f"--server.port={port}",
            "--spring.cloud.inetutils.ignored-interfaces=.*",
            *(f"--spring.cloud.consul.{each}" for each in usual + settings)) as process:
        becomes(lambda: process.poll() or passing(api, name), [address], START_S)
        yield Api(port), process


def test_spring_with_keys_and_http_check(ends: Ends) -> None:
    writer, key = ends.cluster.apis[1], "/v1/kv/config/spring-keys/greeting"
    writer.put(key, "one")
    with spring("spring-keys", ends.cluster.apis[2],
                "discovery.health-check-interval=1s") as (app, process):
        same(app.ok("GET", "/greeting").text, "one\n")
        writer.put(key, "two")
        becomes(lambda: app.ok("GET", "/greeting").text, "two\n")
        with Target("127.0.60.1", b"nacos") as nacos, Target("127.0.60.2", b"consul") as consul:
            ends.by_nacos("called", "127.0.60.1", port=nacos.port)
            ends.by_consul("called", "127.0.60.2", Port=consul.port)
            becomes(lambda: {app.ok("GET", "/call/called").text for _ in range(4)},
                    {"nacos", "consul"})
        becomes(lambda: ends.in_nacos("spring-keys", "port"), [app.port])
        process.terminate()
        becomes(lambda: writer.get("/v1/catalog/service/spring-keys"), [])


def test_spring_with_nacos_files_and_ttl(ends: Ends) -> None:
    ends.nacos("publish", dataId="spring-files.yml", content="greeting: one")
    with spring("spring-files", ends.cluster.apis[2], "config.format=FILES",
                f"config.prefixes={CONFIGS}", "discovery.heartbeat.enabled=true") as (app, _):
        same(app.ok("GET", "/greeting").text, "one\n")
        ends.nacos("publish", dataId="spring-files.yml", content="greeting: two")
        becomes(lambda: app.ok("GET", "/greeting").text, "two\n")


def test_traefik(ends: Ends) -> None:
    traefik = programs.traefik() or pytest.skip(
        "set TRAEFIK, or put traefik or micromamba on the PATH")
    api = ends.cluster.apis[2]
    tags = ["traefik.enable=true", "traefik.http.routers.shop.rule=Path(`/shop`)"]
    with (free_port() as port, Target("127.0.61.1", b"consul") as one,
          Target("127.0.61.2", b"nacos") as other, Target("127.0.61.3", b"twin") as twin):
        def reached(path: str) -> set[str]:
            return {Api(port).ok("GET", path).text for _ in range(6)}

        backend = "/v1/kv/traefik/http/services/keyed/loadbalancer/servers/0/url"
        api.put(backend, f"http://{one.address}")
        api.put("/v1/kv/traefik/http/routers/keyed/rule", "Path(`/keyed`)")
        api.put("/v1/kv/traefik/http/routers/keyed/service", "keyed")
        with running("traefik", traefik,
                     "--global.checknewversion=false", "--global.sendanonymoususage=false",
                     f"--entrypoints.web.address=127.0.0.1:{port}",
                     f"--providers.consul.endpoints={api.address}",
                     f"--providers.consulcatalog.endpoint.address={api.address}",
                     "--providers.consulcatalog.exposedbydefault=false",
                     "--providers.consulcatalog.watch=true"):
            becomes(lambda: reached("/keyed"), {"consul"})
            ends.cluster.apis[1].put(backend, f"http://{other.address}")
            becomes(lambda: reached("/keyed"), {"nacos"})
            ends.by_consul("shop", "127.0.61.1", Port=one.port, Tags=tags,
                           Check={"TTL": "1h", "Status": "passing"})
            becomes(lambda: reached("/shop"), {"consul"})
            ends.by_nacos("shop", "127.0.61.2", port=other.port,
                          metadata={"consul.tags": json.dumps(tags)})
            becomes(lambda: reached("/shop"), {"consul", "nacos"})
            # The same service id on another host: Traefik must not mix up their health.
            ends.by_consul("shop", "127.0.61.3", Port=twin.port, Tags=tags,
                           Check={"TTL": "1h", "Status": "passing"})
            becomes(lambda: reached("/shop"), {"consul", "nacos", "twin"})
            ends.consul("ttl", host="127.0.61.1", name="service:shop", value="fail")
            becomes(lambda: reached("/shop"), {"nacos", "twin"})


@contextlib.contextmanager
def readable_programs() -> Iterator[tuple[Path, Path]]:
    """Yields Patroni's Python and PostgreSQL's root in a folder that `nobody` can read, which the
    user's cache directory need not be."""
    with scratch() as folder:
        folder.chmod(0o755)
        shutil.copytree(programs.patroni(), folder / "venv", symlinks=True)
        yield folder / "venv/bin/python", programs.postgresql(folder)


@contextlib.contextmanager
def database(name: str, api: Api, python: Path, root: Path, address: str = "127.0.0.1",
             checks: Sequence[str] = (), **timeouts: int) -> Iterator[Api]:
    """Patroni with its PostgreSQL. At the end both die without a word. `checks` are those of its
    session, for which Patroni's default is none."""
    with scratch() as folder, free_port() as rest, free_port() as port:
        def at(number: int) -> dict[str, str]:
            return dict.fromkeys(("listen", "connect_address"), f"{address}:{number}")

        (folder / "patroni.yml").write_text(json.dumps({
            "scope": "db", "name": name, "restapi": at(rest), "watchdog": {"mode": "off"},
            "consul": {"host": api.address, "register_service": True,
                       "service_check_interval": "1s", **({"checks": checks} if checks else {})},
            "bootstrap": {"dcs": {"ttl": 45, "loop_wait": 2, "retry_timeout": 20, **timeouts},
                          "initdb": [{"auth": "trust"}, "no-sync"]},
            "postgresql": {
                **at(port), "data_dir": f"{folder}/data", "pgpass": f"{folder}/pgpass",
                "bin_dir": str(next(Path(root).glob("usr/lib/postgresql/*/bin"))),
                "pg_hba": ["local all all trust", "host all,replication all samenet trust"],
                "basebackup": [{"checkpoint": "fast"}, "no-sync"],
                "parameters": {"unix_socket_directories": str(folder), "fsync": "off"},
                "authentication": {"superuser": {"username": "postgres"},
                                   "replication": {"username": "copier"}}}}))
        owner: dict[str, Any] = {}
        if os.getuid() == 0:  # PostgreSQL refuses root
            owner = {"user": "nobody", "group": "nogroup", "extra_groups": []}
            shutil.chown(folder, "nobody")
        try:
            with running(f"patroni-{name}", python, "-m", "patroni", "patroni.yml",
                         cwd=folder, **owner,
                         env=environment(HOME=folder, LD_LIBRARY_PATH=root / programs.LIBRARIES)):
                yield Api(rest, host=address)
        finally:
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                pid_file = folder / "data/postmaster.pid"
                os.kill(abs(int(pid_file.read_text().split()[0])), signal.SIGQUIT)
                becomes(pid_file.exists, False)


def test_patroni(ends: Ends) -> None:
    cluster, key = ends.cluster, "service/db/leader"
    leader = cluster.leader()
    api = cluster.apis[leader - 1]

    def primaries() -> list[str]:
        found = api.get("/v1/health/service/db?passing&tag=primary")
        return [entry["Service"]["ID"] for entry in found]

    with readable_programs() as installed, contextlib.ExitStack() as of_first:
        first = of_first.enter_context(database("one", cluster.apis[leader], *installed))
        becomes(primaries, ["db/one"], START_S)
        with database("two", api, *installed) as second:
            becomes(lambda: second.call("GET", "/replica").status, 200, START_S)
            session = holder(api, key)
            with cluster.without(leader):
                cluster.leader()
            seen = first.get("/patroni")["dcs_last_seen"]
            becomes(lambda: first.get("/primary")["dcs_last_seen"] > seen + 4, True)
            same((holder(api, key), second.call("GET", "/primary").status), (session, 503))
            of_first.close()
            becomes(primaries, ["db/two"], 45 + MAX_WAIT_S)
            same(api.ok("GET", f"/v1/kv/{key}?raw").text, "two")
