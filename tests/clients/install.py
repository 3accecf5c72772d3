"""Installs third-party clients for the test runner. Argument: the name of a step."""

import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from apis.grpc_interop import install as grpc
from apis.xds import install as xds
from clients.apollo import programs as apollo
from clients.consul import programs as consul
from clients.support import examples, java_apps
from clients.support.install import INSTALLERS
from system.cluster.preloads import real_timers, sync_faults
from system.oidc import keycloak
from system.oidc.provider import provider_program
from system.traces import jaeger_build, rotel

STEPS: dict[str, list[Callable[[], object]]] = {
    "nacos-sdks": [*INSTALLERS.values()],
    "java-examples": [examples.java_projects],
    "example-tools": [examples.go, examples.python_venv, examples.proxies],
    "nacos-apps": [java_apps.frameworks, java_apps.plain_sdks,
                   partial(java_apps.install, "maintainer"),
                   partial(java_apps.install, "ai"), partial(java_apps.install, "latest")],
    "consul-clients": [consul.go_adapter, consul.consul_template, consul.python,
                       consul.node_modules, consul.debian_tools],
    "consul-apps": [consul.traefik, consul.patroni, consul.postgresql],
    "apollo-clients": [apollo.install],
    "grpc-clients": [grpc.go_client, grpc.grpcurl, grpc.java_calls],
    "xds-clients": [xds.go_client, xds.java_client],
    "preloads": [sync_faults, real_timers],
    "oidc-provider": [provider_program],
    "keycloak": [keycloak.install],
    "jaeger": [jaeger_build.program],
    "rotel": [rotel.program],
}

if __name__ == "__main__":
    for install in STEPS[sys.argv[1]]:
        install()
