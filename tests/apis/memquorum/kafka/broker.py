"""A real Kafka on loopback: one port is plain, another wants TLS and a password."""

import shutil
import subprocess
from pathlib import Path

from clients.support import jvm, packages
from harness.support.server import SDK_OFFSET, free_port, is_listening, wait_until

READY_S = 180
USER, PASSWORD = "muster", "kafka-word-1"


def libraries() -> Path:
    pom = Path(__file__).with_name("pom.xml")

    def put(to: Path) -> None:
        shutil.copy(pom, to)
        packages.maven(to, "dependency:copy-dependencies", f"-DoutputDirectory={to}/lib")

    return packages.once("kafka", [pom], put) / "lib"


class Broker:
    """Starts at once, and is ready after `wait`."""

    def __init__(self, folder: Path) -> None:
        self._ports = [free_port(), free_port()]
        self.plain, self.guarded = (f"127.0.0.1:{each}" for each in self._ports)
        self.certificate = folder / "certificate.pem"
        self._log = folder / "broker.log"
        packages.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2",
                      "-subj", "/CN=broker", "-addext", "subjectAltName=IP:127.0.0.1,DNS:localhost",
                      "-keyout", "key.pem", "-out", self.certificate], folder)
        (folder / "both.pem").write_text(
            (folder / "key.pem").read_text() + self.certificate.read_text())
        (folder / "broker.properties").write_text(self._properties(folder))
        java = ["java", "-Xmx400m", *jvm.SHORT_RUN, "-XX:-BytecodeVerificationRemote",
                "-cp", f"{libraries()}/*"]
        script = ('"$@" kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAAAQ'
                  ' -c broker.properties && exec "$@" kafka.Kafka broker.properties')
        with self._log.open("wb") as log:
            self._process = subprocess.Popen(["sh", "-c", script, "sh", *java], cwd=folder,
                                             stdout=log, stderr=log, stdin=subprocess.DEVNULL)

    def _properties(self, folder: Path) -> str:
        controller = f"127.0.0.1:{self._ports[0] + SDK_OFFSET}"
        listeners = f"PLAINTEXT://{self.plain},SASL_SSL://{self.guarded}"
        return "".join(f"{name}={value}\n" for name, value in {
            "process.roles": "broker,controller", "node.id": 1, "log.dirs": folder / "data",
            "controller.quorum.voters": f"1@{controller}",
            "controller.listener.names": "CONTROLLER",
            "listeners": f"{listeners},CONTROLLER://{controller}",
            "advertised.listeners": listeners,
            "listener.security.protocol.map":
                "PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT",
            "ssl.keystore.type": "PEM", "ssl.keystore.location": folder / "both.pem",
            "sasl.enabled.mechanisms": "PLAIN",
            "listener.name.sasl_ssl.plain.sasl.jaas.config":
                "org.apache.kafka.common.security.plain.PlainLoginModule required "
                f'user_{USER}="{PASSWORD}";',
            "auto.create.topics.enable": "false", "message.max.bytes": 8_000_000,
            "offsets.topic.replication.factor": 1, "offsets.topic.num.partitions": 1,
            "transaction.state.log.replication.factor": 1, "transaction.state.log.min.isr": 1,
            "transaction.state.log.num.partitions": 1,
            "log.cleaner.dedupe.buffer.size": 2_000_000,
            "group.initial.rebalance.delay.ms": 0, "group.min.session.timeout.ms": 1000,
        }.items())

    def wait(self) -> None:
        def is_ready() -> bool:
            assert self._process.poll() is None, self._log.read_text(errors="replace")[-2000:]
            return is_listening(self._ports[0])
        wait_until(is_ready, READY_S, "Kafka is ready", pause_s=0.2)

    def close(self) -> None:
        self._process.kill()
        self._process.wait()
