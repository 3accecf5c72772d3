#!/usr/bin/env python3
"""Ten small applications for deploy/docs/tutorials/safe-rollout.md.

Each is a process with a loopback address of its own. It registers an instance of the service
`shop`, listens to the config `workers`, and crashes if that is not a number. SIGTERM or Ctrl-C
stops all of them.
"""

import hashlib
import http.client
import json
import multiprocessing
import signal
import sys
import threading
import time
from urllib.parse import urlencode

CONFIG = {"dataId": "workers", "group": "DEFAULT_GROUP"}
# Shortened from 5, 15 and 30 seconds.
HEARTBEATS = {"preserved.heart.beat.interval": "500", "preserved.heart.beat.timeout": "3000",
              "preserved.ip.delete.timeout": "3000"}


def call(address: str, method: str, path: str, fields: dict[str, str]) -> bytes:
    connection = http.client.HTTPConnection("127.0.0.1", 8848, source_address=(address, 0))
    connection.request(method, f"/nacos/v1{path}?{urlencode(fields)}",
                       headers={"Long-Pulling-Timeout": "30000"})
    response = connection.getresponse()
    if response.status != 200:
        sys.exit(f"{address}: {method} {path} returned {response.status}")
    return response.read()


def send_heartbeats(address: str) -> None:
    """The first one registers the instance."""
    beat = json.dumps({"ip": address, "port": 8000, "metadata": HEARTBEATS})
    while True:
        call(address, "PUT", "/ns/instance/beat", {"serviceName": "shop", "beat": beat})
        time.sleep(0.5)


def run(address: str) -> None:
    threading.Thread(target=send_heartbeats, args=(address,), daemon=True).start()
    while True:
        content = call(address, "GET", "/cs/configs", CONFIG)
        if not content.strip().isdigit():
            sys.exit(f"{address} crashed: workers is {content.decode().strip()}")
        # This long poll returns when the content no longer has this MD5.
        known = "\2".join([*CONFIG.values(), hashlib.md5(content).hexdigest()]) + "\1"
        call(address, "POST", "/cs/configs/listener", {"Listening-Configs": known})


if __name__ == "__main__":
    for stop in (signal.SIGTERM, signal.SIGINT):
        signal.signal(stop, lambda *_: sys.exit())
    # Forked processes inherit these handlers, so Ctrl-C prints no tracebacks.
    forking = multiprocessing.get_context("fork")
    applications = [forking.Process(target=run, args=(f"127.0.0.{host}",), daemon=True)
                    for host in range(11, 21)]
    for application in applications:
        application.start()
    for application in applications:
        application.join()
