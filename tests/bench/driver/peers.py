"""The servers that are measured, each on free loopback ports, each stopped by its pid."""

import json
import os
import shutil
import subprocess
import tempfile
import urllib.request
from pathlib import Path

from clients.support.accounts import Admin
from harness.support.consul_api import MAX_WAIT_S, Api, ConsulPorts
from harness.support.http_client import fetch
from harness.support.server import (
    CLUSTER_OFFSET, ROOT, SDK_OFFSET, Server, free_port, is_listening, wait_until)

HERE = ROOT / "tests/bench"
LOGS = ROOT / "build/bench/logs"
READY_S = 20
RNACOS_TRIES = 20


class NacosPeer(Server):
    """Muster, or another server that takes its arguments."""

    binary_path = None

    def __init__(self, name, settings=None):
        super().__init__(binary=self.binary_path, name=name, settings=settings)
        self.name = name

    def loadgen_addresses(self):
        return ["-http", self.address, "-grpc", f"127.0.0.1:{self.sdk_port}"]

    def pids(self) -> list[int]:
        return [self.pid]


class Muster(NacosPeer):
    """With `core.auth.enabled` the load is the first administrator's."""

    def __init__(self, name="muster", settings=None):
        super().__init__(name, settings)
        self._is_closed = "core.auth.enabled" in (settings or {})
        self._shown = []

    def start(self, wait=True):
        super().start(wait)
        if self._is_closed:
            admin = Admin(self)
            admin.create()
            self._shown = ["-token", admin.token(), "-user", admin.me.name,
                           "-password", admin.me.password]
        return self

    def loadgen_addresses(self):
        return super().loadgen_addresses() + self._shown


class Rnacos(NacosPeer):
    binary_path = HERE / "peers/rnacos-node"

    def __init__(self, name="r-nacos"):
        super().__init__(name)

    def start(self, wait=True):
        """On a busy machine its apply actor often panics at the start; from then on
        it answers `true` to publishes and 404 to reads. Such a start does not count."""
        for _ in range(RNACOS_TRIES):
            self.start_once(wait)
            if self.is_write_visible("probe", self):
                return self
            self.kill9()
            shutil.rmtree(self.data)
            self.data.mkdir()
        raise RuntimeError(f"r-nacos lost its first write {RNACOS_TRIES} times")

    def start_once(self, wait=True):
        return super().start(wait)

    def is_write_visible(self, data_id, *readers):
        what = {"dataId": data_id, "group": "probe"}
        try:
            fetch("POST", self.url("/v1/cs/configs"), form={**what, "content": "x"},
                  timeout_s=5).ok()
            return all(fetch("GET", each.url("/v1/cs/configs"), query=what, timeout_s=5).text == "x"
                       for each in readers)
        except (AssertionError, OSError):
            return False

    @staticmethod
    def available():
        return bool(os.environ.get("RNACOS") or shutil.which("rnacos"))


class Process:
    """A peer that is not a Nacos: started in a folder of its own, killed by `close`."""

    def __init__(self, name):
        self.name = name
        self.port = free_port()
        self.folder = Path(tempfile.mkdtemp(prefix=f"muster-bench-{name}-"))
        self._process = None

    def _begin(self, command):
        LOGS.mkdir(parents=True, exist_ok=True)
        with open(LOGS / f"{self.name}.log", "ab") as log:
            self._process = subprocess.Popen(command, cwd=self.folder, stdout=log, stderr=log,
                                             stdin=subprocess.DEVNULL)

    def _launch(self, command):
        self._begin(command)
        return self.wait()

    def wait(self):
        wait_until(self._open, READY_S, f"{self.name} takes connections")
        return self

    def _open(self):
        assert self._process.poll() is None, f"{self.name} has ended; see {LOGS}"
        return is_listening(self.port)

    def loadgen_addresses(self):
        return ["-http", f"127.0.0.1:{self.port}"]

    def pids(self) -> list[int]:
        return [self._process.pid]

    def kill9(self) -> None:
        """Keeps the folder, for another start."""
        self._process.kill()
        self._process.wait()

    def close(self):
        if self._process and self._process.poll() is None:
            self._process.terminate()
            try:
                self._process.wait(10)
            except subprocess.TimeoutExpired:
                self._process.kill()
                self._process.wait()
        shutil.rmtree(self.folder, ignore_errors=True)


