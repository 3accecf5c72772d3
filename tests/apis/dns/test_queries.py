"""Nodes that answer DNS: asked by a real dig, from behind a real resolver, and with one."""

import contextlib
import os
import subprocess
from collections.abc import Iterator

import pytest

from harness.support.commands import spawned
from harness.support.http_client import fetch
from harness.support.server import ROOT, Server, free_port, wait_until
from harness.support.stopping import CheckedServer

SEEN_S = 60
MUSTERD = os.environ.get("MUSTERD") or str(ROOT / "build/release/musterd")


@pytest.fixture
def port() -> int:
    return free_port()


def node(port: int, **settings: str | int) -> Server:
    named = {f"dns.{key.replace('_', '-')}": value for key, value in settings.items()}
    return CheckedServer(name="dns", settings={"dns.enabled": "true", "dns.port": port, **named})


@contextlib.contextmanager
def resolver(port: int, *rules: str) -> Iterator[None]:
    """A dnsmasq that knows only what the rules say."""
    with spawned(
            ["dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts",
             "--bind-interfaces", "--listen-address=127.0.0.1", f"--port={port}", "--user=",
             "--pid-file=", *rules], stderr=subprocess.DEVNULL):
        wait_until(lambda: dig(port, "ready.test"), SEEN_S, "dnsmasq answers")
        yield


def dig(port: int, *words: str) -> str:
    """All that dig says; empty if nobody answers."""
    done = subprocess.run(["dig", "@127.0.0.1", "-p", str(port), "+time=15", "+tries=1", *words],
                          capture_output=True, text=True, timeout=40, check=False)
    return done.stdout if done.returncode == 0 else ""


def short(port: int, *words: str) -> list[str]:
    return sorted(dig(port, "+short", *words).splitlines())


def instance(server: Server, method: str, **fields: str | int) -> None:
    assert fetch(method, server.url("/v1/ns/instance"), query=fields).ok().text == "ok"


def register(server: Server, **fields: str | int) -> None:
    instance(server, "POST", **fields)


# -- names ----------------------------------------------------------------------


def test_services_have_names(port: int) -> None:
    """What a Nacos client registers is found by both kinds of names, until it has gone."""
    with node(port) as server:
        register(server, serviceName="web", ip="10.0.0.7", port=8080, weight=2,
                 metadata='{"consul.tags":"primary"}')
        register(server, serviceName="web", groupName="ORDER", ip="2001:db8::6", port=81)
        rows = [
            (("web.svc.muster.local",), ["10.0.0.7"]),
            (("+tcp", "WEB.svc.muster.LOCAL"), ["10.0.0.7"]),
            (("web.svc.muster.local", "SRV"), ["0 200 8080 0a000007.addr.svc.muster.local."]),
            (("web.order.svc.muster.local", "AAAA"), ["2001:db8::6"]),
            (("web.service.consul", "SRV"), ["1 2 8080 0a000007.addr.dc1.consul."]),
            (("0a000007.addr.dc1.consul",), ["10.0.0.7"]),
            (("primary.web.service.consul",), ["10.0.0.7"]),
            (("ORDER--web.service.consul", "AAAA"), ["2001:db8::6"]),
            (("-x", "10.0.0.7"), ["10-0-0-7.node.dc1.consul."]),
            (("consul", "NS"), ["muster-127-0-0-1.node.dc1.consul."]),
            (("muster-127-0-0-1.node.consul",), ["127.0.0.1"]),
        ]
        for words, expected in rows:
            assert short(port, *words) == expected, f"{words}: {dig(port, *words)}"
        refused = dig(port, "example.org")
        assert "status: REFUSED" in refused and "OPT PSEUDOSECTION" in refused, refused
        instance(server, "DELETE", serviceName="web", ip="10.0.0.7", port=8080)
        wait_until(lambda: "status: NXDOMAIN" in dig(port, "web.service.consul"), SEEN_S,
                   "the last instance has gone")
        series = 'muster_dns_answers_total{product="consul",transport="udp",code="NXDOMAIN"}'
        assert series in fetch("GET", server.url("/actuator/prometheus")).ok().text


def test_empty_non_terminals_exist(port: int) -> None:
    """Resolvers take NXDOMAIN to mean that nothing is below the name either (RFC 8020)."""
    def status(name: str) -> str:
        return dig(port, name).partition("status: ")[2].partition(",")[0]

    with node(port) as server:
        register(server, serviceName="eu.orders.shop", ip="10.0.0.7", port=80, ephemeral="false")
        register(server, serviceName="a.b", groupName="G", ip="10.0.0.8", port=80,
                 ephemeral="false")
        names = [f"{name}.svc.muster.local"
                 for name in ("shop", "Orders.shop", "shop.DEFAULT_GROUP", "b.G", "b.g.public")]
        names.append("7.0.0.10.in-addr.arpa")
        wait_until(lambda: {status(name) for name in names} == {"NOERROR"}, SEEN_S,
                   lambda: str({name: status(name) for name in names}))
        for name in ("hop", "orders", "b", "shop.G"):
            assert status(f"{name}.svc.muster.local") == "NXDOMAIN", name