class Nginx(Process):
    """Answers every request with the same bytes, taken from another server's answer."""

    OWN_HEADERS = {"date", "server", "connection", "keep-alive", "content-length",
                   "content-type", "transfer-encoding"}

    def __init__(self, answer):
        super().__init__("nginx")
        self._answer = answer

    def pids(self) -> list[int]:
        """Its CPU time is not reported, because worker processes serve the requests."""
        return []

    def start(self):
        def quoted(text):
            return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'"

        headers = "".join(f"add_header {name} {quoted(value)};\n"
                          for name, value in self._answer["headers"]
                          if name.lower() not in self.OWN_HEADERS and value)
        kind = dict((name.lower(), value) for name, value in self._answer["headers"]
                    ).get("content-type", "text/plain")
        temporary = "".join(f"{what}_temp_path {self.folder}/{what};\n" for what in
                            ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        (self.folder / "nginx.conf").write_text(f"""
daemon off; worker_processes auto; pid {self.folder}/pid; error_log {self.folder}/error crit;
events {{ worker_connections 8192; }}
http {{
{temporary}
access_log off; keepalive_requests 1000000000; keepalive_timeout 3600;
default_type {quoted(kind)};
server {{
listen 127.0.0.1:{self.port} backlog=4096;
{headers}
location / {{ return 200 {quoted(self._answer["body"])}; }}
}}
}}
""")
        program = shutil.which("nginx") or "/usr/sbin/nginx"
        return self._launch([program, "-p", str(self.folder), "-e", "error",
                             "-c", str(self.folder / "nginx.conf")])


class Etcd(Process):
    """With `tls`, the traffic between members is encrypted."""

    def __init__(self, name="etcd", tls=False):
        super().__init__(name)
        self.peer_port = self.port + 1
        self._peer_url = f"{'https' if tls else 'http'}://127.0.0.1:{self.peer_port}"
        self._tls_flags = ["--peer-auto-tls"] if tls else []

    def loadgen_addresses(self):
        return ["-grpc", f"127.0.0.1:{self.port}"]

    def as_member(self):
        return f"{self.name}={self._peer_url}"

    def start(self):
        self.launch(self.as_member())
        return self.wait()

    def launch(self, members):
        """One of these members (NAME=URL,…)."""
        client = f"http://127.0.0.1:{self.port}"
        peer = self._peer_url
        self._begin([
            "etcd", "--name", self.name, "--data-dir", str(self.folder / "data"),
            "--listen-client-urls", client, "--advertise-client-urls", client,
            "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
            "--initial-cluster", members, "--log-level", "error", *self._tls_flags])

    def _open(self):
        if not super()._open():
            return False
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/health",
                                        timeout=2) as answer:
                return json.load(answer)["health"] == "true"
        except OSError:
            return False

    @staticmethod
    def available():
        return bool(shutil.which("etcd"))


class Consul(Process):
    """A server with a data directory: `-dev` would write nothing."""

    CONNECTIONS_MAX = 15_000

    @staticmethod
    def program() -> str:
        """Empty if there is none."""
        found = shutil.which(os.environ.get("CONSUL") or "consul")
        return os.path.abspath(found) if found else ""

    def gossip_address(self) -> str:
        return f"127.0.0.1:{self.port + SDK_OFFSET}"

    def start(self, program: str, ports: ConsulPorts) -> Api:
        """Starts a cluster of one."""
        self.launch(program, ports, {"bootstrap": True, "node_name": "bench"})
        wait_until(ports.api.has_leader, MAX_WAIT_S, "Consul has a leader")
        return ports.api

    def launch(self, program: str, ports: ConsulPorts, role: dict[str, object]) -> None:
        """`role` has the settings by which the server founds or joins its cluster."""
        (self.folder / "agent.json").write_text(json.dumps({
            "server": True, "node_name": self.name, "data_dir": "data", **role,
            "bind_addr": "127.0.0.1", "client_addr": "127.0.0.1", "disable_update_check": True,
            "log_level": "warn", "performance": {"raft_multiplier": 1},
            "limits": {"http_max_conns_per_client": self.CONNECTIONS_MAX},
            "ports": {"http": ports.api.port, "dns": ports.dns_port, "server": self.port,
                      "serf_lan": self.port + SDK_OFFSET, "serf_wan": self.port + CLUSTER_OFFSET}}))
        self._launch([program, "agent", "-config-file=agent.json"])