def test_large_responses_fall_back_to_tcp(port: int) -> None:
    """What has no room in a datagram comes by TCP, which dig then asks by itself."""
    with node(port) as server:
        for i in range(100):
            register(server, serviceName="many", ip=f"10.1.0.{i}", port=80)
        assert len(short(port, "many.svc.muster.local")) == 100
        assert "flags: qr aa tc" in dig(port, "+ignore", "many.svc.muster.local")
        assert len(short(port, "+noedns", "many.service.consul")) == 3
        assert len(short(port, "+tcp", "many.service.consul", "SRV")) == 100


def test_queries_are_rate_limited(port: int) -> None:
    """One address may ask so often a second; what is beyond gets no answer."""
    with node(port, requests_per_address=1) as server:
        assert dig(port, "consul", "SOA")
        # One dig sends these back to back, so that several fall into the same second.
        asked = subprocess.run(
            ["dig", "@127.0.0.1", "-p", str(port), "+time=1", "+tries=1", *["consul", "SOA"] * 3],
            capture_output=True, text=True, timeout=SEEN_S, check=False).stdout
        assert asked.count("status: NOERROR") < 3 and "timed out" in asked, asked
        assert dig(port, "+tcp", "consul", "SOA")
        assert server.running()


# -- other resolvers --------------------------------------------------------------


def test_behind_a_resolver(port: int) -> None:
    """A host's own resolver sends the domains here."""
    front = free_port()
    with node(port) as server:
        register(server, serviceName="Web", ip="10.0.0.7", port=8080)
        with resolver(front, f"--server=/consul/127.0.0.1#{port}",
                      f"--server=/svc.muster.local/127.0.0.1#{port}", "--local=/test/"):
            assert short(front, "web.service.consul") == ["10.0.0.7"]
            assert short(front, "web.svc.muster.local") == ["10.0.0.7"]
            assert "status: NXDOMAIN" in dig(front, "none.service.consul")


def test_other_names_are_forwarded_upstream(port: int) -> None:
    """Foreign names go to other servers, by the client's own transport; dead ones are passed
    over."""
    other, dead = free_port(), free_port()
    servers = f"127.0.0.1:{dead},127.0.0.1:{other}"
    with node(port, upstream=servers, upstream_timeout=5000) as server:
        assert "status: SERVFAIL" in dig(port, "known.test")
        register(server, serviceName="far", ip="known.test", port=80)
        with resolver(other, "--local=/test/", "--address=/known.test/10.9.9.9"):
            for how in ("+notcp", "+tcp"):
                assert short(port, how, "known.test") == ["10.9.9.9"]
                answer = dig(port, how, "none.test")
                assert "status: NXDOMAIN" in answer and "flags: qr aa" not in answer, answer
            assert short(port, "far.service.consul") == ["10.9.9.9", "known.test."]
            for name, expected in (("far.service.consul", "known.test. 0 IN A 10.9.9.9"),
                                   ("far.svc.muster.local", "known.test. 5 IN A 10.9.9.9")):
                answer = dig(port, "+noall", "+additional", name, "SRV")
                assert answer.split() == expected.split(), answer
            register(server, serviceName="near", ip="far.service.consul", port=80)
            wait_until(lambda: "10.9.9.9" in short(port, "near.service.consul"), SEEN_S,
                       "an alias is followed out of the domain")
        assert "status: REFUSED" in dig(port, "+norecurse", "known.test")


# -- start ------------------------------------------------------------------------


def test_port_is_taken(port: int) -> None:
    """The second server does not share the port, and says which one it is."""
    with node(port):
        second = Server(name="dns-second", settings={"dns.enabled": "true", "dns.port": port})
        with contextlib.closing(second.start(wait=False)):
            wait_until(lambda: not second.running(), SEEN_S, "the second server has ended")
            assert f"port {port}" in second.log_text(), second.log_tail()


def test_invalid_settings_are_rejected() -> None:
    for wrong in ("upstream=resolver", "suffix=a..b", "service-ttl=web", "port=0",
                  "upstream=127.0.0.1:8600"):
        done = subprocess.run([MUSTERD, "--check-config", "--dns.enabled=true", f"--dns.{wrong}"],
                              capture_output=True, text=True, timeout=40, check=False)
        assert done.returncode == 2 and f"dns.{wrong.split('=')[0]}" in done.stderr, (wrong, done)
